using Cpctl.Api.Contract.Resources;
using Cpctl.Pki.Credentials;

namespace Cpctl.StaticPods.Rendering;

/// <summary>
/// Names of features that agents of earlier releases lack; a name never changes its meaning. Agents report them in their status. A static
/// pod revision uses only features that every control-plane agent has, because during an upgrade of cpctl, old agents must apply what the
/// new operator renders.
/// </summary>
/// <remarks>
/// Capabilities are names instead of one level, so that a backported fix can add its name without those in between. Once every supported
/// release has a capability, remove its name and the fallback rendering.
/// </remarks>
public static class AgentCapabilities
{
    /// <summary>
    /// The capability of an agent to keep a separate directory of keys and certificates for each component, owned by the user in
    /// <see cref="ComponentUserIds"/>, so that no component sees another's credentials.
    /// </summary>
    public const string ComponentCredentials = "component-credentials";

    /// <summary>The capability of an agent to write the continuous backup's files when the operator assigns that to its node.</summary>
    public const string ContinuousBackup = "continuous-backup";

    /// <summary>
    /// The capability of an agent to serve the node's loopback proxy to the API servers, and to point the kubelet's kubeconfig at it. Not
    /// reported while another program holds the port.
    /// </summary>
    public const string LocalEndpoint = "local-endpoint";

    /// <summary>The capability of an agent to apply a revision's per-node kubelet files (<see cref="NodeKubeletFiles"/>).</summary>
    public const string NodeKubelets = "node-kubelets";

    /// <summary>
    /// The capability of an agent to install the dynamic loader for <c>cpctl etcd-launch</c> under an architecture-neutral file name
    /// (<see cref="NodeLocal.Host.DynamicLoaderFileNames"/>).
    /// </summary>
    public const string PlainLoaderName = "plain-loader-name";

    /// <summary>
    /// The capability of an agent to redirect port 6443 to the API server's port without NAT. The agent can switch to that method only when
    /// a new API server starts, so this capability changes the API server's manifest, which forces a restart.
    /// </summary>
    public const string PortRewrite = "port-rewrite";

    /// <summary>The capability of an agent to rehearse a pending Kubernetes upgrade on a copy of the cluster's data.</summary>
    public const string Rehearsal = "rehearsal";

    /// <summary>The capability of an agent to start a pod only if the kubelet can admit it without evicting another.</summary>
    public const string RoomCheck = "room-check";

    /// <summary>The capability of an agent, and of the operator on its node, to keep --emulated-version during an upgrade trial.</summary>
    public const string UpgradeTrial = "upgrade-trial";

    /// <summary>The agent capabilities of this cpctl release, sorted.</summary>
    public static IReadOnlyList<string> All { get; } =
    [
        ComponentCredentials,
        ContinuousBackup,
        AgentCapabilitiesStatus.EncryptedResources,
        AgentCapabilitiesStatus.KmsPlugins,
        LocalEndpoint,
        NodeKubelets,
        PlainLoaderName,
        PortRewrite,
        Rehearsal,
        RoomCheck,
        UpgradeTrial,
    ];

    /// <summary>The capabilities that an agent of this cpctl release reports for its node, sorted.</summary>
    public static IReadOnlyList<string> OnNode(bool hasLocalEndpoint) =>
        hasLocalEndpoint ? All : [.. All.Where(name => name != LocalEndpoint)];

    /// <summary>The capabilities that a new revision may rely on, sorted.</summary>
    /// <param name="nodes">
    /// All nodes. A silent node counts with its last report, because it may return unchanged. A node that is leaving or has not reported
    /// yet does not count: a joining node starts with the agent of a node that has reported.
    /// </param>
    /// <param name="latest">
    /// The newest revision; null before the first. While no node has reported, as after an install or a restore, its capabilities apply.
    /// </param>
    internal static IReadOnlyList<string> Of(IEnumerable<ControlPlaneNode> nodes, Revision? latest)
    {
        var reports = nodes.Select(ReportedByControlPlane).OfType<IReadOnlyList<string>>().ToArray();
        return reports.Length == 0
            ? RequiredBy(latest)
            : [.. All.Where(name => reports.All(told => told.Contains(name, StringComparer.Ordinal)))];
    }

    /// <summary>
    /// Whether a node's agent does not serve the loopback proxy to the API servers. Leaving and unreported nodes are ignored, as in
    /// <see cref="Of"/>.
    /// </summary>
    public static bool LacksLocalEndpoint(ControlPlaneNode node) =>
        ReportedCapabilities(node) is { } told && !told.Contains(LocalEndpoint, StringComparer.Ordinal);

    public static bool LacksContinuousBackup(ControlPlaneNode node) =>
        ReportedCapabilities(node) is { } told && !told.Contains(ContinuousBackup, StringComparer.Ordinal);

    internal static bool LacksRehearsal(ControlPlaneNode node) =>
        ReportedCapabilities(node) is { } told && !told.Contains(Rehearsal, StringComparer.Ordinal);

    internal static bool LacksCapacityCheck(ControlPlaneNode node) =>
        ReportedCapabilities(node) is { } told && !told.Contains(RoomCheck, StringComparer.Ordinal);

    /// <summary>Whether the node's reported capabilities have changed, which may require a new revision.</summary>
    internal static bool IsChanged(ControlPlaneNode before, ControlPlaneNode now) =>
        (ReportedByControlPlane(before), ReportedByControlPlane(now)) switch
        {
            (null, null) => false,
            ({ } told, { } tells) => !told.SequenceEqual(tells, StringComparer.Ordinal),
            _ => true,
        };

    /// <summary>
    /// The capabilities that a control-plane node's agent reported; null for workers, leaving nodes and nodes without a heartbeat. A list
    /// written by another agent version counts as empty: after a rollback, the old agent leaves the newer agent's list in the status.
    /// </summary>
    private static IReadOnlyList<string>? ReportedByControlPlane(ControlPlaneNode node) =>
        node.Spec.Role == NodeRoles.ControlPlane ? ReportedCapabilities(node) : null;

    /// <summary>The capabilities that a node's agent reported; null if the node is leaving or has never sent a heartbeat.</summary>
    private static IReadOnlyList<string>? ReportedCapabilities(ControlPlaneNode node) =>
        node is not { Spec.Leave: not true, Status: { LastHeartbeat: not null } status } ? null
        : status.Capabilities is { } told && told.AgentVersion == status.AgentVersion ? told.Names
        : [];

    private static IReadOnlyList<string> RequiredBy(Revision? revision) =>
        revision is null
        || revision.Content.Files.Any(file =>
            file.IsManifest && file.Text.Contains(NodeFiles.Paths.CredentialsDirectory, StringComparison.Ordinal)
        )
            ? All
            : [];
}
