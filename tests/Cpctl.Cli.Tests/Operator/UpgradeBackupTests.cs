using Cpctl.Api.Contract.Resources;
using Cpctl.KubeClient.Runtime;
using Cpctl.Recovery.Age;
using Cpctl.Recovery.Schedule;
using Cpctl.StaticPods.Caches;
using Cpctl.StaticPods.Rollouts;
using Cpctl.TestSupport;
using Microsoft.Extensions.Logging.Abstractions;

namespace Cpctl.Cli.Tests.Operator;

/// <summary>The controllers of revisions, rollouts and backups together. The test plays the agents of two nodes.</summary>
[Trait("Category", "Unit")]
public sealed class UpgradeBackupTests
{
    private static readonly string[] Names = ["cp1", "cp2"];

    private readonly FakeCluster _cluster;
    private readonly UpgradeBackupCoordinator _upgrades;
    private ClusterCaches _caches = null!;

    public UpgradeBackupTests()
    {
        _cluster = new FakeCluster(
            new ControlPlaneSpec
            {
                Version = "v1.30.0",
                Images = new() { Cpctl = "registry.example/cpctl:0.1.0" },
                Backup = new()
                {
                    Destination = new() { Directory = "/srv/backups" },
                    Recipients = [AgeIdentity.Create().Recipient.ToString()],
                },
            }
        );
        var etcd = new EtcdClusterStatus { Members = [.. Names.Select(name => new EtcdMemberStatus { Name = name, Healthy = true })] };
        _cluster.EditControlPlane(cluster => cluster.Status = new() { Etcd = etcd });
        _upgrades = new(_cluster.Revisions, () => _caches.Nodes.List(), () => _caches.Backups.List(), _cluster.Progress, _cluster.Time);
    }

    private bool IsHeld => _cluster.Progress.Step is RolloutStep.Wait { Backup: not null };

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
        Assert.DoesNotContain("UpgradeWithoutBackup", _cluster.Kubernetes.EventReasons);
    }

    [Fact]
    public async Task Upgrade_TheBackupFailsOnTwoNodes_ContinuesAndSaysSo()
    {
        await BeginAsync(cluster => Upgrade(cluster, "kubernetes"));

        await EndBackupAsync(BackupPhases.Failed);
        Assert.Equal((true, "before-upgrade-2 cp1 Failed, before-upgrade-2 cp2 Assigned"), (IsHeld, Backups));
        await EndBackupAsync(BackupPhases.Failed);

        Assert.Equal((2, 2), (HighestTarget, _caches.Backups.List().Count));
        Assert.Single(_cluster.Kubernetes.EventReasons, "UpgradeWithoutBackup");
    }

    [Fact]
    public async Task Upgrade_TheBackupHangs_WaitsVisiblyAndNotForEver()
    {
        await BeginAsync(cluster => Upgrade(cluster, "kubernetes"));
        await EndBackupAsync(BackupPhases.Running);

        await PassAsync(TimeSpan.FromMinutes(14));
        Assert.Equal("the rollout waits for the backup before-upgrade-2, for at most 15 minutes", _cluster.Progress.Step!.Reason);
        Assert.Equal(1, HighestTarget);
        await PassAsync(TimeSpan.FromMinutes(1));

        Assert.Equal(2, HighestTarget);
        Assert.Single(_cluster.Kubernetes.EventReasons, "UpgradeWithoutBackup");
    }

    [Fact]
    public async Task Rotation_EachThatEnds_IsFollowedByOneBackup()
    {
        var rotated = new Dictionary<string, DateTimeOffset> { ["etcd"] = _cluster.Time.GetUtcNow() };
        await BeginAsync(cluster => cluster.Status!.Rotated = rotated);
        await EndBackupAsync(BackupPhases.Pruned);
        await PassAsync(TimeSpan.FromSeconds(999));
        Assert.Equal("after-rotation-1767268800 cp1 Pruned", Backups);

        rotated["cluster"] = _cluster.Time.GetUtcNow();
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
        await _cluster.ReconcileRevisionsAsync();
        await PassAsync(TimeSpan.Zero, runs: 1);
        await ChangeAsync(change);
    }

    private Task ChangeAsync(Action<ControlPlane> change)
    {
        _cluster.EditControlPlane(change);
        _cluster.EditControlPlane(cluster => cluster.Metadata.Generation++);
        return PassAsync(TimeSpan.Zero);
    }

    private Task EndBackupAsync(string phase)
    {
        var backup = _caches.Backups.List().Single(one => one.Status?.Phase == BackupPhases.Assigned);
        var isVerified = phase is BackupPhases.Succeeded or BackupPhases.Pruned;
        _cluster.Kubernetes.Put(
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
        _cluster.Time.Advance(span);
        foreach (var name in Names)
        {
            if (runs is { } revision)
                _cluster.PutNode(name, target: revision, runs: revision);
            else
                _cluster.EditNode(name, node => node.Status!.LastHeartbeat = _cluster.Time.GetUtcNow());
        }

        for (var round = 0; round < 4; round++)
        {
            await _cluster.ReconcileRevisionsAsync();
            await _cluster.WithAsync(ReconcileAsync);
        }
    }

    private async Task ReconcileAsync(ClusterCaches caches)
    {
        _caches = caches;
        using var rollout = new RolloutController(
            _cluster.Kubernetes.For(RolloutController.Declaration),
            new(caches.ControlPlanes, caches.Nodes, caches.RevisionSecrets, caches.Revisions),
            _cluster.Gate,
            _cluster.Progress,
            _cluster.Time,
            NullLogger<RolloutController>.Instance
        )
        {
            BackupDelay = _upgrades.Delay,
        };
        using var backups = new BackupController(
            _cluster.Kubernetes.For(BackupController.Declaration),
            new EventRecorder(_cluster.Kubernetes, "cpctl-operator", "cp1", _cluster.Time, NullLogger.Instance),
            caches.ControlPlanes,
            caches.Nodes,
            caches.Backups,
            _upgrades,
            _cluster.Time,
            NullLogger<BackupController>.Instance
        );
        await rollout.ReconcileAsync(Cancellation);
        await backups.ReconcileAsync(Cancellation);
    }
}
