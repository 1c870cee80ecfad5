using Cpctl.DevCluster.Images;

namespace Cpctl.EndToEnd.Tests.Verification;

/// <summary>
/// Tests how a failing conformance run is reported. Nodes lack the suite's image, so an unprivileged kube-proxy stands in for it.
/// </summary>
[Collection(SingleNodeCluster.Collection)]
[Trait("Category", "Soak")]
public sealed class ConformanceTests(SharedCluster cluster)
{
    [Fact]
    public async Task Conformance_ImageIsMissingOrItsProgramFails_SaysSoAndLeavesNothing()
    {
        var node = cluster.Nodes[0];
        var version = (string)(await node.ControlPlaneAsync())["spec"]!["version"]!;

        var missing = await node.CpctlAsync("verify", "--conformance");

        missing.FailsWith(1, $"does not start from {ImageNames.Kubernetes("conformance", version)}");
        await NothingIsLeftAsync();

        var failing = await node.CpctlAsync("verify", "--conformance", "--image", ImageNames.Kubernetes("kube-proxy", version));

        failing.FailsWith(1, "the conformance suite failed");
        Assert.NotEmpty(failing.Output);
        await NothingIsLeftAsync();

        Task NothingIsLeftAsync() =>
            Eventually.HoldsAsync("namespace and binding are gone", TimeSpan.FromMinutes(2), async () =>
                Array.Find((await node.KubectlAsync("get namespaces,clusterrolebindings -o name")).Split('\n'), name =>
                    name.Contains("conformance", StringComparison.Ordinal)
                )
            );
    }
}
