using Cpctl.Agent.Planning;
using Cpctl.Api.Contract.Configuration;

namespace Cpctl.Agent.Tests.Planning;

[Trait("Category", "Unit")]
public sealed class BackOffResetStepsTests
{
    private static readonly DateTimeOffset Ended = DateTimeOffset.UnixEpoch;

    [Theory]
    [InlineData(29, 2L, true, false)]
    [InlineData(30, 2L, true, true)]
    [InlineData(30, 1L, true, false)] // an unverified revision needs its exits counted
    [InlineData(30, null, true, true)] // the first one has nothing to fall back to
    [InlineData(30, 2L, false, false)] // removed already: the kubelet is about to start it
    public void Next_ApiServerEnded_StartsAgainWithinHalfAMinute(int seconds, long? lastGood, bool isKept, bool endsBackOff)
    {
        var node = Without(ComponentNames.ApiServer, seconds, isKept) with { LastGood = lastGood };

        Assert.Equal(endsBackOff, ApplyStepPlanner.Next(node) is ApplyStep.EndBackOff("kube-apiserver-r2"));
    }

    [Fact]
    public void Next_EtcdEnded_KeepsWhatSaysWhy() =>
        Assert.IsType<ApplyStep.Wait>(ApplyStepPlanner.Next(Without(ComponentNames.Etcd, 600, true)));

    [Fact]
    public void Next_ControllerManagerDoesNotComeBack_TheOthersStartAgainAllTheSame()
    {
        var node = Without(ComponentNames.Operator, 30, isKept: true);
        var health = node.Health.ToDictionary(StringComparer.Ordinal);
        health["kube-controller-manager"] = PodHealth.Bad("it does not answer");

        Assert.Equal(new ApplyStep.EndBackOff("cpctl-operator"), ApplyStepPlanner.Next(node with { Health = health }));
    }

    private static NodeObservation Without(string component, int seconds, bool isKept)
    {
        var settled = Observations.Settled;
        var pod = settled.Target.Pod(component)!.PodName;
        var run = settled.Pods.Single(run => run.PodName == pod);
        var ended = run with
        {
            RunningSince = null,
            IsAlive = false,
            ContainerId = null,
            LastExit = isKept ? new ExitedContainer("ended", Ended) : null,
        };
        return settled with
        {
            Pods = [.. settled.Pods.Where(other => other != run), ended],
            Etcd = component == ComponentNames.Etcd ? settled.Etcd with { Health = PodHealth.Bad("it does not answer") } : settled.Etcd,
            Ends = new Dictionary<string, IReadOnlyList<ContainerTermination>>(StringComparer.Ordinal)
            {
                [pod] = [new ContainerTermination("ended", 1, Ended, Ended)],
            },
            ObservedAt = Ended.AddSeconds(seconds),
        };
    }
}
