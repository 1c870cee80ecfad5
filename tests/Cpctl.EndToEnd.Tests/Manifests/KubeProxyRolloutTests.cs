namespace Cpctl.EndToEnd.Tests.Manifests;

/// <summary>A change of kube-proxy obeys the pause, reaches one node first, and is taken back when it fails there.</summary>
[Collection(SharedCluster.Collection)]
[Trait("Category", "Nodes")]
[Trait("Category", "Full")]
public sealed class KubeProxyRolloutTests(SharedCluster cluster)
{
    private const string Images = "-n kube-system get pods -l k8s-app=kube-proxy -o jsonpath='{.items[*].spec.containers[0].image}'";

    [Fact]
    public async Task WrongImage_IsHeldByThePauseAndFallsBackAfterOneNode()
    {
        var node = cluster.Nodes[0];
        await WatchAsync(0, "complete");
        var before = await node.KubectlAsync(Images);
        var version = await node.KubectlAsync("get controlplane cluster -o jsonpath='{.spec.version}'");
        try
        {
            (await node.CpctlAsync("rollout", "pause")).EnsureSuccess();
            await SetImageAsync($"\"cpctl.local/typo:{version}\"");
            await WatchAsync(1, "paused: kube-proxy");
            Assert.Equal(before, await node.KubectlAsync(Images));

            (await node.CpctlAsync("rollout", "resume")).EnsureSuccess();
            await WatchAsync(1, "ImagePullBackOff");
            await Eventually.EqualsAsync("every node has the previous kube-proxy", TimeSpan.FromMinutes(3), before, () =>
                node.KubectlAsync(Images)
            );
        }
        finally
        {
            await SetImageAsync("null");
            await node.CpctlAsync("rollout", "resume");
        }

        await WatchAsync(0, "complete");
    }

    private async Task SetImageAsync(string json) =>
        await cluster
            .Nodes[0]
            .KubectlAsync($$$$"""patch controlplane cluster --type merge -p '{"spec":{"images":{"kubeProxy":{{{{json}}}} }}}'""");

    private async Task WatchAsync(int exitCode, string text)
    {
        var watched = await cluster.Nodes[0].CpctlAsync("rollout", "status", "--watch", "--timeout", "6m");
        Assert.Contains(text, watched.Output, StringComparison.Ordinal);
        Assert.Equal(exitCode, watched.ExitCode);
    }
}
