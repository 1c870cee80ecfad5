using Cpctl.Api.Contract.Resources;
using Cpctl.KubeClient;
using Cpctl.NodeLocal;
using Cpctl.Pki.Leaves;
using Cpctl.Pki.Signers;

namespace Cpctl.Pki.Joining;

/// <summary>
/// Reads the inputs of the join policies directly from the API server, because a cache may miss a node that has just joined. It
/// reads only the nodes that have the requested name or address, so that a join costs the same in a cluster of any size.
/// </summary>
internal sealed class JoinPolicyInputsReader(IKubernetesClient client, NodeAddressIndex addresses, TimeProvider time)
{
    internal async Task<JoinPolicyInputs> ReadAsync(
        CertificateSigningRequest request,
        PkiSettings settings,
        ControlPlaneSpec spec,
        CancellationToken cancellationToken
    )
    {
        var facts = new JoinPolicyInputs { Request = request, Now = time.GetUtcNow() };
        var (terms, _) = JoinRequestParser.Read(request.Spec.Request);
        var name = terms?.Node ?? (KubeletCsrApprovalPolicy.NodeOf(request) is { } agent && NodeName.IsDnsName(agent) ? agent : null);
        var own = await ReadAllAsync(ResourceTypes.ControlPlaneNodes, [name], cancellationToken);

        // Look up which nodes have the address. For a kubelet certificate request, use the address with which the worker joined.
        var owners = await addresses.OwnersAsync(terms?.Ip ?? own.FirstOrDefault()?.Spec.Ip, cancellationToken);
        var others = await ReadAllAsync(ResourceTypes.ControlPlaneNodes, owners.Where(owner => owner != name), cancellationToken);
        var nodes = await ReadAllAsync(ResourceTypes.Nodes, owners.Prepend(name), cancellationToken);
        List<ControlPlaneNode> controlPlaneNodes = [.. own, .. others];
        facts = facts with
        {
            Addresses = Addresses(nodes, controlPlaneNodes),
            ApiServerNames = ApiServerNames(settings, controlPlaneNodes),
            Spec = spec,
            Evicted = await new EvictedNodes(client).ListAsync(cancellationToken),
            ControlPlaneNode = own.FirstOrDefault(),
        };
        return terms is null
            ? facts
            : facts with
            {
                Token = await TokenAsync(request, cancellationToken),
                KubeNode = nodes.Find(node => node.Metadata.Name == terms.Node),
                SealedTo = await new SignersSecretStore(client).RecipientAsync(terms.Node, cancellationToken),
            };
    }

    /// <summary>Reads those of the named objects that exist.</summary>
    private async Task<List<T>> ReadAllAsync<T>(ResourceType<T> type, IEnumerable<string?> names, CancellationToken cancellationToken)
        where T : class, IKubeObject
    {
        var found = new List<T>();
        foreach (var name in names.OfType<string>().Distinct(StringComparer.Ordinal))
        {
            if (await client.TryGetAsync(type, ns: null, name, cancellationToken) is { } one)
                found.Add(one);
        }

        return found;
    }

    private async Task<Secret?> TokenAsync(CertificateSigningRequest request, CancellationToken cancellationToken) =>
        JoinRequestPolicy.TokenId(request) is { } id
            ? await client.TryGetAsync(
                ResourceTypes.Secrets,
                WellKnownNames.TokenNamespace,
                BootstrapTokenSecret.Name(id),
                cancellationToken
            )
            : null;

    private static Dictionary<string, string> Addresses(IEnumerable<KubeNode> nodes, IEnumerable<ControlPlaneNode> controlPlaneNodes)
    {
        var owners = new Dictionary<string, string>(StringComparer.Ordinal);
        foreach (var node in nodes)
        {
            foreach (var address in NodeAddressIndex.AddressesOf(node))
                owners[NodeAddressIndex.Normal(address)] = node.Metadata.Name ?? "";
        }

        // Add the ControlPlaneNodes' addresses last, so that they win: the operator sets them, whereas a kubelet can edit its Node.
        foreach (var node in controlPlaneNodes)
            owners[NodeAddressIndex.Normal(node.Spec.Ip)] = node.Metadata.Name ?? "";

        return owners;
    }

    private static HashSet<string> ApiServerNames(PkiSettings settings, IEnumerable<ControlPlaneNode> nodes)
    {
        // Use a dummy node to get the certificate names that all API servers share, then add each control-plane node's name and IP.
        var anyNode = new NodeIdentity("localhost", "127.0.0.1", NodeRole.ControlPlane, Guid.Empty, settings.Endpoint);
        return
        [
            .. SubjectAltNameNormalizer.Normal(LeafCatalog.ApiServerNames(settings, anyNode)),
            .. SubjectAltNameNormalizer.Normal(
                nodes
                    .Where(node => node.Spec.Role == NodeRoles.ControlPlane)
                    .SelectMany(node => new[] { node.Metadata.Name ?? "", node.Spec.Ip })
            ),
        ];
    }
}

/// <summary>
/// The certificate request and the cluster state from which <see cref="JoinRequestPolicy"/> decides whether to admit a node.
/// </summary>
internal sealed record JoinPolicyInputs
{
    /// <summary>The request as stored. The API server sets its username and groups, so they can be trusted.</summary>
    public required CertificateSigningRequest Request { get; init; }

    public required DateTimeOffset Now { get; init; }

    /// <summary>The Secret of the token the requester authenticated with; null when it is gone or no token was used.</summary>
    public Secret? Token { get; init; }

    /// <summary>The ControlPlaneNode of the node that the certificate request is for; null if it does not exist.</summary>
    public ControlPlaneNode? ControlPlaneNode { get; init; }

    /// <summary>The Kubernetes Node with the name that the certificate request asks for; null if it does not exist.</summary>
    public KubeNode? KubeNode { get; init; }

    /// <summary>The nodes that were shut out of the cluster as compromised.</summary>
    public IReadOnlyList<EvictedNode> Evicted { get; init; } = [];

    /// <summary>The cluster's spec, used to reject node addresses within the service and pod subnets.</summary>
    public ControlPlaneSpec? Spec { get; init; }

    /// <summary>
    /// The fingerprint of the public key to which the cluster's CAs and keys are already encrypted for the requested node name; null if
    /// there is no encrypted copy for that name.
    /// </summary>
    public string? SealedTo { get; init; }

    /// <summary>Maps normalized IP addresses to the nodes that use them. Includes the requested address if a node already has it.</summary>
    public IReadOnlyDictionary<string, string> Addresses { get; init; } = new Dictionary<string, string>(StringComparer.Ordinal);

    /// <summary>Names and addresses of the API server, which a worker's certificate must never contain.</summary>
    public IReadOnlySet<string> ApiServerNames { get; init; } = new HashSet<string>(StringComparer.Ordinal);
}
