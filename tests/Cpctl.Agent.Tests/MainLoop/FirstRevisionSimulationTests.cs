using Cpctl.Agent.Failover;
using Cpctl.Agent.Planning;
using Cpctl.Agent.Slots;
using Cpctl.Agent.Tests.Simulated;

namespace Cpctl.Agent.Tests.MainLoop;

/// <summary>The whole agent on a simulated node that bootstrap or join has just prepared.</summary>
[Trait("Category", "Unit")]
public sealed class FirstRevisionSimulationTests : IDisposable
{
    private readonly Simulation _node = new();

    [Fact]
    public async Task FirstRevision_AfterBootstrap_AdoptsTheApiServerAndStartsNothingTwice()
    {
        _node.AfterBootstrap();

        await _node.ConvergeAsync();

        Assert.Equal(1, _node.State.LastGood);
        Assert.Equal(ApiServerPortSwitch.First, _node.Node.Slots.Current);
        Assert.Equal(EtcdFailoverState.Closed, _node.Node.Failover.State);
        Assert.All(_node.Node.Starts, start => Assert.Equal(1, start.Value));
        Assert.Equal(
            ["cpctl-agent-r1", "cpctl-operator", "etcd-r1", "kube-apiserver-r1", "kube-controller-manager", "kube-scheduler"],
            _node.Node.Alive.Select(pod => pod.Name).Where(name => name != ManifestFile.BootstrapEtcd).Order(StringComparer.Ordinal)
        );
        Assert.Empty(_node.Node.Violations);

        // What is missing starts before etcd has joined.
        var steps = _node.Steps.ToList();
        Assert.InRange(steps.IndexOf("start kube-scheduler"), 0, steps.IndexOf("write the etcd member's identity"));
    }

    [Fact]
    public async Task FirstRevision_AnotherApiServerIsWantedBeforeTheCommit_LeavesTheTemporaryEtcdAndCommitsThatOne()
    {
        _node.AfterBootstrap().Offer(SecondRevision.ApiServerChanged);

        await _node.ConvergeAsync();

        Assert.Equal((2, EtcdFailoverState.Closed), (_node.State.LastGood, _node.Node.Failover.State));
        Assert.Empty(_node.Node.Violations);
    }

    [Fact]
    public async Task BootstrapLeftovers_BootstrapDiedAfterTheHandOver_AreArchivedOnceItsMemberIsGone()
    {
        await _node.AfterBootstrap().ConvergeAsync();

        Assert.True(File.Exists(_node.Paths.Manifest(ManifestFile.BootstrapEtcd)));
        Assert.True(Directory.Exists(_node.Paths.BootstrapEtcdDataDirectory));

        _node.Node.Etcd.BootstrapMember = false;
        await _node.ConvergeAsync();

        Assert.False(File.Exists(_node.Paths.BootstrapEtcdEndpointFile));
        Assert.False(File.Exists(_node.Paths.Manifest(ManifestFile.BootstrapEtcd)));
        Assert.False(Directory.Exists(_node.Paths.BootstrapEtcdDataDirectory));
        Assert.Single(Directory.GetDirectories(_node.Paths.ArchiveDirectory, "*bootstrap-etcd"));
        Assert.Empty(_node.Node.Violations);
    }

    [Fact]
    public async Task FirstRevision_AfterJoin_StartsTheApiServerOnceItsMemberVotes()
    {
        _node.AfterJoin();

        // etcd's pod comes before its identity, and must be able to mount that file's directory.
        await _node.UntilAsync(() => File.Exists(_node.Paths.Manifest("etcd-r1")));
        Assert.False(_node.Node.Etcd.HasIdentity);
        Assert.True(Directory.Exists(Path.GetDirectoryName(_node.Paths.MembershipFile)));

        await _node.UntilAsync(() => _node.Node.Running("kube-apiserver-r1") is not null);

        Assert.Equal(EtcdMemberListState.Voter, _node.Node.Etcd.Listed);
        Assert.Equal(EtcdFailoverState.Closed, _node.Node.Failover.State);
        await _node.ConvergeAsync();

        Assert.Equal(1, _node.State.LastGood);
        Assert.Equal(ApiServerPortSwitch.First, _node.Node.Slots.Current);
        Assert.All(_node.Node.Starts, start => Assert.Equal(1, start.Value));
        Assert.Empty(_node.Node.Violations);
    }

    public void Dispose() => _node.Dispose();
}
