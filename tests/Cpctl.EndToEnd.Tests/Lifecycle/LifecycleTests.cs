using Cpctl.DevCluster.Images;
using Cpctl.EndToEnd.Tests.Faults;
using Cpctl.EndToEnd.Tests.Members;

namespace Cpctl.EndToEnd.Tests.Lifecycle;

/// <summary>
/// One cluster is installed by the last release, upgraded, rotated, destroyed in every way and brought back, while a client writes. After
/// each stage, an oracle that uses nothing of cpctl must find it working, and every acknowledged write is accounted for.
/// </summary>
[Collection(LifecycleNodes.Collection)]
[Trait("Category", "Nodes")]
public sealed class LifecycleTests(FreshNodes fresh)
{
    private const string Pki = "/etc/kubernetes/pki";

    private readonly List<string> _summary = [];

    /// <summary>Three nodes fill two cores, so this cluster has one until the other collections have ended.</summary>
    [Fact]
    public Task Cluster_ThroughUpgradesRotationsAndDisasters_AccountsForEveryWrite() => LiveAsync(isWhole: false);

    [Fact]
    [Trait("Category", "Soak")]
    public Task Cluster_OfThreeNodesThroughEveryStage_AccountsForEveryWrite() => LiveAsync(isWhole: true);

    private Task LiveAsync(bool isWhole) =>
        fresh.WithWorkstationAsync(async workstation =>
        {
            await using var cluster = new LongLivedCluster(fresh, workstation);
            try
            {
                await Stages.OfAsync(stages => RunStagesAsync(cluster, isWhole, stages));
            }
            finally
            {
                _summary.ForEach(Log.Progress.Say);
            }
        });

    private async Task RunStagesAsync(LongLivedCluster cluster, bool isWhole, Stages stages)
    {
        if (!isWhole)
            cluster.ShortenDrains();
        await RunAsync("install by the last release", () => InstallReleasedAsync(cluster, isWhole ? 3 : 1));
        await RunAsync("upgrade to this build", cluster.UpgradeAsync);

        // This rotation mostly waits, so it runs while the other collections are busiest.
        await StageAsync("rotation of the cluster's authority", () =>
            isWhole ? cluster.RotateClusterAuthorityUnderLoadAsync(stages) : cluster.RotateAsync("cluster", $"{Pki}/ca.crt")
        );
        await StageAsync("rotation of etcd's authority", () => cluster.RotateAsync("etcd", $"{Pki}/etcd/ca.crt"));
        await StageAsync("rotation of the front proxy's authority", () => cluster.RotateAsync("front-proxy", $"{Pki}/front-proxy-ca.crt"));
        await StageAsync("rotation of the service-account key", () => cluster.RotateAsync("service-account", $"{Pki}/sa.pub"));
        await StageAsync("rotation of the encryption key", () =>
            cluster.RotateAsync("encryption", "/var/lib/cpctl/encryption/config.yaml")
        );
        await StageAsync("automatic update", cluster.UpdateAutomaticallyAsync);

        await Log.Progress.StepAsync("lifecycle: waiting for the other collections", () => RunningCollections.AtMostAsync(1));
        await StageAsync("growth to three nodes", cluster.GrowAsync);
        await cluster.BackUpToABucketAsync();
        await StageAsync("damaged etcd data", () => DataDamage.RejoinsAsync(cluster.ControlPlane, DataDamage.FlippedBit));
        await StageAsync("failover of the virtual address, and a spare", cluster.LoseTheHolderAsync);
        await StageAsync("restore in place", cluster.RestoreInPlaceAsync);
        if (isWhole)
            await StageAsync("etcd's ports cut", cluster.CutEtcdAsync);
        await StageAsync("lost quorum", cluster.LoseQuorumAsync);
        await StageAsync("all machines lost", cluster.LoseEverythingAsync);

        Task StageAsync(string name, Func<Task> stage) => FaultSettings.Selects(name) ? RunAsync(name, stage) : Task.CompletedTask;

        async Task RunAsync(string name, Func<Task> stage)
        {
            var began = Log.Progress.Elapsed;
            await Log.Progress.StepAsync($"lifecycle: {name}", stage);
            var writes = await cluster.CheckAsync();
            _summary.Add($"lifecycle: {name}, {(Log.Progress.Elapsed - began).TotalSeconds:0} s: {writes}");
            Log.Progress.Say(_summary[^1]);
        }
    }

    private static async Task InstallReleasedAsync(LongLivedCluster cluster, int nodes)
    {
        var cancellationToken = TestContext.Current.CancellationToken;
        var released = await ReleasedCommit.LastAsync(Log.Progress, cancellationToken);
        var current = cluster.Workstation.Program;
        cluster.Workstation.Program = released.Path;
        await cluster.InstallAsync(await new ImageFactory(Log.Progress, cancellationToken).CpctlImageAsync(released), nodes);
        cluster.Workstation.Program = current;
    }
}
