using Cpctl.Api.Contract.Status;
using Cpctl.Etcd.Client;
using Cpctl.Etcd.Membership;
using Cpctl.Etcd.Observation;
using Cpctl.Recovery.Repair;
using Microsoft.Extensions.Time.Testing;

namespace Cpctl.Recovery.Tests.Repair;

[Trait("Category", "Unit")]
public sealed class DisruptionLockRunnerTests
{
    [Theory]
    [InlineData(1UL, 3UL, true)]
    [InlineData(2UL, 3UL, false)]
    [InlineData(1UL, 4UL, false)]
    public async Task TryRun_RunsOnlyWithThePlannedLeaderAndMembers_AndReleasesTheGrant(ulong leader, ulong third, bool runs)
    {
        var (etcd, time) = (new MemoryStore(View(leader, third)), new FakeTimeProvider());
        var step = new TaskCompletionSource();

        var hasRun = await new DisruptionLockRunner(etcd, [], time, _ => Task.CompletedTask).TryRunAsync(
            new DisruptionRequest("cp2", DisruptionKinds.Defragmentation, "command"),
            View(leader: 1, third: 3),
            () => Task.FromResult(step.TrySetResult()),
            TestContext.Current.CancellationToken
        );

        Assert.Equal((runs, runs), (hasRun, step.Task.IsCompleted));
        Assert.True((await new GateClient(etcd, time).ReadAsync([], TestContext.Current.CancellationToken)).Record.IsEmpty);
    }

    [Fact]
    public async Task Run_ARolloutHoldsTheGrant_ARuntimeRestartWaitsForIt()
    {
        var (etcd, time, token) = (new MemoryStore(View(1, 3)), new FakeTimeProvider(), TestContext.Current.CancellationToken);
        var (gate, rollout) = (new GateClient(etcd, time), new DisruptionRequest("cp3", DisruptionKinds.Rollout, "5"));
        Assert.True((await gate.AskAsync(rollout, [], DisruptionApiInputs.None, token)).IsAllowed);
        var (told, step, limit) = (new TaskCompletionSource<string>(), new TaskCompletionSource(), TimeSpan.FromMinutes(1));

        var restart = new DisruptionLockRunner(etcd, [], time, line => Task.FromResult(told.TrySetResult(line))).RunAsync(
            new DisruptionRequest("cp2", DisruptionKinds.RuntimeRestart, "containerd", StopsEtcd: false),
            () => Task.FromResult(step.TrySetResult()),
            token
        );

        Assert.False(step.Task.IsCompleted);
        Assert.Contains("cp3", await told.Task.WaitAsync(limit, TimeProvider.System, token), StringComparison.Ordinal);
        await gate.ReleaseAsync(rollout, [], token);
        time.Advance(TimeSpan.FromSeconds(1));
        await restart.WaitAsync(limit, TimeProvider.System, token);
        Assert.True(step.Task.IsCompleted);
    }

    private static ClusterView View(ulong leader, ulong third) =>
        new()
        {
            ClusterId = 7,
            IsLinearizable = true,
            Members = [Member(1, leader), Member(2, leader), Member(third, leader)],
        };

    private static ObservedMember Member(ulong id, ulong leader) =>
        new(
            new EtcdMemberListEntry(id, $"cp{id}", [], [], false),
            new MemberStatus(7, id, "3.5.30", 1, 1, leader, 3, 5000, 5000, false, 10, []),
            ServesQuorumReads: true,
            Problem: null
        );

    /// <summary>The gate's key in memory, for a single writer.</summary>
    private sealed class MemoryStore(ClusterView view) : IDisruptionGateStore
    {
        private EtcdKeyValue? _value;

        public Task<EtcdKeyValue?> ReadAsync(IReadOnlyCollection<string> endpoints, CancellationToken cancellationToken) =>
            Task.FromResult(_value);

        public Task<bool> SwapAsync(byte[] record, long revision, CancellationToken cancellationToken)
        {
            _value = new EtcdKeyValue(EtcdGateStore.Key, record, 1, revision + 1, 1);
            return Task.FromResult(true);
        }

        public Task<ClusterView> ObserveAsync(IReadOnlyCollection<string> endpoints, CancellationToken cancellationToken) =>
            Task.FromResult(view);
    }
}
