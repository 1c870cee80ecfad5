using System.Text.Json.Nodes;
using Cpctl.DevCluster;
using Cpctl.DevCluster.Installation;
using Cpctl.DevCluster.Nodes;
using Cpctl.DevCluster.Releases;
using Cpctl.EndToEnd.Tests.Rollouts;

namespace Cpctl.EndToEnd.Tests.Adoption;

/// <summary>Installs clusters with kubeadm, and reads what an adoption must leave as it is.</summary>
internal static class KubeadmNodes
{
    /// <summary>Every file that kubeadm or its kubelet has written, with its mode and content, and the kubelet's units.</summary>
    private const string Files = """
        cd /; find etc/kubernetes etc/systemd/system var/lib/kubelet/pki var/lib/kubelet/*.yaml var/lib/kubelet/*.env ! -type d | sort |
          while read -r file; do echo "$file $(stat -c '%a %F' "$file") $(sha256sum < "$file")"; done
        ls /var/lib/etcd; nft list tables | grep cpctl; true
        """;

    /// <summary>Every object that people have made, with its uid, and with the version of those that nothing else changes.</summary>
    private const string Objects = """
        export KUBECONFIG=/etc/kubernetes/admin.conf
        kubectl get -A -o json $(kubectl api-resources --verbs list -o name | grep -Ev '^(events|leases|componentstatuses|certificatesigningrequests)' | paste -sd,) 2> /dev/null |
          jq -r '.items[] | select(.metadata.namespace != "cpctl-load" and .metadata.name != "cpctl-load" and .metadata.annotations["kubernetes.io/config.mirror"] == null)
            | "\(.kind) \(.metadata.namespace // "")/\(.metadata.name) \(.metadata.uid) \(del(.metadata, .status) | tojson | @base64)"' | sort
        """;

    private static CancellationToken Cancellation => TestContext.Current.CancellationToken;

    /// <summary>Runs `kubeadm init` and the joins, with kube-proxy and CoreDNS, and starts a pod on each node.</summary>
    /// <param name="prepare">A script for every control-plane node, which runs first.</param>
    /// <param name="change">Changes the ClusterConfiguration.</param>
    public static async Task InstallAsync(
        Toolchain toolchain,
        string endpoint,
        Node[] controlPlane,
        Node[] workers,
        string prepare = "true",
        Action<JsonObject>? change = null
    )
    {
        var (first, kubeadm) = (controlPlane[0], new KubeadmInstaller(toolchain, endpoint) { HasAddOns = true });
        await Task.WhenAll(controlPlane.Select(node => node.BashAsync(prepare)));
        await kubeadm.ConfigureAsync(first, change, Cancellation);
        var join = await kubeadm.InitAsync(first, Cancellation);
        foreach (var node in controlPlane.Skip(1).Concat(workers))
            await kubeadm.JoinAsync(node, join, workers.Contains(node), Cancellation);

        await InstalledNodes.WaitReadyAsync(first, controlPlane.Length + workers.Length, RolloutSteps.WaitLimit, Cancellation);
        await first.ApplyAsync(
            $$"""
            apiVersion: apps/v1
            kind: DaemonSet
            metadata: {name: shop, namespace: default}
            spec:
              selector: {matchLabels: {app: shop} }
              template:
                metadata: {labels: {app: shop} }
                spec: {tolerations: [{operator: Exists}], containers: [{name: pause, image: "{{SharedCluster.PauseImage}}"}]}
            """
        );
        await first.KubectlAsync("create secret generic password --from-literal=value=hunter2");
        foreach (var workload in new[] { "daemonset/shop", "-n kube-system daemonset/kube-proxy", "-n kube-system deployment/coredns" })
            await first.KubectlAsync($"rollout status {workload} --request-timeout=0 --timeout=5m");
    }

    /// <summary>As kubeadm's guide has it. Its preflight would pull images with crictl, and wants a CoreDNS that it knows.</summary>
    /// <param name="first">The node that begins the upgrade; null if one has.</param>
    public static async Task UpgradeAsync(FreshNodes nodes, KubernetesRelease next, Node? first, Node[] others)
    {
        await nodes.ImportAsync([.. await Toolchain.KubernetesImagesAsync(next, Log.Progress, Cancellation)]);
        foreach (var node in others.Prepend(first).OfType<Node>())
        {
            await node.CopyInAsync(next.Binary("kubeadm"), "/usr/bin/kubeadm", Cancellation);
            var command = node == first ? $"apply {next.Version} --yes" : "node";
            await node.BashAsync($"kubeadm upgrade {command} --ignore-preflight-errors=all --skip-phases=addon/coredns");
            var own =
                $"test ! -e /etc/kubernetes/admin.conf || kubectl --kubeconfig /etc/kubernetes/admin.conf -s https://{node.Address}:6443";
            await node.BashAsync($"{own} get --raw /version | grep -q {next.Version}");
        }
    }

    public static async Task<string[]> FilesAsync(IEnumerable<Node> nodes) =>
        await Task.WhenAll(nodes.Select(node => node.BashAsync(Files)));

    public static async Task<string[]> ObjectsAsync(Node node) =>
        (await node.BashAsync(Objects)).Split('\n', StringSplitOptions.RemoveEmptyEntries);

    /// <summary>The container of each pod that is no part of the control plane.</summary>
    public static Task<string> ContainersAsync(Node node, string selector = "!tier,!cpctl.dev/task") =>
        node.KubectlAsync(
            $$"""get pods -A -l '{{selector}}' -o jsonpath='{range .items[*]}{.metadata.name} {.status.containerStatuses[*].containerID}{"\n"}{end}'"""
        );

    public static async Task<string> MembersAsync(Node node) => await node.EtcdctlAsync("member list");

    /// <summary>Runs a command of cpctl, and logs its output.</summary>
    public static async Task RunAsync(Node node, params string[] arguments) =>
        await Log.Progress.StepAsync($"{node.Name}: cpctl {string.Join(' ', arguments)}", async () =>
            (
                await node.ExecAsync(
                    ["cpctl", .. arguments],
                    onLine: line => Log.Progress.Say($"  {line}"),
                    cancellationToken: Cancellation
                )
            ).EnsureSuccess()
        );

    public static Task IsHealthyAsync(Node node) =>
        Eventually.HoldsAsync("a healthy status", RolloutSteps.WaitLimit, async () =>
            await node.CpctlAsync("status") is { ExitCode: not 0 } status ? status.Output + status.Error : null
        );

    /// <summary>Waits until every node runs kubeadm's four pods, and no other of the control plane.</summary>
    public static Task IsKubeadmsAsync(IReadOnlyList<Node> controlPlane) =>
        Eventually.HoldsAsync("kubeadm's pods", RolloutSteps.WaitLimit, async () =>
        {
            string[] components = ["etcd", "kube-apiserver", "kube-controller-manager", "kube-scheduler"];
            var wanted = from component in components from node in controlPlane select $"{component}-{node.Name} true";
            var pods = await controlPlane[0]
                .KubectlAsync(
                    """get pods -A -l tier=control-plane -o jsonpath='{range .items[*]}{.metadata.name} {.status.containerStatuses[0].ready}{"\n"}{end}'"""
                );
            return wanted.ToHashSet(StringComparer.Ordinal).SetEquals(pods.Split('\n', StringSplitOptions.RemoveEmptyEntries))
                ? null
                : pods;
        });
}
