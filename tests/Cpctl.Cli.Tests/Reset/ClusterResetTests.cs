using System.Text;
using Cpctl.Api.Contract;
using Cpctl.Api.Contract.Resources;
using Cpctl.Cli.Progress;
using Cpctl.NodeLocal;
using Cpctl.NodeLocal.Tests;
using Cpctl.Pki.Signers;
using Cpctl.Recovery.Age;
using Cpctl.Workstation.Files;
using Cpctl.Workstation.Hosts;
using Cpctl.Workstation.Reset;
using Cpctl.Workstation.Ssh;

namespace Cpctl.Cli.Tests.Reset;

/// <summary>When <c>cpctl reset -f</c> refuses. No test starts ssh.</summary>
[Trait("Category", "Unit")]
public sealed class ClusterResetTests : IDisposable
{
    private static readonly PkiSettings Settings = new() { Endpoint = "lb:6443" };
    private static readonly SignerSet Ours = SignerSet.Create(Settings, TimeProvider.System);
    private static readonly SignerSet Other = SignerSet.Create(Settings, TimeProvider.System);

    private readonly TemporaryNode _machine = new();

    public void Dispose() => _machine.Dispose();

    /// <param name="hosts">The state of each host. All nodes have the same cluster id and endpoint.</param>
    [Theory]
    [InlineData("ours ours bare", true, null)]
    [InlineData("ours other", true, null)] // a node has missed a rotation
    [InlineData("ours joining-ours", true, null)]
    [InlineData("resetting bare", true, null)]
    [InlineData("bare", false, null)]
    [InlineData("other bare", true, "other may belong to another cluster: k has another CA")]
    [InlineData("other joining-ours", true, "other may belong to another cluster: k has another CA")]
    [InlineData("ours joining-other", true, "joining-other may belong to another cluster: k has another CA")]
    [InlineData("ours", false, "ours may belong to another cluster: k is missing or unusable")]
    [InlineData("ours silent", true, "silent: no answer: it is off")]
    public void Objection_AHostIsSilentOrNotProvedToBeTheClusters_StopsEverything(string hosts, bool hasKubeconfig, string? why)
    {
        AuthorityPin[] pins = hasKubeconfig ? [Ours.Cluster.Active.Pin] : [];

        Assert.Equal(why, ClusterReset.Objection([.. hosts.Split(' ').Select(Host)], pins, "k")?.Why);
    }

    [Fact]
    public async Task LastBackup_NeedsAKey_AndWithoutDataTheBackupOfAnEarlierRun()
    {
        var yaml = $$"""
            apiVersion: {{CpctlApiGroup.Current}}
            kind: ControlPlane
            metadata: {name: cluster}
            spec: {version: v1.34.3}
            ---
            apiVersion: {{CpctlApiGroup.Current}}
            kind: Hosts
            spec:
              hosts: [{address: a, role: control-plane}]
            """;
        var path = TemporaryNode.Write(_machine.Paths.At("cluster.yaml"), yaml);
        var file = await ClusterFile.ReadAsync(path, TestContext.Current.CancellationToken);
        var backup = new PreResetBackup(file, file.RecoveryKey, Ours.ClusterId, new SshOptions(), TimeProvider.System);
        TemporaryNode.Write($"{file.BackupFolder}/cpctl-20260101T000000Z-cp1.tar.age");
        TemporaryNode.Write($"{file.BackupFolder}/cpctl-20260102T000000Z-{Guid.NewGuid():N}.tar.age");

        Assert.StartsWith("there is no recovery key", Refusal(hasData: true), StringComparison.Ordinal);
        Assert.Equal("no control-plane node is left", Refusal(hasData: false));

        var key = AgeIdentity.Create();
        TemporaryNode.Write(file.RecoveryKey, key.ToKeyFile(DateTimeOffset.UnixEpoch));
        var earlier = TemporaryNode.Write($"{file.BackupFolder}/cpctl-20260101T000000Z-{Ours.ClusterId:N}.tar.age");
        Assert.Contains(key.Recipient.ToString(), backup.Plan(hasData: true), StringComparison.Ordinal);
        Assert.Equal($"Keep the last backup {earlier}.", backup.Plan(hasData: false));

        string Refusal(bool hasData) => Assert.Throws<CpctlException>(() => backup.Plan(hasData)).Why;
    }

    private static RemoteHost Host(string state)
    {
        const string node = """node={"name":"n","ip":"10.0.0.1","role":"control-plane","endpoint":"lb:6443"}""";
        var signers = state.EndsWith("ours", StringComparison.Ordinal) ? Ours : Other;
        var authorities = $"authorities={Convert.ToBase64String(Encoding.UTF8.GetBytes(signers.Cluster.Bundle))}";
        var facts = state switch
        {
            "ours" or "other" => $"{node}\n{authorities}",
            "resetting" => $"{node}\nleft=yes",
            "bare" => authorities,
            _ => $"begun=join\n{authorities}",
        };
        var progress = new MultiHostProgressDisplay(TestConsole.Silent, TimeProvider.System);
        var host = new RemoteHost(new HostEntry(state, NodeRole.ControlPlane), progress);
        if (state == "silent")
            host.Fail(new CpctlException(ExitCode.Unreachable, "no answer", "it is off", "Switch it on."));
        else
            host.Facts = HostSurveyResult.Parse(facts, DateTimeOffset.UnixEpoch);
        return host;
    }
}
