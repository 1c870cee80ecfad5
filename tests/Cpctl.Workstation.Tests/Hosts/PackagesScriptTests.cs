using Cpctl.NodeLocal;
using Cpctl.NodeLocal.Tests;
using Cpctl.Workstation.Hosts;

namespace Cpctl.Workstation.Tests.Hosts;

/// <summary>This machine's sh runs packages.sh on a temporary folder. Shell functions take the place of the package managers.</summary>
[Trait("Category", "Unit")]
public sealed class PackagesScriptTests : IDisposable
{
    private readonly TemporaryNode _node = new();

    public void Dispose() => _node.Dispose();

    [Theory]
    [InlineData("containerd", "containerd nftables", false)]
    [InlineData("containerd.io", "containerd.io nftables", false)]
    [InlineData("", "containerd.io nftables", true)]
    public async Task Dnf_GetsDockersSourceOnlyIfNoneHasContainerd(string offered, string installed, bool addsSource)
    {
        Directory.CreateDirectory(_node.Paths.At("etc/yum.repos.d"));

        await RunAsync($$"""dnf() { if [ "$3" = repoquery ]; then echo {{offered}}; else shift 3; printf %s "$*" >installed; fi; }""");

        Assert.Equal(installed, await File.ReadAllTextAsync(_node.Paths.At("installed"), TestContext.Current.CancellationToken));
        Assert.Equal(addsSource, File.Exists(_node.Paths.At("etc/yum.repos.d/cpctl-containerd.repo")));
    }

    [Fact]
    public async Task Apt_AnotherHoldsItsLock_IsRepeatedAndThePluginsAreCopied()
    {
        TemporaryNode.Write(_node.Paths.At("usr/lib/cni/bridge"));

        await RunAsync("""apt_get() { [ "$2" = install ] && [ ! -e tried ] || return 0; : >tried; echo 'Could not get lock'; false; }""");

        Assert.True(File.Exists(_node.Paths.At("tried")));
        Assert.True(File.Exists(_node.Paths.At("opt/cni/bin/bridge")));
    }

    private async Task RunAsync(string manager)
    {
        var script = HostScripts.Named("packages", "containerd", "nftables").ToSubshell();
        foreach (var place in new[] { "/etc/", "/opt/", "/usr/lib" })
            script = script.Replace(place, _node.Paths.Root + place, StringComparison.Ordinal);
        script = script.Replace("apt-get", "apt_get", StringComparison.Ordinal);
        string[] arguments = ["-c", $"cd \"$0\"; dpkg() {{ :; }}; sleep() {{ :; }}\n{manager}\n{script}", _node.Paths.Root];
        var run = await ProgramRunResult.RunAsync("sh", arguments, TestContext.Current.CancellationToken);
        Assert.True(run.ExitCode == 0, run.Error);
    }
}
