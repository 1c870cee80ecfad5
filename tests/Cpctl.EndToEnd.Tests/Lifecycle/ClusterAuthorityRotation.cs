using Cpctl.DevCluster.Load;
using Cpctl.DevCluster.Nodes;
using Cpctl.EndToEnd.Tests.Rollouts;
using static Cpctl.EndToEnd.Tests.Certificates.RotationSteps;

namespace Cpctl.EndToEnd.Tests.Lifecycle;

/// <summary>The rotation of the cluster CA in the lifecycle of three nodes: under load, and with a pod on the worker.</summary>
internal static class ClusterAuthorityRotation
{
    private const string Bundle = $"{PkiFolder}/ca.crt";
    private const string OldCredentials = "/tmp/old.conf";
    private const string Pod = "on-the-worker";

    /// <summary>
    /// The timeout of the rotation, which waits fixed times for pods' volumes to be refreshed and for clients' connections to end.
    /// </summary>
    private static readonly TimeSpan WaitLimit = TimeSpan.FromMinutes(25);

    /// <summary>Rotates the CA, and asserts that it is replaced everywhere and that the old one is refused.</summary>
    /// <param name="stages">Takes the verdict on failed requests, so that one of them does not end the lifecycle.</param>
    public static async Task RotateClusterAuthorityUnderLoadAsync(this LongLivedCluster cluster, Stages stages)
    {
        var (first, worker) = (cluster.First, cluster.Workers[0]);
        IReadOnlyList<Node> all = [.. cluster.ControlPlane, worker];
        await StartPodAsync(first, worker);
        var old = Assert.Single(await first.FingerprintsAsync(Bundle));
        await first.BashAsync($"cp /etc/kubernetes/admin.conf {OldCredentials}");
        await using var load = await ClusterLoad.StartAsync(cluster.ControlPlane, loadBalancer: null, ApiOnly, Cancellation);

        (await first.CpctlAsync("certs", "rotate", "cluster", "--no-wait")).EnsureSuccess();
        await FollowAsync(first);

        var report = await load.StopAsync(TimeSpan.Zero, Cancellation);
        var authority = Assert.Single(await first.FingerprintsAsync(Bundle));
        Assert.NotEqual(old, authority);
        await SignedByOneAsync(
            all,
            Bundle,
            $"{PkiFolder}/agent.crt",
            "/var/lib/kubelet/pki/kubelet.crt",
            "/var/lib/kubelet/pki/kubelet-client.crt"
        );
        await SignedByOneAsync(
            cluster.ControlPlane,
            Bundle,
            $"{PkiFolder}/apiserver.crt",
            $"{PkiFolder}/apiserver-kubelet-client.crt",
            $"{PkiFolder}/controller-manager.crt"
        );
        foreach (var node in all)
            await node.BashAsync($"openssl s_client -connect {node.Address}:10250 -CAfile {Bundle} -verify_return_error < /dev/null");
        await IsRefusedAsync(first);
        await PodsTrustAsync(first, worker, authority);
        await first.KubectlAsync($"logs pod/{Pod}");
        await first.KubectlAsync($"wait --for=condition=Ready node/{worker.Name} --timeout=60s");
        var listed = await first.CertificatesAsync();
        Assert.Contains(listed, item => (string?)item["node"] == worker.Name && (string?)item["name"] == "kubelet-client");
        await first.KubectlAsync($"delete pod/{Pod} --wait=false");
        await stages.CheckAsync("the clients of the cluster CA's rotation", () =>
            EtcdInstants.AreAllThatFailed(report, restarts: 0, cutsPerWay: 2 * cluster.ControlPlane.Length)
        );
    }

    private static async Task StartPodAsync(Node first, Node worker)
    {
        await first.ApplyAsync(
            $$"""
            apiVersion: v1
            kind: Pod
            metadata: {name: {{Pod}}, namespace: default}
            spec: {nodeName: {{worker.Name}}, containers: [{name: pause, image: "{{SharedCluster.PauseImage}}"}]}
            """
        );
        await first.KubectlAsync($"wait --for=condition=Ready pod/{Pod} --timeout=120s");
    }

    /// <summary>Waits until the CA rotation is complete, and logs each of its steps.</summary>
    private static Task FollowAsync(Node first)
    {
        var seen = "";
        return Eventually.HoldsAsync("the rotation's end", WaitLimit, async () =>
        {
            var rotation = (await first.ControlPlaneAsync())["status"]?["rotation"];
            var now = $"{rotation?["step"]}: {rotation?["waiting"]}";
            if (now != seen)
                Log.Progress.Say($"cluster: {seen = now}");
            return (string?)rotation?["name"] == "cluster" && rotation?["completedAt"] is not null ? null : now;
        });
    }

    /// <summary>Asserts that a kubeconfig copied before the rotation is rejected, even when it skips verifying the server.</summary>
    private static async Task IsRefusedAsync(Node node)
    {
        const string Ask = "kubectl get --raw /api/v1/namespaces --request-timeout=10s";
        Assert.Contains("x509", await node.BashAsync($"{Ask} --kubeconfig {OldCredentials} 2>&1 || true"), StringComparison.Ordinal);
        Assert.Contains(
            "Unauthorized",
            await node.BashAsync($"{Ask} --kubeconfig {OldCredentials} --insecure-skip-tls-verify 2>&1 || true"),
            StringComparison.Ordinal
        );
        Assert.Contains("NamespaceList", await node.BashAsync($"{Ask} --kubeconfig /etc/kubernetes/admin.conf"), StringComparison.Ordinal);
    }

    /// <summary>
    /// Asserts that pods trust only the given CA: in the ConfigMap kube-root-ca.crt, and in a running pod's mounted copy.
    /// </summary>
    private static async Task PodsTrustAsync(Node first, Node worker, string authority)
    {
        var map = await first.GetAsync("configmaps", "kube-root-ca.crt", "default");
        Assert.Equal([authority], Fingerprints((string)map["data"]!["ca.crt"]!));
        var uid = (string?)(await first.GetAsync("pods", Pod, "default"))["metadata"]!["uid"];
        await Eventually.HoldsAsync("the pod's own copy", TimeSpan.FromMinutes(3), async () =>
        {
            var seen = await worker.FingerprintsAsync($"$(find /var/lib/kubelet/pods/{uid}/volumes -name ca.crt | head -1)");
            return seen is [var only] && only == authority ? null : string.Join(", ", seen);
        });
    }
}
