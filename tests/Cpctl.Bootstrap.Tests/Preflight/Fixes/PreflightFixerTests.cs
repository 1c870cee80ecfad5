using Cpctl.Bootstrap.Preflight;
using Cpctl.Bootstrap.Preflight.Fixes;
using Cpctl.NodeLocal.Host;
using Cpctl.NodeLocal.Tests;
using Cpctl.NodeLocal.Tests.Host;

namespace Cpctl.Bootstrap.Tests.Preflight.Fixes;

[Trait("Category", "Unit")]
public sealed class PreflightFixerTests : IDisposable
{
    private const string Fstab = "UUID=5d /    ext4 defaults 0 1\nUUID=5e none swap sw 0 0\n";

    private readonly TemporaryNode _node = new();
    private readonly FakeHost _host = new();

    public void Dispose() => _node.Dispose();

    [Fact]
    public async Task Run_WrongMachine_IsRightNowAndAfterABoot()
    {
        var forward = TemporaryNode.Write(_node.Paths.At("proc/sys/net/ipv4/ip_forward"), "0\n");
        Directory.CreateDirectory(_node.Paths.At("proc/sys/net/bridge"));
        TemporaryNode.Write(_node.Paths.At("etc/fstab"), Fstab);
        TemporaryNode.Write(_node.Paths.At("etc/cni/net.d/10-calico.conflist"), "{}");

        var preview = await Fixes.PreviewAsync(Subject(), Cancellation);
        Assert.Equal("0\n", await File.ReadAllTextAsync(forward, Cancellation));
        Assert.Equal(preview, await Fixes.RunAsync(Subject(), Cancellation));

        Assert.Equal("1", await File.ReadAllTextAsync(forward, Cancellation));
        Assert.Contains("net.ipv4.ip_forward = 1\n", Read("etc/sysctl.d/cpctl.conf"), StringComparison.Ordinal);
        Assert.Equal(Fstab.Replace("UUID=5e", "# cpctl preflight --fix: UUID=5e", StringComparison.Ordinal), Read("etc/fstab"));
        Assert.Equal(Fstab, Read("etc/fstab.before-cpctl"));
        Assert.Empty(Directory.EnumerateFiles(_node.Paths.At("etc/cni/net.d")));
        Assert.Single(Directory.EnumerateFiles(_node.Paths.ArchiveDirectory));
        Assert.Empty(await Fixes.RunAsync(Subject(), Cancellation));
    }

    [Fact]
    public async Task Run_ProgramMissing_SaysSoAndDoesTheRest()
    {
        Directory.CreateDirectory(_node.Paths.At("proc/sys/net"));
        var done = await Fixes.RunAsync(Subject(), Cancellation);
        Assert.Equal("kernel-modules: could not load the kernel module br_netfilter: modprobe is not installed", done[0]);
        Assert.Equal("br_netfilter\n", Read("etc/modules-load.d/cpctl.conf"));
    }

    [Fact]
    public async Task Run_NetworkManager_IsToldOnceAndKeepsWhatItWasTold()
    {
        _host.Processes.Add(new RunningProcess(7, ["/usr/sbin/NetworkManager"]));
        Assert.Equal(2, (await Fixes.RunAsync(Subject(), Cancellation)).Count);
        var written = Read("etc/NetworkManager/conf.d/cpctl.conf");
        Assert.StartsWith("[keyfile]\nunmanaged-devices+=interface-name:", written, StringComparison.Ordinal);
        Assert.Empty(await Fixes.PreviewAsync(Subject(), Cancellation));
    }

    [Theory]
    [InlineData(true, "swap")]
    [InlineData(false, "nothing")]
    public async Task Preview_SwapThatIsWanted_IsLeftAlone(bool failsOnSwap, string ignored)
    {
        _host.HasSwap = true;
        TemporaryNode.Write(_node.Paths.At("etc/fstab"), Fstab);
        Assert.Empty(await Fixes.PreviewAsync(Subject() with { KubeletFailsOnSwap = failsOnSwap, Ignored = [ignored] }, Cancellation));
    }

    private PreflightFixer Fixes => new(_host, TimeProvider.System);

    private PreflightInput Subject() => PreflightInputs.Of(_node);

    private string Read(string file) => File.ReadAllText(_node.Paths.At(file));
}
