using Cpctl.Api.Contract.Resources;
using Cpctl.KubeClient;
using Cpctl.KubeClient.Runtime;
using Cpctl.NodeLocal;

namespace Cpctl.Pki.Joining;

/// <summary>
/// An index of node addresses, so that a join need not list all nodes. It may return deleted nodes, so the caller checks them against the
/// API. It never misses a new node: it lists all nodes once after this operator becomes the leader, and afterwards both the informers and
/// each admitted join update it. Thread-safe.
/// </summary>
internal sealed class NodeAddressIndex(IKubernetesClient client)
{
    private readonly Dictionary<string, HashSet<(string Name, string? Uid)>> _owners = new(StringComparer.Ordinal);
    private readonly Lock _gate = new();
    private volatile bool _isListed;

    public static IEnumerable<string> AddressesOf(KubeNode node) =>
        node.Status?.Addresses.Where(address => address.Type is "InternalIP" or "ExternalIP").Select(address => address.Address) ?? [];

    public static string Normal(string address) => IpAddressRules.Normal(address) ?? address;

    /// <summary>Makes the next lookup list all nodes: the informers may lack nodes that another operator replica admitted.</summary>
    public void Invalidate() => _isListed = false;

    public void Follow(InformerChange<ControlPlaneNode> change) => Follow(change, node => [node.Spec.Ip]);

    public void Follow(InformerChange<KubeNode> change) => Follow(change, AddressesOf);

    public void Add(IKubeObject node, string address)
    {
        lock (_gate)
        {
            _owners.TryAdd(Normal(address), []);
            _owners[Normal(address)].Add(Owner(node));
        }
    }

    /// <returns>The names of the nodes that may have the address, in order.</returns>
    public async Task<IReadOnlyList<string>> OwnersAsync(string? address, CancellationToken cancellationToken)
    {
        if (!_isListed)
        {
            foreach (var node in await client.ListAllAsync(ResourceTypes.Nodes, null, null, cancellationToken))
                AddAll(node, AddressesOf(node));
            foreach (var node in await client.ListAllAsync(ResourceTypes.ControlPlaneNodes, null, null, cancellationToken))
                Add(node, node.Spec.Ip);
            _isListed = true;
        }

        lock (_gate)
            return [.. (_owners.GetValueOrDefault(Normal(address ?? "")) ?? []).Select(owner => owner.Name).Order(StringComparer.Ordinal)];
    }

    private static (string Name, string? Uid) Owner(IKubeObject node) => (node.Metadata.Name ?? "", node.Metadata.Uid);

    private void AddAll(IKubeObject node, IEnumerable<string> addresses)
    {
        foreach (var address in addresses)
            Add(node, address);
    }

    private void Follow<T>(InformerChange<T> change, Func<T, IEnumerable<string>> addressesOf)
        where T : class, IKubeObject
    {
        lock (_gate)
        {
            foreach (var address in change.Previous is null ? [] : addressesOf(change.Previous).Select(Normal))
            {
                if (_owners.TryGetValue(address, out var owners) && owners.Remove(Owner(change.Previous!)) && owners.Count == 0)
                    _owners.Remove(address);
            }

            if (change.Type != WatchEventType.Deleted)
                AddAll(change.Object, addressesOf(change.Object));
        }
    }
}
