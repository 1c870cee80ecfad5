using Cpctl.Agent.Planning;
using Cpctl.Agent.Slots;
using Cpctl.Agent.Tests.Simulated;
using Cpctl.Api.Contract.Configuration;
using Cpctl.Api.Contract.Status;
using Cpctl.NodeLocal.Tests;
using Cpctl.StaticPods.Rendering;

namespace Cpctl.Agent.Tests.MainLoop;

/// <summary>The whole agent on a simulated node.</summary>
[Trait("Category", "Unit")]
public sealed class ApplySimulationTests : IDisposable
{
    private static readonly Revision SchedulerChanged = Simulation.Next(Simulation.First, spec =>
        spec with
        {
            Scheduler = spec.Scheduler with { ExtraArgs = new Dictionary<string, string> { ["v"] = "4" } },
        }
    );

    private readonly Simulation _node = new();

    [Fact]
    public async Task NewRevision_OneComponentChanged_RestartsNothingElse()
    {
        await _node.AfterFirstRevisionAsync();
        var before = _node.Node.Alive.ToDictionary(pod => pod.Name, pod => pod.Id);
        _node.Offer(SchedulerChanged);

        await _node.ConvergeAsync();

        Assert.Equal(2, _node.State.LastGood);
        var changed = _node.Node.Alive.Where(pod => before.GetValueOrDefault(pod.Name) != pod.Id).Select(pod => pod.Name);
        Assert.Equal(["kube-scheduler"], changed);
        Assert.Empty(_node.Node.Violations);
    }

    [Fact]
    public async Task NewRevision_EverythingChanged_IsAppliedInOrderAndByTheNewAgentInTheEnd()
    {
        await _node.AfterFirstRevisionAsync();
        _node.Node.Etcd.IsLeader = true;
        var from = _node.Steps.Count;
        _node.Offer(SecondRevision.EverythingChanged);

        await _node.ConvergeAsync();

        Assert.Equal(2, _node.State.LastGood);
        Assert.Equal(
            [
                "prepare certificates and programs",
                "start etcd-r2",
                "move etcd leadership away",
                "connect the API server to another node's etcd",
                "stop etcd-r1",
                "connect the API server to its own etcd again",
                "start kube-apiserver-r2",
                "redirect port 6443 to 6445",
                "stop kube-apiserver-r1",
                "stop kube-controller-manager",
                "stop kube-scheduler",
                "start kube-controller-manager",
                "start kube-scheduler",
                "stop cpctl-operator",
                "start cpctl-operator",
                "start cpctl-agent-r2",
                "hand over to cpctl-agent-r2",
                "prepare certificates and programs",
                "stop cpctl-agent-r1",
                "commit revision 2",
            ],
            _node.Steps.Skip(from)
        );
        Assert.Equal(ApiServerPortSwitch.Second, _node.Node.Slots.Current);
        Assert.NotNull(_node.Node.Running("kube-apiserver-r2"));
        Assert.False(File.Exists(_node.Paths.Manifest("kube-apiserver-r1")));
        Assert.Empty(_node.Node.Violations);
    }

    [Fact]
    public async Task NewRevision_EtcdGateIsShut_WaitsAndNeverFails()
    {
        await _node.AfterFirstRevisionAsync();
        _node.Node.Etcd.GateIsShut = true;
        _node.Offer(SecondRevision.EverythingChanged);

        await _node.TurnsAsync(500);

        Assert.Null(_node.State.Failed);
        Assert.Equal("etcd-r1", _node.Node.Etcd.Owner);
        Assert.Contains("another voter is down", _node.Report!.Waiting, StringComparison.Ordinal);
        _node.Node.Etcd.GateIsShut = false;
        await _node.ConvergeAsync();
        Assert.Equal(2, _node.State.LastGood);
        Assert.Empty(_node.Node.Violations);
    }

    [Theory]
    [InlineData("kube-apiserver-r2")]
    [InlineData("etcd-r2")]
    [InlineData("kube-controller-manager")]
    [InlineData("cpctl-agent-r2")]
    public async Task NewRevision_ComponentNeverGetsHealthy_FallsBackAndSaysWhy(string pod)
    {
        await _node.AfterFirstRevisionAsync();
        _node.Offer(SecondRevision.EverythingChanged);
        await _node.UntilAsync(() => File.Exists(_node.Paths.Revision(2) + "/staged.json"));
        (pod == "etcd-r2" ? _node.Node.Crashing : _node.Node.Broken).Add(pod);

        await _node.UntilAsync(() => _node.State.Failed == 2);
        _node.Node.Broken.Clear(); // the old one has the same name where a component is replaced in place
        await _node.ConvergeAsync();

        Assert.Equal(1, _node.State.LastGood);
        Assert.Contains(pod, _node.State.FailureReason, StringComparison.Ordinal);
        Assert.Null(_node.State.MissingImage);
        Assert.Equal(AgentPhases.Failed, _node.Report!.Node.Status!.Phase);
        Assert.Equal(
            ["cpctl-agent-r1", "cpctl-operator", "etcd-r1", "kube-apiserver-r1", "kube-controller-manager", "kube-scheduler"],
            _node.Node.Alive.Select(alive => alive.Name).Order(StringComparer.Ordinal)
        );
        Assert.Empty(_node.Node.Violations);
    }

    [Fact]
    public async Task FailedRevision_ContainerEnded_QuotesItAndIsRetriedWithoutTheKubeletsBackOff()
    {
        await _node.AfterFirstRevisionAsync();
        _node.Node.Crashing.Add("kube-apiserver-r2");
        TemporaryNode.Write(
            _node.Paths.At("var/log/pods/kube-apiserver-r2.log"),
            "2026-01-01T00:00:00Z stderr F unknown flag: --nonsense\n"
        );
        _node.Offer(SecondRevision.ApiServerChanged);

        await _node.UntilFallenBackAsync(from: 2);

        Assert.Contains("exit code 3", _node.State.FailureReason, StringComparison.Ordinal);
        Assert.Contains("unknown flag: --nonsense", _node.State.FailureReason, StringComparison.Ordinal);

        _node.Node.Crashing.Clear();
        await _node.RollOutAsync(SecondRevision.ApiServerChanged, retry: 1);

        Assert.Equal(2, _node.State.LastGood);
        Assert.Equal(0, _node.Node.Pods.Single(pod => pod.Name == "kube-apiserver-r2").Attempt);
        Assert.Empty(_node.Node.Violations);
    }

    [Fact]
    public async Task FailedRevision_IsTriedAgainOnlyWhenRetryIsRaised()
    {
        await FailAsync();
        var starts = _node.Node.Starts["kube-apiserver-r2"];
        _node.Node.Broken.Clear();
        await _node.ConvergeAsync();

        Assert.Equal(starts, _node.Node.Starts["kube-apiserver-r2"]);
        Assert.Equal((1, 2), (_node.State.LastGood, _node.Report!.Node.Status!.FailedRevision));

        // While it is tried again it has not failed: the operator must not take the old failure for a new one.
        _node.Offer(SecondRevision.ApiServerChanged, retry: 1);
        await _node.TurnAsync();
        Assert.Null(_node.Report!.Node.Status!.FailedRevision);
        await _node.ConvergeAsync();

        Assert.Equal(2, _node.State.LastGood);
        Assert.Null(_node.State.Failed);
    }

    [Fact]
    public async Task FailedRevision_AnotherTargetComes_IsLeftBehind()
    {
        await FailAsync();
        _node.Offer(
            Simulation.Next(SecondRevision.ApiServerChanged, spec => spec with { ApiServer = spec.ApiServer with { EventTTL = "3h" } })
        );

        await _node.ConvergeAsync();

        Assert.Equal(3, _node.State.LastGood);
        Assert.Null(_node.State.Failed);
        Assert.Empty(_node.Node.Violations);
    }

    [Fact]
    public async Task FirstRevision_ComponentIsBroken_KeepsTryingAndNeverFails()
    {
        _node.AfterJoin();
        _node.Node.Broken.Add("kube-apiserver-r1");
        await _node.TurnsAsync(500);

        Assert.Null(_node.State.Failed);
        _node.Node.Broken.Clear();
        await _node.ConvergeAsync();
        Assert.Equal(1, _node.State.LastGood);
    }

    [Fact]
    public async Task Reboot_ApiDown_NodeComesBackFromItsDisk()
    {
        await _node.AfterFirstRevisionAsync();
        _node.Reboot();
        _node.Api.IsDown = true;

        await _node.ConvergeAsync();

        Assert.Equal(ApiServerPortSwitch.First, _node.Node.Slots.Current);
        Assert.Empty(_node.Node.Violations);
    }

    [Fact]
    public async Task ManifestDeletedByHand_IsPutBack()
    {
        await _node.AfterFirstRevisionAsync();
        File.Delete(_node.Paths.Manifest("kube-scheduler"));

        await _node.ConvergeAsync();

        Assert.NotNull(_node.Node.Running("kube-scheduler"));
        Assert.Empty(_node.Node.Violations);
    }

    [Theory]
    [InlineData(nameof(EtcdMemberListState.NotListed), false)]
    [InlineData(nameof(EtcdMemberListState.Voter), true)]
    public async Task MemberRemovedOrDataForeign_OnceAQuorumAnswers_DataIsArchivedAndTheNodeJoinsAnew(string listed, bool isForeignData)
    {
        await _node.AfterFirstRevisionAsync();
        var etcd = _node.Node.Etcd;
        (etcd.Listed, etcd.IsForeignData, etcd.HasQuorum) = (Enum.Parse<EtcdMemberListState>(listed), isForeignData, false);
        await _node.TurnsAsync(200);

        Assert.Equal((0, AgentPhases.Degraded), (etcd.Archived, _node.Report!.Node.Status!.Phase));

        etcd.HasQuorum = true;
        await _node.UntilAsync(() => etcd.Archived == 1);
        Assert.DoesNotContain(_node.Node.Pods, pod => pod.Component == ComponentNames.Etcd);
        await _node.ConvergeAsync();

        Assert.Equal((1, EtcdMemberListState.Voter), (etcd.Archived, etcd.Listed));
        Assert.Empty(_node.Node.Violations);
    }

    [Fact]
    public async Task NoTarget_AgentWaits()
    {
        await _node.TurnAsync();

        Assert.Equal(AgentPhases.Waiting, _node.Report!.Node.Status!.Phase);
        Assert.Empty(_node.Steps);
    }

    public void Dispose() => _node.Dispose();

    private async Task FailAsync()
    {
        await _node.AfterFirstRevisionAsync();
        _node.Node.Broken.Add("kube-apiserver-r2");
        _node.Offer(SecondRevision.ApiServerChanged);
        await _node.UntilFallenBackAsync(from: 2);
    }
}
