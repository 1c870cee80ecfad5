using Cpctl.Api.Contract.Resources;
using Cpctl.Pki;
using Cpctl.StaticPods.Revisions;

namespace Cpctl.StaticPods.Rendering;

/// <summary>
/// What agents can carry out that those of an earlier release cannot, by names that are never given another meaning. Agents say in their
/// status what they can, and revisions hold only what every control-plane agent can: while cpctl itself is upgraded, an operator of the new
/// release renders for agents of the old one.
/// </summary>
/// <remarks>
/// Names and not one level: a fix that is taken back to an earlier release brings its own name along, and none of those between. Once no
/// supported release is without one, the name and what is rendered without it go.
/// </remarks>
internal static class AgentCapabilities
{
    /// <summary>
    /// Keeps a directory with keys and certificates for each component (<see cref="ComponentUsers"/> says whose), which then sees nothing
    /// else.
    /// </summary>
    public const string ComponentCredentials = "component-credentials";

    /// <summary>
    /// Has the node's local endpoint, and the kubeconfig by which a kubelet uses it. Not told by an agent whose port another program has.
    /// </summary>
    public const string LocalEndpoint = "local-endpoint";

    /// <summary>Takes the kubelet's files that a revision has for its node alone (<see cref="NodeKubeletFiles"/>).</summary>
    public const string NodeKubelets = "node-kubelets";

    /// <summary>Writes the loader of etcd's launcher under a name without an architecture (<see cref="Components.EtcdLoader"/>).</summary>
    public const string PlainLoaderName = "plain-loader-name";

    /// <summary>What this release can, ordered.</summary>
    public static IReadOnlyList<string> All { get; } =
    [
        ComponentCredentials,
        CapabilitiesStatus.EncryptedResources,
        CapabilitiesStatus.KmsPlugins,
        LocalEndpoint,
        NodeKubelets,
        PlainLoaderName,
    ];

    /// <summary>What this release can on one node, ordered.</summary>
    public static IReadOnlyList<string> OnNode(bool hasLocalEndpoint) =>
        hasLocalEndpoint ? All : [.. All.Where(name => name != LocalEndpoint)];

    /// <summary>What a revision may ask of agents; ordered.</summary>
    /// <param name="nodes">
    /// All there are. One that is silent counts with what it said last, for it may come back as it was. One that leaves, or has yet to
    /// report, does not count: the agent that a joining node begins with is that of the newest revision.
    /// </param>
    /// <param name="latest">
    /// The newest revision: what it asks goes on while nobody has reported, as after an installation or a restore. Null before the first.
    /// </param>
    internal static IReadOnlyList<string> Of(IEnumerable<ControlPlaneNode> nodes, Revision? latest)
    {
        var reports = nodes.Select(Told).OfType<IReadOnlyList<string>>().ToArray();
        return reports.Length == 0
            ? AskedBy(latest)
            : [.. All.Where(name => reports.All(told => told.Contains(name, StringComparer.Ordinal)))];
    }

    /// <summary>Whether a node, be it a worker, is without its local endpoint. Who counts is as in <see cref="Of"/>.</summary>
    internal static bool LacksLocalEndpoint(ControlPlaneNode node) =>
        ToldByAny(node) is { } told && !told.Contains(LocalEndpoint, StringComparer.Ordinal);

    /// <summary>Whether another revision may be due because of what a node's agent tells now.</summary>
    internal static bool IsChanged(ControlPlaneNode before, ControlPlaneNode now) =>
        (Told(before), Told(now)) switch
        {
            (null, null) => false,
            ({ } told, { } tells) => !told.SequenceEqual(tells, StringComparer.Ordinal),
            _ => true,
        };

    /// <summary>
    /// What the agent that reported last can; null when the node does not count. An agent of a release that does not tell leaves the words
    /// of its successor in the status after it has taken its place again: these name the successor's version.
    /// </summary>
    private static IReadOnlyList<string>? Told(ControlPlaneNode node) => node.Spec.Role == NodeRoles.ControlPlane ? ToldByAny(node) : null;

    /// <summary>The same of a worker's agent, too.</summary>
    private static IReadOnlyList<string>? ToldByAny(ControlPlaneNode node) =>
        node is not { Spec.Leave: not true, Status: { LastHeartbeat: not null } status } ? null
        : status.Capabilities is { } told && told.AgentVersion == status.AgentVersion ? told.Names
        : [];

    private static IReadOnlyList<string> AskedBy(Revision? revision) =>
        revision is null
        || revision.Content.Files.Any(file =>
            file.IsManifest && file.Text.Contains(NodeFiles.Paths.CredentialsDirectory, StringComparison.Ordinal)
        )
            ? All
            : [];
}
