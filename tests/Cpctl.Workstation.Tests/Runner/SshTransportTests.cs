using System.Security.Cryptography;
using System.Text;
using Cpctl.Api.Contract;
using Cpctl.Api.Contract.Resources;
using Cpctl.KubeClient.Access;
using Cpctl.NodeLocal.Jobs;
using Cpctl.NodeLocal.Tests;
using Cpctl.Pki.Signers;
using Cpctl.Workstation.Files;
using Cpctl.Workstation.Runner;
using Cpctl.Workstation.Ssh;
using Cpctl.Workstation.Tests.Ssh;

namespace Cpctl.Workstation.Tests.Runner;

/// <summary>The transport against this machine's real sh. A script stands for ssh, and a directory for the hosts' root.</summary>
[Trait("Category", "Unit")]
public sealed class SshTransportTests : IDisposable
{
    private const string Id = "0123456789abcdef";

    private readonly TemporaryNode _host = new();

    public void Dispose() => _host.Dispose();

    [Fact]
    public async Task Stream_AnyBytes_ArriveUnchanged()
    {
        var bytes = RandomNumberGenerator.GetBytes(500_000);
        using var session = await SshSession.OpenAsync(new SshTarget("one"), await SshAsync(), TimeProvider.System, Cancellation);
        using var input = new MemoryStream(bytes);
        using var output = new MemoryStream();

        var result = await session.StreamAsync(new RemoteScript("cat; echo ended >&2; exit 3"), input, output, Cancellation);

        Assert.Equal(new RemoteScriptResult(3, "", "ended\n"), result);
        Assert.Equal(bytes, output.ToArray());
    }

    [Theory]
    [InlineData(null, false, "cp1", "down one")]
    [InlineData(null, true, "cp1", "down one two")]
    [InlineData("cp1", false, "cp1", "down one")]
    [InlineData("second", false, "second", "two")]
    [InlineData("worker", false, "cp1", "worker")]
    public async Task Choose_SkipsWhatIsDown_AndAsksOnlyANamedWorker(string? node, bool continues, string name, string asked)
    {
        var transport = await TransportAsync();

        var chosen = await transport.ChooseAsync(Id, new(["x"]) { Node = node, Continues = continues }, Cancellation);

        Assert.Equal((name, asked), (chosen, string.Join(' ', await File.ReadAllLinesAsync(_host.Paths.At("asked"), Cancellation))));
    }

    [Fact]
    public async Task Choose_NoHostIsANode_NamesEachWithItsReason()
    {
        var transport = await TransportAsync();
        File.Delete(_host.Paths.AdminKubeconfig);

        var error = await Assert.ThrowsAsync<CpctlException>(() => transport.ChooseAsync(Id, new(["x"]), Cancellation));

        Assert.Equal(ExitCode.Unreachable, error.Code);
        Assert.Contains("down: the host can't be reached", error.Why, StringComparison.Ordinal);
        Assert.Contains("two: it is no control-plane node", error.Why, StringComparison.Ordinal);
    }

    [Fact]
    public async Task Choose_ForANewNode_TakesABareHost_UnlessTheFileListsItAsAWorker()
    {
        var transport = await TransportAsync();
        File.Delete(_host.Paths.AdminKubeconfig);
        var restore = new RemoteCommand(["restore"]) { MakesNode = true };

        Assert.Equal("second", await transport.ChooseAsync(Id, restore with { Node = "two" }, Cancellation));
        var error = await Assert.ThrowsAsync<CpctlException>(() =>
            transport.ChooseAsync(Id, restore with { Node = "worker" }, Cancellation)
        );
        Assert.Equal("Change its role.", error.Remedy);
    }

    [Theory]
    [InlineData(true, "moved.invalid", true)]
    [InlineData(false, "own.invalid", true)]
    [InlineData(false, "other.invalid", false)]
    public async Task Choose_AHost_NeedsTheCaOrTheEndpointOfTheKubeconfig(bool hasSameCa, string endpoint, bool isChosen)
    {
        var own = TemporaryNode.Write(_host.Paths.At("etc/kubernetes/pki/ca.crt"), NewAuthority());
        var known = hasSameCa ? await File.ReadAllTextAsync(own, Cancellation) : NewAuthority();
        var transport = await TransportAsync(
            new ClusterConnectionConfig { Endpoints = [new Uri($"https://{endpoint}:6443")], AuthorityPem = known }
        );

        var choice = transport.ChooseAsync(Id, new(["x"]) { Node = "one" }, Cancellation);

        if (isChosen)
            Assert.Equal("cp1", await choice);
        else
            Assert.Equal(ExitCode.Refused, (await Assert.ThrowsAsync<CpctlException>(() => choice)).Code);

        static string NewAuthority() => SignerSet.Create(new PkiSettings { Endpoint = "127.0.0.1:1" }, TimeProvider.System).Cluster.Bundle;
    }

    [Theory]
    [InlineData("[ $# = 3 ] || { read -r line; echo \"$line $*\"; }", $"hello machine relay 1 {Id}\n", false)]
    [InlineData("exit 2", "", true)]
    public async Task Relay_UsesTheHostsCpctl_UnlessThatIsTooOld(string cpctl, string printed, bool isCopied)
    {
        var transport = await TransportAsync();
        Directory.CreateDirectory(_host.Paths.At("usr/bin"));
        await TestScript.WriteAsync(_host.Paths.At("usr/bin/cpctl"), cpctl);
        using var input = new MemoryStream("hello\n"u8.ToArray());
        using var output = new MemoryStream();

        await transport.RelayAsync(Id, "cp1", input, output, Cancellation);

        Assert.Equal(printed, Encoding.UTF8.GetString(output.ToArray()));
        Assert.Equal(isCopied, File.Exists(_host.Paths.At($"{RemoteJobPaths.WorkPrefix}{Id}/cpctl")));
    }

    [Theory]
    [InlineData(null, "second")]
    [InlineData("cp1", "cp1")]
    public async Task Choose_ANodeHasFailed_TakesAnother_UnlessOnlyItHasTheBackup(string? holder, string name)
    {
        var command = new RemoteCommand(["x"]) { Avoided = ["cp1"], Preferred = holder is null ? [] : [holder] };

        Assert.Equal(name, await (await TransportAsync()).ChooseAsync(Id, command, Cancellation));
    }

    [Fact]
    public async Task Relay_TheShellCantExecuteCpctl_NamesNoexec()
    {
        var transport = await TransportAsync();
        Directory.CreateDirectory(_host.Paths.At("usr/bin"));
        await TestScript.WriteAsync(_host.Paths.At("usr/bin/cpctl"), "[ $# = 3 ] || exit 126");

        var error = await Assert.ThrowsAsync<CpctlException>(() => transport.RelayAsync(Id, "cp1", Stream.Null, Stream.Null, Cancellation));

        Assert.Contains("noexec", error.Why, StringComparison.Ordinal);
    }

    /// <summary>Every host that answers says that it is the control-plane node cp1. The workstation's cpctl is the program true.</summary>
    private async Task<SshTransport> TransportAsync(ClusterConnectionConfig? cluster = null)
    {
        TemporaryNode.Write(_host.Paths.AdminKubeconfig);
        TemporaryNode.Write(_host.Paths.NodeIdentityFile, """{"name":"cp1","ip":"10.0.0.1","endpoint":"own.invalid:6443"}""");
        var file = TemporaryNode.Write(
            _host.Paths.At("hosts.yaml"),
            $$"""
            apiVersion: {{CpctlApiGroup.Current}}
            kind: Hosts
            spec:
              cpctl: /bin/true
              hosts:
              - {address: worker, role: worker}
              - {address: down, role: control-plane}
              - {address: one, role: control-plane}
              - {address: two, role: control-plane, name: second}
            """
        );
        return new SshTransport(await HostsFile.ReadAsync(file, Cancellation), await SshAsync(), TimeProvider.System)
        {
            Root = _host.Paths.Root,
            Cluster = cluster,
        };
    }

    private Task<SshOptions> SshAsync()
    {
        var root = _host.Paths.Root;
        return TestScript.WriteSshAsync(
            root,
            $"[ $1 != -G ] || exit; shift $(($# - 2)); echo $1 >>{root}/asked; [ $1 != down ] || exit 255; PATH={root}:$PATH exec sh"
        );
    }
}
