namespace Cpctl.EndToEnd.Tests.Lifecycle;

/// <summary>Deleting cpctl's own objects takes neither an update back nor a worker's identity away.</summary>
[Collection(FreshNodes.Collection)]
[Trait("Category", "Nodes")]
[Trait("Category", "Full")]
public sealed class DeletedDefinitionsTests(FreshNodes fresh)
{
    private const string Certificate = "/var/lib/kubelet/pki/kubelet.crt";
    private const string Times = "-o jsonpath='{.metadata.creationTimestamp} {.status.lastHeartbeat}'";
    private const string Release = "get controlplane cluster -o jsonpath='{.status.updates.target.name} {.status.latestRevision}'";

    [Fact]
    public Task Cluster_LosesItsObjectsAndTheirDefinitions_KeepsItsUpdateAndItsWorker() =>
        fresh.WithWorkstationAsync(async workstation =>
        {
            await using var cluster = new LongLivedCluster(fresh, workstation);
            cluster.ShortenDrains();
            await cluster.InstallAsync(fresh.Toolchain.CpctlImage!, nodes: 1);
            await cluster.UpdateAutomaticallyAsync();
            var (first, worker) = (cluster.First, cluster.Workers[0]);
            var release = await first.KubectlAsync(Release);

            await first.KubectlAsync("get controlplane cluster -o json > /run/cluster.json");
            await first.KubectlAsync("replace --force -f /run/cluster.json");
            await cluster.CheckAsync();
            Assert.Equal(release, await first.KubectlAsync(Release));

            await first.KubectlAsync("delete crd controlplanes.cpctl.dev controlplanenodes.cpctl.dev");
            await Eventually.HoldsAsync("the worker reports again", LongLivedCluster.Limit, async () =>
                (await first.KubectlAsync($"get controlplanenode {worker.Name} {Times}")).Split(' ') is [var created, var reported]
                && string.CompareOrdinal(reported, created) > 0
                    ? null
                    : "its last heartbeat is older than its object"
            );
            await cluster.CheckAsync();
            Assert.Equal(release, await first.KubectlAsync(Release));

            await worker.BashAsync($"rm /var/lib/cpctl/credentials/spare{Certificate} {Certificate}");
            await Eventually.HoldsAsync("the worker gets a certificate with its former uid", LongLivedCluster.Limit, async () =>
                await worker.BashAsync($"test -s {Certificate} && printf there; true") is "there" ? null : "it has none"
            );
        });
}
