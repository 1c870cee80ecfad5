using System.Text.Json.Nodes;
using Cpctl.DevCluster;
using Cpctl.DevCluster.Clusters;
using Cpctl.DevCluster.Installation;
using Cpctl.DevCluster.Nodes;

namespace Cpctl.Dev;

/// <summary>`tools/dev up`: starts the development cluster, reusing existing nodes and adding missing ones.</summary>
internal sealed class Up(Toolchain toolchain, int nodes, int workers, bool withRegistry, bool withVirtualAddress, Progress progress)
{
    private static readonly TimeSpan NodesReady = TimeSpan.FromMinutes(3);

    /// <summary>The operating systems of new nodes, assigned in turn: the first to cp1 and w1, the second to cp2 and w2.</summary>
    public required IReadOnlyList<NodeSystem> Systems { get; init; }

    /// <summary>Whether kubeadm installs the cluster. The nodes have cpctl's package all the same.</summary>
    public bool UsesKubeadm { get; init; }

    public async Task<int> RunAsync(CancellationToken cancellationToken)
    {
        using var cluster = new Cluster(ClusterSettings.Development, progress);
        progress.Say($"{toolchain.Versions}, {toolchain.CpctlImage!.Name}");
        await cluster.EnsureNetworkAsync(cancellationToken);
        if (withRegistry)
        {
            var kubelet = await Toolchain.KubeletImageAsync(toolchain.Kubernetes, progress, cancellationToken);
            await cluster.AddRegistryAsync(toolchain with { Images = [.. toolchain.Images, kubelet] }, cancellationToken);
        }
        if (nodes + workers > 1 && !withVirtualAddress)
            await cluster.AddLoadBalancerAsync(toolchain, cancellationToken);
        var controlPlane = await MachinesAsync(cluster, "cp", nodes, cancellationToken);
        var workerNodes = await MachinesAsync(cluster, "w", workers, cancellationToken);

        var installer = new Installer(cluster, toolchain, progress)
        {
            VirtualAddress = withVirtualAddress ? cluster.Settings.VirtualAddress : null,
            UsesConfigInit = true,
        };
        var first = controlPlane[0];
        await (
            UsesKubeadm
                ? InstallWithKubeadmAsync(
                    await installer.EndpointAsync(first, cancellationToken),
                    controlPlane,
                    workerNodes,
                    cancellationToken
                )
                : InstallAsync(installer, controlPlane, workerNodes, cancellationToken)
        );
        await progress.StepAsync("waiting for all nodes to be Ready", () =>
            InstalledNodes.WaitReadyAsync(first, nodes + workers, NodesReady, cancellationToken)
        );
        await Kubeconfig.FetchAsync(first, cancellationToken);
        Say(await installer.EndpointAsync(first, cancellationToken), HostTools.LinkKubectl(toolchain.Kubernetes));
        return 0;
    }

    private async Task InstallAsync(
        Installer installer,
        IReadOnlyList<Node> controlPlane,
        IReadOnlyList<Node> workerNodes,
        CancellationToken cancellationToken
    )
    {
        var first = controlPlane[0];
        await installer.BootstrapAsync(first, withRegistry ? TakeKubeletsFromImage : null, cancellationToken);
        await Task.WhenAll(
            installer.JoinAsync(first, await MissingAsync(controlPlane.Skip(1), cancellationToken), cancellationToken: cancellationToken),
            installer.JoinAsync(first, await MissingAsync(workerNodes, cancellationToken), worker: true, cancellationToken)
        );
    }

    private async Task InstallWithKubeadmAsync(
        string endpoint,
        IReadOnlyList<Node> controlPlane,
        IReadOnlyList<Node> workerNodes,
        CancellationToken cancellationToken
    )
    {
        var (first, kubeadm) = (controlPlane[0], new KubeadmInstaller(toolchain, endpoint) { HasAddOns = true });
        if (await first.SucceedsAsync(["test", "-e", "/etc/kubernetes/pki/ca.crt"], cancellationToken))
            throw new InvalidOperationException($"{first.Name} has a cluster, and kubeadm can't resume. Run `tools/dev down` first.");

        await kubeadm.ConfigureAsync(first, change: null, cancellationToken);
        var join = await progress.StepAsync($"{first.Name}: kubeadm init", () => kubeadm.InitAsync(first, cancellationToken));
        foreach (var node in controlPlane.Skip(1).Concat(workerNodes))
        {
            await progress.StepAsync($"{node.Name}: kubeadm join", () =>
                kubeadm.JoinAsync(node, join, workerNodes.Contains(node), cancellationToken)
            );
        }
    }

    private static void TakeKubeletsFromImage(JsonObject file) =>
        file["spec"]!["kubelet"]!["source"] = new JsonObject { ["type"] = "Image" };

    private async Task<IReadOnlyList<Node>> MachinesAsync(Cluster cluster, string kind, int count, CancellationToken cancellationToken)
    {
        var names = Enumerable.Range(1, count).Select(number => $"{kind}{number}").ToArray();
        var existing = (await cluster.NodesAsync(cancellationToken))
            .Where(node => names.Contains(node.Name))
            .ToDictionary(node => node.Name);
        if (existing.Count > 0)
            progress.Say($"reusing {string.Join(", ", existing.Keys)}");
        foreach (var node in existing.Values.ToArray())
        {
            await node.StartAsync(cancellationToken);
            await node.WaitForContainerdAsync(cancellationToken);
        }
        var missing = names.Where(name => !existing.ContainsKey(name)).ToArray();
        if (missing.Length == 0)
            return [.. names.Select(name => existing[name])];
        var added = await progress.StepAsync($"starting {string.Join(", ", missing)}", async () =>
        {
            // Start the first node alone, because it may have to prepare the seed disk that all nodes start from.
            var first = await AddAsync(missing[0]);
            var rest = await Task.WhenAll(missing.Skip(1).Select(AddAsync));
            return rest.Prepend(first);
        });
        foreach (var node in added)
            existing.Add(node.Name, node);
        return [.. names.Select(name => existing[name])];

        async Task<Node> AddAsync(string name)
        {
            var machine = await toolchain.OnAsync(Systems[Array.IndexOf(names, name) % Systems.Count], progress, cancellationToken);
            return await cluster.AddNodeAsync(name, machine, cancellationToken: cancellationToken);
        }
    }

    private static async Task<IReadOnlyList<Node>> MissingAsync(IEnumerable<Node> nodes, CancellationToken cancellationToken)
    {
        var missing = new List<Node>();
        foreach (var node in nodes)
        {
            if (!await InstalledNodes.IsInstalledAsync(node, cancellationToken))
                missing.Add(node);
        }
        return missing;
    }

    private void Say(string endpoint, string kubectl)
    {
        progress.Say($"the cluster is up: https://{endpoint}");
        Console.WriteLine(
            $"""

              export KUBECONFIG={Kubeconfig.FilePath}
              {kubectl} get nodes
              tools/dev exec cp1 -- cpctl {(UsesKubeadm ? "doctor" : "status")}

              tools/dev logs cp1 kube-apiserver    a component's log        tools/dev load    put a new build in
              tools/dev node add cp4               another bare machine     tools/dev down    remove it all
            """
        );
    }
}
