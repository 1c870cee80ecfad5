using System.Diagnostics;
using Cpctl.Api.Contract.Resources;
using Cpctl.Etcd.Client;
using Cpctl.Etcd.Maintenance;
using Cpctl.KubeClient;
using Cpctl.KubeClient.Runtime;
using Microsoft.Extensions.Logging.Abstractions;
using Microsoft.Extensions.Time.Testing;

namespace Cpctl.Etcd.Tests.Real;

/// <summary>Tests how the operator on the etcd leader's node compares the members' data and publishes the result.</summary>
[Trait("Category", "Etcd")]
public sealed class MaintenanceReconcilerTests
{
    private static readonly TimeSpan WaitLimit = TimeSpan.FromMinutes(3);

    private readonly FakeKubernetes _kubernetes = new();
    private readonly FakeTimeProvider _time = new();
    private string? _leader;

    private EtcdLatencyStatus? Latency => _kubernetes.GetControlPlane().Status?.Etcd?.Latency;

    private EtcdConsistencyCheckStatus? Comparison => _kubernetes.GetControlPlane().Status?.Etcd?.Comparison;

    [Fact]
    public async Task Run_OneIsDownWhileTheOthersDiffer_SaysSoUntilAMajorityIsKnown()
    {
        await using var cluster = await TestCluster.OfVotersAsync("testing", 3);
        _kubernetes.PutControlPlane(cluster.StatusWith("cp1", "cp2", "cp3"));
        await UntilAsync(cluster, "all are compared and equal", found => found is { Compared.Count: 3, Differing.Count: 0 });
        await UntilAsync(
            cluster,
            "the disk of every member is measured",
            _ => Latency?.Members.Count(member => member is { DiskMilliseconds: > 0 }) == 3,
            writes: true
        );

        await WrongContent.PutIntoAsync(cluster, "cp2");
        await cluster.Node("cp3").Process.TerminateAsync();
        await UntilAsync(cluster, "both are named", found => found.Compared is ["cp1", "cp2"] && found.Differing is ["cp1", "cp2"]);

        cluster.Node("cp3").SkipsContentCheck = true;
        cluster.Node("cp3").Launch();
        await UntilAsync(cluster, "cp2 is known to be wrong", found => found.Compared.Count == 3 && found.Differing is ["cp2"]);

        await cluster.Node("cp2").Process.TerminateAsync();
        await UntilAsync(cluster, "nothing is taken back while it is down", found =>
            found.Compared is ["cp1", "cp3"] && found.Differing is ["cp2"]
        );
    }

    [Fact]
    public async Task Run_TheLeaderStallsTooBrieflyForAnElection_IsNamedAndLosesItsRole()
    {
        await using var cluster = await TestCluster.OfVotersAsync("testing", 3);
        _kubernetes.PutControlPlane(cluster.StatusWith("cp1", "cp2", "cp3"));
        var slow = (await cluster.ObserveAsync()).Leader!.Info.Name;
        var id = cluster.Node(slow).Process.Id;
        using var stalls = Process.Start("sh", ["-c", $"while kill -STOP {id}; do sleep 0.4; kill -CONT {id}; sleep 0.08; done"])!;
        try
        {
            await UntilAsync(
                cluster,
                "the leader is named as slow",
                _ =>
                    Latency is { } latency
                    && latency.Members.Any(member => member.Name == slow && member is { IsSlow: true, StallMilliseconds: > 0 }),
                writes: true
            );
            await UntilAsync(cluster, "another member leads", _ => _leader != cluster.Node(slow).ClientUrl, writes: true);
        }
        finally
        {
            stalls.Kill();
        }
    }

    [Fact]
    public async Task Run_HashingFailsTwice_IsANoticeThatOutlastsTheRoundsBetween()
    {
        await using var cluster = await TestCluster.StartAsync("testing", "cp1");
        using var pool = new EtcdClientPool(cluster.Certificates.Client, new EtcdTimeouts { WholeDatabase = TimeSpan.Zero });
        var failures = FailureTracker.Current = new FailureTracker(_time);
        var run = Alone(cluster, pool, checkedAt: null);

        await run();
        Assert.Empty(failures.Lasting);
        await run();
        await run();

        var failure = Assert.Single(failures.Lasting);
        Assert.Equal(("comparing the etcd members' data", true), (failure.Activity, failure.IsNotice));
        Assert.Null(Comparison?.CheckedAt);
    }

    [Fact]
    public async Task Run_ResultIsNotPublishedAndTheLastOneIsOld_ComparesAgainSoon()
    {
        await using var cluster = await TestCluster.StartAsync("testing", "cp1");
        var run = Alone(cluster, cluster.Pool, _time.GetUtcNow().AddHours(-1));
        _kubernetes.Refuse = (_, _) => new KubernetesTransportException("no answer", null);
        await run();

        _kubernetes.Refuse = (_, _) => null;
        await run();

        Assert.Equal(_time.GetUtcNow(), Comparison?.CheckedAt);
    }

    /// <summary>Returns a function that runs one round on the only member, cp1, after the short comparison interval.</summary>
    private Func<Task> Alone(TestCluster cluster, EtcdClientPool pool, DateTimeOffset? checkedAt)
    {
        var url = cluster.Node("cp1").ClientUrl;
        var etcd = new EtcdClusterStatus
        {
            Members = [new() { Name = "cp1", ClientURLs = [url] }],
            Comparison = new() { CheckedAt = checkedAt },
        };
        var controlPlane = _kubernetes.PutControlPlane(etcd);
        var events = new EventRecorder(_kubernetes, "cpctl-operator", null, _time, NullLogger.Instance);
        var reporter = new MaintenanceReporter(_kubernetes, events, NullLogger<MaintenanceReporter>.Instance);
        var round = new MaintenanceReconciler(pool, url, reporter, MaintenanceOptions.Default, _time);
        return () =>
        {
            _time.Advance(MaintenanceOptions.Default.CompareRetryInterval);
            return round.RunAsync(controlPlane, [], Cancellation);
        };
    }

    /// <summary>
    /// Runs maintenance rounds on the current etcd leader's node, one comparison interval apart, until the condition holds.
    /// </summary>
    private async Task UntilAsync(TestCluster cluster, string what, Func<EtcdConsistencyCheckStatus, bool> holds, bool writes = false)
    {
        var events = new EventRecorder(_kubernetes, "cpctl-operator", null, _time, NullLogger.Instance);
        Dictionary<string, MaintenanceReconciler> rounds = [];
        await Eventually.TrueAsync(what, WaitLimit, async () =>
        {
            if ((await cluster.ObserveAsync()).Leader?.Info.ClientUrl is not { } leader)
                return false;
            _leader = leader;
            if (!rounds.TryGetValue(leader, out var round))
            {
                var reporter = new MaintenanceReporter(
                    _kubernetes.For(MaintenanceController.Declaration),
                    events,
                    NullLogger<MaintenanceReporter>.Instance
                );
                rounds[leader] = round = new MaintenanceReconciler(cluster.Pool, leader, reporter, MaintenanceOptions.Default, _time);
            }

            // A member's disk is measured only while it writes.
            if (writes)
                await cluster.Pool.At(leader).PutAsync("round", "1"u8.ToArray(), Cancellation);
            _time.Advance(MaintenanceOptions.Default.CompareRetryInterval);
            await round.RunAsync(_kubernetes.GetControlPlane(), [], Cancellation);
            return Comparison is { } found && holds(found);
        });
    }
}
