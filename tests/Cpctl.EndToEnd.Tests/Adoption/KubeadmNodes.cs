using System.Text.Json.Nodes;
using Cpctl.DevCluster;
using Cpctl.DevCluster.Installation;
using Cpctl.DevCluster.Load;
using Cpctl.DevCluster.Nodes;
using Cpctl.DevCluster.Releases;
using Cpctl.EndToEnd.Tests.Rollouts;

namespace Cpctl.EndToEnd.Tests.Adoption;

/// <summary>Installs clusters with kubeadm, and reads what an adoption must leave as it is.</summary>
internal static class KubeadmNodes
{
    /// <summary>Every file that kubeadm or its kubelet has written, with its mode, owner and content, and the units.</summary>
    private const string Files = """
        cd /; find etc/{kubernetes,systemd/system,ssl/etcd,etcd.env} var/lib/kubelet/{pki,*.yaml,*.env,*.conf.d} ! -type d | sort |
          while read -r file; do echo "$file $(stat -c '%a %U %F' "$file") $(sha256sum < "$file")"; done
        ls /var/lib/etcd; nft list tables | grep cpctl; true
        """;

    /// <summary>Every object that people have made, with its uid, and with the version of those that nothing else changes.</summary>
    private const string Objects = """
        export KUBECONFIG=/etc/kubernetes/admin.conf
        kubectl get -A -o json $(kubectl api-resources --verbs list -o name | grep -Ev '^(events|leases|componentstatuses|certificatesigningrequests)' | paste -sd,) 2> /dev/null |
          jq -r '.items[] | select(.metadata.namespace != "cpctl-load" and .metadata.name != "cpctl-load" and .metadata.annotations["kubernetes.io/config.mirror"] == null)
            | "\(.kind) \(.metadata.namespace // "")/\(.metadata.name) \(.metadata.uid) \(del(.metadata, .status) | tojson | @base64)"' | sort
        """;

    private const string Widgets = """
        apiVersion: apiextensions.k8s.io/v1
        kind: CustomResourceDefinition
        metadata: {name: widgets.example.org}
        spec:
          group: example.org
          scope: Cluster
          names: {kind: Widget, plural: widgets}
          versions: [{name: v1, served: true, storage: true, schema: {openAPIV3Schema: {type: object}}}]
        """;

    /// <summary>Runs `kubeadm init` and the joins, with kube-proxy and CoreDNS, and starts a pod on each node.</summary>
    /// <param name="prepare">A script for every control-plane node, which runs first.</param>
    /// <param name="change">Changes the ClusterConfiguration.</param>
    /// <param name="layout">The installer that has prepared the machines; null for none.</param>
    public static async Task InstallAsync(
        Toolchain toolchain,
        string endpoint,
        Node[] controlPlane,
        Node[] workers,
        string prepare = "true",
        Action<JsonObject>? change = null,
        InstallerLayout? layout = null
    )
    {
        var (first, kubeadm) = (controlPlane[0], new KubeadmInstaller(toolchain, endpoint) { HasAddOns = true, Kubelet = layout?.Kubelet });
        await Task.WhenAll(controlPlane.Select(node => node.BashAsync(prepare)));
        await kubeadm.ConfigureAsync(first, change, Cancellation);
        var join = await kubeadm.InitAsync(first, Cancellation);
        foreach (var node in controlPlane.Skip(1).Concat(workers))
            await kubeadm.JoinAsync(node, join, workers.Contains(node), Cancellation);

        await InstalledNodes.WaitReadyAsync(first, controlPlane.Length + workers.Length, RolloutSteps.WaitLimit, Cancellation);
        if (layout is not null)
            await layout.FinishAsync(controlPlane, workers, Cancellation);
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

    /// <summary>Installs such a cluster in the layout of an installer.</summary>
    public static Task InstallAsync(
        Toolchain toolchain,
        InstallerLayout layout,
        Node[] controlPlane,
        Node[] workers,
        string prepare = "true",
        Action<JsonObject>? change = null
    ) => Log.Progress.StepAsync($"installing {layout.GetType().Name}", async () =>
        {
            var address = controlPlane[0].Address;
            if (layout.EndpointName is { } name)
                await Task.WhenAll(controlPlane.Concat(workers).Select(node => node.BashAsync($"echo {address} {name} >> /etc/hosts")));
            await layout.PrepareAsync(toolchain, controlPlane, workers, Cancellation);
            await InstallAsync(toolchain, $"{layout.EndpointName ?? address}:6443", controlPlane, workers, prepare, Change, layout);

            void Change(JsonObject configuration)
            {
                layout.Change(configuration, controlPlane);
                change?.Invoke(configuration);
            }
        });

    /// <summary>Creates the custom resource that a load's clients read, and returns the options of a light load.</summary>
    public static async Task<LoadOptions> PrepareLoadAsync(Node first)
    {
        await first.ApplyAsync(Widgets);
        await first.KubectlAsync("wait --for condition=established crd/widgets.example.org");
        await first.ApplyAsync("apiVersion: example.org/v1\nkind: Widget\nmetadata: {name: one}");
        return new()
        {
            EtcdWritesPerSecond = 20,
            EtcdWriters = 2,
            ApiRequestsPerSecond = 3,
            RequestTimeout = TimeSpan.FromSeconds(20),
            CustomResourcePath = "/apis/example.org/v1/widgets/one",
        };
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

    /// <summary>Runs a command of cpctl, and logs and returns its output.</summary>
    public static async Task<string> RunAsync(Node node, params string[] arguments)
    {
        var output = "";
        await Log.Progress.StepAsync($"{node.Name}: cpctl {string.Join(' ', arguments)}", async () =>
        {
            var result = await node.ExecAsync(
                ["cpctl", .. arguments],
                onLine: line => Log.Progress.Say($"  {line}"),
                cancellationToken: Cancellation
            );
            output = result.EnsureSuccess().Output + result.Error;
        });
        return output;
    }

    public static Task IsHealthyAsync(Node node) =>
        Eventually.ExitsWithZeroAsync("a healthy status", RolloutSteps.WaitLimit, () => node.CpctlAsync("status"));

    /// <summary>Waits until every node runs kubeadm's pods, and no other of the control plane.</summary>
    public static Task IsKubeadmsAsync(IReadOnlyList<Node> controlPlane, bool hasEtcdPod = true) =>
        Eventually.HoldsAsync("kubeadm's pods", RolloutSteps.WaitLimit, async () =>
        {
            string[] components = ["etcd", "kube-apiserver", "kube-controller-manager", "kube-scheduler"];
            var wanted =
                from component in components.Skip(hasEtcdPod ? 0 : 1)
                from node in controlPlane
                select $"{component}-{node.Name} true";
            var pods = await controlPlane[0]
                .KubectlAsync(
                    """get pods -A -l tier=control-plane -o jsonpath='{range .items[*]}{.metadata.name} {.status.containerStatuses[0].ready}{"\n"}{end}'"""
                );
            return wanted.ToHashSet(StringComparer.Ordinal).SetEquals(pods.Split('\n', StringSplitOptions.RemoveEmptyEntries))
                ? null
                : pods;
        });
}
