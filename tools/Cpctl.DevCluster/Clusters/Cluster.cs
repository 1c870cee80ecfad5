using Cpctl.DevCluster.Engine;
using Cpctl.DevCluster.Images;
using Cpctl.DevCluster.Nodes;
using Cpctl.DevCluster.Processes;
using Docker.DotNet.Models;

namespace Cpctl.DevCluster.Clusters;

/// <summary>Machines for control planes: node containers on a network of their own, and a load balancer.</summary>
public sealed class Cluster(ClusterSettings settings, Progress progress) : IDisposable
{
    /// <summary>Serializes changes to the set of nodes, because addresses and the load balancer depend on the whole set.</summary>
    private readonly SemaphoreSlim _membership = new(1, 1);

    public ClusterSettings Settings { get; } = settings;

    public LoadBalancer LoadBalancer { get; } = new(settings);

    public ImageRegistry Registry { get; } = new(settings);

    /// <summary>The nodes that exist, running or not, by name.</summary>
    public async Task<IReadOnlyList<Node>> NodesAsync(CancellationToken cancellationToken = default)
    {
        var containers = await ContainerEngine.ListAsync(ClusterLabels.Cluster, Settings.Name, cancellationToken);
        return
        [
            .. containers
                .Where(container => container.Labels!.ContainsKey(ClusterLabels.Node))
                .Select(container =>
                    NodeOf(
                        container.Labels![ClusterLabels.Node],
                        container.NetworkSettings!.Networks[Settings.Network].IPAMConfig!.IPv4Address
                    )
                )
                .OrderBy(node => node.Name.Length)
                .ThenBy(node => node.Name, StringComparer.Ordinal),
        ];
    }

    public async Task<Node> NodeAsync(string name, CancellationToken cancellationToken = default)
    {
        var nodes = await NodesAsync(cancellationToken);
        return nodes.FirstOrDefault(node => node.Name == name)
            ?? throw new InvalidOperationException(
                $"There is no node {name}. Nodes: {(nodes.Count == 0 ? "none" : string.Join(", ", nodes.Select(node => node.Name)))}."
            );
    }

    /// <summary>
    /// Starts a new bare node. Its containerd has every image, or none if the cluster has a registry. Its kubelet starts once it is
    /// configured.
    /// </summary>
    /// <param name="savedIn">A folder with saved disks (<see cref="NodeDisks.SaveAsync"/>) to start from instead of empty ones.</param>
    public async Task<Node> AddNodeAsync(
        string name,
        Toolchain toolchain,
        string? savedIn = null,
        CancellationToken cancellationToken = default
    )
    {
        var hasRegistry = await Registry.ExistsAsync(cancellationToken);
        var seed = hasRegistry ? null : await ContentSeed.PrepareAsync(toolchain, progress, cancellationToken);
        var node = await CreateAsync(name, toolchain, seed, savedIn, cancellationToken);
        await node.WaitForContainerdAsync(cancellationToken);
        if (hasRegistry)
            await ImageRegistry.IntroduceAsync(node, cancellationToken);
        else
            await NodeProvisioning.NameSandboxImageAsync(node, cancellationToken);
        if (toolchain is { CpctlPackage: { } package, CpctlImage: { } image })
            await NodeProvisioning.InstallAsync(node, package, hasRegistry ? null : image, cancellationToken);
        return node;
    }

    /// <summary>Removes a node with its disks.</summary>
    public async Task RemoveNodeAsync(string name, CancellationToken cancellationToken = default)
    {
        var node = await NodeAsync(name, cancellationToken);
        await ContainerEngine.RemoveAsync(node.Container, cancellationToken);
        await node.Disks.RemoveAsync(cancellationToken);
        await FollowAsync(cancellationToken);
    }

    /// <summary>Creates the cluster's network if it is missing, and blocks its outbound traffic.</summary>
    public async Task EnsureNetworkAsync(CancellationToken cancellationToken = default)
    {
        var network = await FindNetworkAsync(cancellationToken) ?? await CreateNetworkAsync(cancellationToken);
        await new NetworkFence(network.ID, Settings.Subnet).CloseAsync(cancellationToken);
    }

    public async Task AddLoadBalancerAsync(Toolchain toolchain, CancellationToken cancellationToken = default)
    {
        await EnsureNetworkAsync(cancellationToken);
        if (!await LoadBalancer.ExistsAsync(cancellationToken))
            await LoadBalancer.CreateAsync(toolchain.LoadBalancerImage, await NodesAsync(cancellationToken), cancellationToken);
    }

    /// <summary>Makes a registry with every image. Nodes that are added afterwards pull theirs from it.</summary>
    public async Task AddRegistryAsync(Toolchain toolchain, CancellationToken cancellationToken = default)
    {
        await EnsureNetworkAsync(cancellationToken);
        if (await Registry.ExistsAsync(cancellationToken))
            return;
        var image = await new EngineImages(progress, cancellationToken).RegistryAsync();
        await progress.StepAsync("filling a registry", () =>
            Registry.CreateAsync(image, [.. toolchain.Images, toolchain.CpctlImage!], cancellationToken)
        );
    }

    /// <summary>Removes everything that belongs to the cluster; caches stay.</summary>
    public async Task RemoveAsync(CancellationToken cancellationToken = default)
    {
        foreach (var container in await ContainerEngine.ListAsync(ClusterLabels.Cluster, Settings.Name, cancellationToken))
            await ContainerEngine.RemoveAsync(container.ID, cancellationToken);
        if (await FindNetworkAsync(cancellationToken) is { } network)
        {
            await ContainerEngine.Client.Networks.DeleteNetworkAsync(network.ID, cancellationToken);
            await new NetworkFence(network.ID, Settings.Subnet).RemoveAsync(cancellationToken);
        }
        await new Command("rm", "-rf", "--one-file-system", Settings.DisksFolder).RunAsync(cancellationToken);
    }

    /// <summary>Puts another build of the product onto every running node; the new image is used when a revision names it.</summary>
    public async Task LoadAsync(Toolchain toolchain, CancellationToken cancellationToken = default)
    {
        foreach (var node in await NodesAsync(cancellationToken))
        {
            if (await node.IsRunningAsync(cancellationToken))
                await NodeProvisioning.InstallAsync(node, toolchain.CpctlPackage!, toolchain.CpctlImage!, cancellationToken);
        }
    }

    /// <summary>Puts further images onto every running node, those of another release for example.</summary>
    public async Task ImportAsync(IEnumerable<ImageArchive> images, CancellationToken cancellationToken = default)
    {
        var archives = images.ToArray();
        foreach (var node in await NodesAsync(cancellationToken))
        {
            foreach (var image in archives)
                await NodeProvisioning.ImportAsync(node, image, cancellationToken);
        }
    }

    public void Dispose() => _membership.Dispose();

    private Node NodeOf(string name, string address) => new(name, Settings.Prefix + name, address, Settings.DisksOf(name));

    private async Task<Node> CreateAsync(
        string name,
        Toolchain toolchain,
        ContentSeed? seed,
        string? savedIn,
        CancellationToken cancellationToken
    )
    {
        await _membership.WaitAsync(cancellationToken);
        try
        {
            await EnsureNetworkAsync(cancellationToken);
            var nodes = await NodesAsync(cancellationToken);
            if (nodes.Any(node => node.Name == name))
                throw new InvalidOperationException($"Node {name} exists already.");
            var taken = nodes.Select(node => int.Parse(node.Address[(node.Address.LastIndexOf('.') + 1)..])).ToHashSet();
            var node = NodeOf(name, $"{Settings.SubnetPrefix}.{AddressPlan.LastPartOf(name, taken)}");
            await node.Disks.CreateAsync(seed, savedIn, cancellationToken);
            await NodeContainer.Of(Settings, node, toolchain).Build().StartAsync(cancellationToken);
            await FollowAsync(cancellationToken);
            return node;
        }
        finally
        {
            _membership.Release();
        }
    }

    private async Task<NetworkResponse> CreateNetworkAsync(CancellationToken cancellationToken)
    {
        await ContainerEngine
            .NewNetwork(Settings.Network)
            .WithLabel(ClusterLabels.Cluster, Settings.Name)
            .WithCreateParameterModifier(parameters =>
                parameters.IPAM = new IPAM { Config = [new IPAMConfig { Subnet = Settings.Subnet }] }
            )
            .Build()
            .CreateAsync(cancellationToken);
        return await ContainerEngine.Client.Networks.InspectNetworkAsync(Settings.Network, cancellationToken);
    }

    private Task<NetworkResponse?> FindNetworkAsync(CancellationToken cancellationToken) =>
        ContainerEngine.OrNullAsync(() => ContainerEngine.Client.Networks.InspectNetworkAsync(Settings.Network, cancellationToken));

    private async Task FollowAsync(CancellationToken cancellationToken)
    {
        if (await LoadBalancer.ExistsAsync(cancellationToken))
            await LoadBalancer.FollowAsync(await NodesAsync(cancellationToken), cancellationToken);
    }
}
