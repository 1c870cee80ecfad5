using System.Collections;
using Cpctl.Api.Contract.Resources;
using Cpctl.Etcd.Membership;
using Cpctl.KubeClient;
using Cpctl.KubeClient.Runtime;
using Microsoft.Extensions.Logging.Abstractions;
using Microsoft.Extensions.Time.Testing;

namespace Cpctl.Etcd.Tests.Real;

[Trait("Category", "Etcd")]
public sealed class MembershipRoundTests
{
    [Fact]
    public async Task Run_VoterDiesBetweenTheViewAndTheHash_NobodyJoins()
    {
        await using var cluster = await TestCluster.OfVotersAsync("testing", 3);
        var (kubernetes, time, log) = (new FakeKubernetes(), TimeProvider.System, NullLogger.Instance);
        var etcd = new EtcdClusterStatus { Members = [new() { Name = "cp1", ClientURLs = [cluster.Node("cp1").ClientUrl] }] };
        kubernetes.PutControlPlane(etcd);
        var events = new EventRecorder(kubernetes, "cpctl-operator", null, time, log);
        var round = new MembershipRound(kubernetes, events, cluster.Pool, MembershipLimits.Default, time, log);
        var victim = (await cluster.ObserveAsync()).Leader!.Info.Name == "cp3" ? "cp2" : "cp3";
        var killed = Task.CompletedTask;
        var nodes = new Tripwire([.. Enumerable.Range(1, 4).Select(i => Node($"cp{i}"))], () =>
            killed = cluster.Node(victim).Process.KillAsync()
        );

        await round.RunAsync(kubernetes.GetControlPlane(), nodes, cluster.Release.Version, TestContext.Current.CancellationToken);
        await killed;

        Assert.Equal(victim, Assert.Single(kubernetes.GetControlPlane().Status!.Etcd!.Members, member => !member.Healthy).Name);
        Assert.Equal(3, (await cluster.ObserveAsync()).Members.Count);

        ControlPlaneNode Node(string name) =>
            new()
            {
                Metadata = new() { Name = name },
                Spec = new() { Ip = "127.0.0.1" },
                Status = new()
                {
                    Etcd = new() { PeerURL = cluster.Node(name).PeerUrl, WantsToJoin = name == "cp4" },
                },
            };
    }

    [Fact]
    public async Task Run_DeadVoterHasNoNodeAndTheDefinitionCannotBeRead_KeepsItAndReportsTheError()
    {
        await using var cluster = await TestCluster.OfVotersAsync("testing", 3);
        var (kubernetes, time, log) = (new FakeKubernetes(), new FakeTimeProvider(), NullLogger.Instance);
        var leader = (await cluster.ObserveAsync()).Leader!.Info;
        var etcd = new EtcdClusterStatus { Members = [new() { Name = leader.Name, ClientURLs = [leader.ClientUrl!] }] };
        var controlPlane = kubernetes.PutControlPlane(etcd);
        kubernetes.Refuse = (_, path) =>
            path.Contains("customresourcedefinitions", StringComparison.Ordinal)
                ? new KubernetesTransportException("no answer", null)
                : null;
        var events = new EventRecorder(kubernetes, "cpctl-operator", null, time, log);
        var round = new MembershipRound(kubernetes, events, cluster.Pool, MembershipLimits.Default, time, log);
        var failures = FailureTracker.Current = new FailureTracker(time);
        await cluster.Node(leader.Name == "cp3" ? "cp2" : "cp3").Process.KillAsync();

        for (var rounds = 0; rounds < 2; rounds++)
        {
            await new TrackedWorkAttempt("membership", TrackedWorkAttempt.DefaultLimit, time).RunAsync(
                token => round.RunAsync(controlPlane, [], cluster.Release.Version, token),
                TestContext.Current.CancellationToken
            );
            time.Advance(TimeSpan.FromMinutes(2));
        }

        Assert.Contains("no answer", Assert.Single(failures.Lasting).Error, StringComparison.Ordinal);
        Assert.Equal(3, (await cluster.ObserveAsync()).Members.Count);
    }

    /// <summary>
    /// Acts at the second reading of the nodes, which follows the round's first view. The first reading is for etcd's addresses; it is
    /// empty, so that the round dials only the test's members.
    /// </summary>
    private sealed class Tripwire(IReadOnlyList<ControlPlaneNode> nodes, Action action) : IReadOnlyList<ControlPlaneNode>
    {
        private int _readings;

        public int Count => nodes.Count;

        public ControlPlaneNode this[int index] => nodes[index];

        public IEnumerator<ControlPlaneNode> GetEnumerator()
        {
            if (++_readings == 2)
                action();
            return (_readings == 1 ? [] : nodes).GetEnumerator();
        }

        IEnumerator IEnumerable.GetEnumerator() => GetEnumerator();
    }
}
