using Cpctl.Api.Contract.Resources;
using Cpctl.KubeClient;
using Cpctl.KubeClient.Runtime;
using Cpctl.NodeLocal;
using Cpctl.Recovery.Age;
using Cpctl.Recovery.Schedule;
using Cpctl.StaticPods.Caches;
using Cpctl.StaticPods.NodeObjects;
using Cpctl.StaticPods.Rendering;
using Cpctl.StaticPods.Revisions;
using Cpctl.StaticPods.RevisionStorage;
using Cpctl.StaticPods.Rollouts;
using Cpctl.TestSupport;
using Microsoft.Extensions.Logging.Abstractions;
using Microsoft.Extensions.Time.Testing;

namespace Cpctl.Cli.Tests.Operator;

/// <summary>The controllers of revisions, rollouts and backups together. The test plays the agents of two nodes.</summary>
[Trait("Category", "Unit")]
public sealed class UpgradeBackupTests
{
    private static readonly string[] Names = ["cp1", "cp2"];

    private readonly FakeKubernetes _api = new() { HasSilentWatches = true };
    private readonly FakeTimeProvider _time = new(new DateTimeOffset(2026, 1, 1, 12, 0, 0, TimeSpan.Zero));
    private readonly RolloutDecisionStore _progress = new();
    private readonly UpgradeBackupCoordinator _upgrades;
    private ClusterCaches _caches = null!;

    public UpgradeBackupTests()
    {
        _upgrades = new(
            () => _caches.Revisions.Numbers().Select(_caches.Revisions.Find).OfType<Revision>(),
            () => _caches.Nodes.List(),
            () => _caches.Backups.List(),
            _progress,
            _time
        );
        var spec = new ControlPlaneSpec
        {
            Version = "v1.30.0",
            Images = new() { Cpctl = "registry.example/cpctl:0.1.0" },
            Backup = new()
            {
                Destination = new() { Directory = "/srv/backups" },
                Recipients = [AgeIdentity.Create().Recipient.ToString()],
            },
        };
        var etcd = new EtcdClusterStatus { Members = [.. Names.Select(name => new EtcdMemberStatus { Name = name, Healthy = true })] };
        _api.Put(
            ResourceTypes.ControlPlanes,
            new ControlPlane
            {
                Metadata = new() { Name = ControlPlane.OnlyName },
                Spec = spec,
                Status = new() { Etcd = etcd },
            }
        );
    }

    private static CancellationToken Cancel => TestContext.Current.CancellationToken;

    private bool IsHeld => _progress.Step is RolloutStep.Wait { Backup: not null };

    private long HighestTarget => _caches.Nodes.List().Max(node => node.Spec.TargetRevision);

    private string Backups =>
        string.Join(
            ", ",
            _caches.Backups.List().Select(one => $"{one.Metadata.Name![..^16]} {one.Status?.Node} {one.Status?.Phase}").Order()
        );

    [Theory]
    [InlineData("kubernetes")]
    [InlineData("etcd")]
    [InlineData("cpctl")]
    [InlineData("update")]
    public async Task Upgrade_HasOneBackupBeforeAndOneAfter(string what)
    {
        await BeginAsync(cluster => Upgrade(cluster, what));
        Assert.Equal((true, "before-upgrade-2 cp1 Assigned"), (IsHeld, Backups));

        await EndBackupAsync(BackupPhases.Succeeded);
        Assert.Equal((false, "before-upgrade-2 cp1 Succeeded"), (IsHeld, Backups));

        await PassAsync(TimeSpan.Zero, runs: 2);
        await EndBackupAsync(BackupPhases.Pruned);
        await PassAsync(TimeSpan.FromHours(1));
        Assert.Equal("after-upgrade-2 cp2 Pruned, before-upgrade-2 cp1 Succeeded", Backups);
        Assert.DoesNotContain("UpgradeWithoutBackup", _api.EventReasons);
    }

    [Fact]
    public async Task Upgrade_TheBackupFailsOnTwoNodes_ContinuesAndSaysSo()
    {
        await BeginAsync(cluster => Upgrade(cluster, "kubernetes"));

        await EndBackupAsync(BackupPhases.Failed);
        Assert.Equal((true, "before-upgrade-2 cp1 Failed, before-upgrade-2 cp2 Assigned"), (IsHeld, Backups));
        await EndBackupAsync(BackupPhases.Failed);

        Assert.Equal((2, 2), (HighestTarget, _caches.Backups.List().Count));
        Assert.Single(_api.EventReasons, "UpgradeWithoutBackup");
    }

    [Fact]
    public async Task Upgrade_TheBackupHangs_WaitsVisiblyAndNotForEver()
    {
        await BeginAsync(cluster => Upgrade(cluster, "kubernetes"));
        await EndBackupAsync(BackupPhases.Running);

        await PassAsync(TimeSpan.FromMinutes(14));
        Assert.Equal("the rollout waits for the backup before-upgrade-2, for at most 15 minutes", _progress.Step!.Reason);
        Assert.Equal(1, HighestTarget);
        await PassAsync(TimeSpan.FromMinutes(1));

        Assert.Equal(2, HighestTarget);
        Assert.Single(_api.EventReasons, "UpgradeWithoutBackup");
    }

    [Fact]
    public async Task Rotation_EachThatEnds_IsFollowedByOneBackup()
    {
        var rotated = new Dictionary<string, DateTimeOffset> { ["etcd"] = _time.GetUtcNow() };
        await BeginAsync(cluster => cluster.Status!.Rotated = rotated);
        await EndBackupAsync(BackupPhases.Pruned);
        await PassAsync(TimeSpan.FromSeconds(999));
        Assert.Equal("after-rotation-1767268800 cp1 Pruned", Backups);

        rotated["cluster"] = _time.GetUtcNow();
        await ChangeAsync(cluster => cluster.Status!.Rotated = rotated);

        Assert.Matches("^after-rotation-1767269800 cp[12] Assigned$", Backups);
    }

    [Theory]
    [InlineData("setting", 2)]
    [InlineData("no backups", 2)]
    [InlineData("paused backups", 2)]
    [InlineData("paused rollout", 1)]
    public async Task Change_ThatNeedsNoBackupNow_MakesNone(string what, long target)
    {
        await BeginAsync(cluster =>
        {
            var spec = cluster.Spec;
            if (what == "setting")
                spec.CertSANs = ["api.example.org"];
            else
                Upgrade(cluster, "kubernetes");
            spec.Backup = what == "no backups" ? null : spec.Backup! with { Paused = what == "paused backups" };
            spec.Rollout = spec.Rollout with { Paused = what == "paused rollout" };
        });

        Assert.Equal(("", target), (Backups, HighestTarget));
    }

    private static void Upgrade(ControlPlane cluster, string what)
    {
        var spec = cluster.Spec;
        spec.Version = what == "kubernetes" ? "v1.30.1" : spec.Version;
        spec.Etcd = what == "etcd" ? spec.Etcd with { Version = "3.5.99" } : spec.Etcd;
        spec.Images = what == "cpctl" ? new() { Cpctl = "registry.example/cpctl:0.2.0" } : spec.Images;
        if (what == "update")
        {
            spec.Updates = new()
            {
                Source = "https://example.org/index",
                PublicKeys = [Convert.ToBase64String([.. "Ed"u8, .. new byte[40]])],
            };
            cluster.Status!.Updates = new()
            {
                Target = new()
                {
                    Name = "next",
                    Kubernetes = "v1.30.1",
                    Etcd = spec.EtcdVersion,
                    Verified = 0,
                },
            };
        }
    }

    /// <summary>Installs the first revision on both nodes, and then changes the ControlPlane.</summary>
    private async Task BeginAsync(Action<ControlPlane> change)
    {
        await ReconcileAsync();
        await PassAsync(TimeSpan.Zero, runs: 1);
        await ChangeAsync(change);
    }

    private async Task ChangeAsync(Action<ControlPlane> change)
    {
        var cluster = _api.Get(ResourceTypes.ControlPlanes, null, ControlPlane.OnlyName);
        change(cluster);
        _api.Put(ResourceTypes.ControlPlanes, cluster);
        await PassAsync(TimeSpan.Zero);
    }

    private Task EndBackupAsync(string phase)
    {
        var backup = _caches.Backups.List().Single(one => one.Status?.Phase == BackupPhases.Assigned);
        var isVerified = phase is BackupPhases.Succeeded or BackupPhases.Pruned;
        _api.Put(
            ResourceTypes.EtcdBackups,
            backup with
            {
                Status = backup.Status! with { Phase = phase, Verified = isVerified, Message = "full" },
            }
        );
        return PassAsync(TimeSpan.FromSeconds(1));
    }

    /// <param name="runs">The revision that both nodes have committed by then; null to leave them as they are.</param>
    private async Task PassAsync(TimeSpan span, long? runs = null)
    {
        _time.Advance(span);
        foreach (var name in Names)
        {
            var node = runs is null
                ? _api.Get(ResourceTypes.ControlPlaneNodes, null, name)
                : new ControlPlaneNode
                {
                    Metadata = new() { Name = name },
                    Spec = new()
                    {
                        Role = NodeRoles.ControlPlane,
                        Ip = $"10.0.0.{name[^1]}",
                        TargetRevision = runs.Value,
                    },
                    Status = new()
                    {
                        CurrentRevision = runs,
                        LastGoodRevision = runs,
                        Capabilities = new() { Names = AgentCapabilities.All },
                        Components = [new() { Name = "kube-apiserver", Ready = true }],
                    },
                };
            node.Status!.LastHeartbeat = _time.GetUtcNow();
            _api.Put(ResourceTypes.ControlPlaneNodes, node);
        }

        for (var round = 0; round < 4; round++)
            await ReconcileAsync();
    }

    private async Task ReconcileAsync()
    {
        using var stop = CancellationTokenSource.CreateLinkedTokenSource(Cancel);
        var caches = _caches = new ClusterCaches(_api, new NodeClocks(_time), () => null, _time, NullLoggerFactory.Instance);
        var running = caches.All.Select(informer => informer.RunAsync(stop.Token)).ToArray();
        await Task.WhenAll(
            caches.ControlPlanes.WaitForSyncAsync(Cancel),
            caches.Nodes.WaitForSyncAsync(Cancel),
            caches.RevisionSecrets.WaitForSyncAsync(Cancel),
            caches.Backups.WaitForSyncAsync(Cancel)
        );
        var recorder = new EventRecorder(_api, "cpctl-operator", "cp1", _time, NullLogger.Instance);
        var ofSpec = new SpecRevisionComparison(new ClusterRenderInputs(Guid.Empty, "10.0.0.9:6443", ""), caches.Nodes.List, _time);
        using var revisions = new RevisionController(
            _api,
            recorder,
            caches.ForSpec,
            ofSpec,
            new RevisionsOnDisk(new NodePaths("/nonexistent")),
            () => null,
            _time,
            NullLogger<RevisionController>.Instance
        );
        using var rollout = new RolloutController(
            _api.For(RolloutController.Declaration),
            new(caches.ControlPlanes, caches.Nodes, caches.RevisionSecrets, caches.Revisions),
            new FakeGateStore(),
            _progress,
            _time,
            NullLogger<RolloutController>.Instance
        )
        {
            BackupDelay = _upgrades.Delay,
        };
        using var backups = new BackupController(
            _api.For(BackupController.Declaration),
            recorder,
            caches.ControlPlanes,
            caches.Nodes,
            caches.Backups,
            _upgrades,
            _time,
            NullLogger<BackupController>.Instance
        );
        await revisions.ReconcileAsync(Cancel);
        await rollout.ReconcileAsync(Cancel);
        await backups.ReconcileAsync(Cancel);
        await stop.CancelAsync();
        await Assert.ThrowsAnyAsync<OperationCanceledException>(() => Task.WhenAll(running));
    }
}
