using System.Security.Cryptography;
using System.Text.Json.Nodes;
using Cpctl.Api.Contract.Resources;
using Cpctl.Etcd.Membership;
using Cpctl.KubeClient;
using Cpctl.KubeClient.Runtime;
using Cpctl.Pki.Joining;
using Microsoft.Extensions.Logging;

namespace Cpctl.Cluster.OwnObjects;

/// <summary>
/// Upgrades cpctl's CRDs and RBAC roles to the leading operator's version, so that changing cpctl's image needs no manual step, and
/// restores them when they are deleted or changed. The leading operator checks them periodically. Any operator also checks them while its
/// own status shows a problem, because the cause may be a deleted role or namespace.
/// </summary>
/// <param name="client">A client with the operator's permissions, used for reads.</param>
/// <param name="administrate">Runs work with a short-lived administrator client.</param>
/// <param name="cluster">Recreates cpctl's other objects, such as cluster-info, from this node's disk.</param>
/// <param name="status">Returns this operator's current status.</param>
/// <param name="version">The version of this cpctl.</param>
public sealed partial class CpctlObjectsController(
    IKubernetesClient client,
    Func<Func<IKubernetesClient, Task>, Task> administrate,
    ApiObjectsFromDiskRestorer cluster,
    Func<OperatorStatus> status,
    string version,
    TimeProvider time,
    ILogger logger
) : IController
{
    /// <summary>How often an operator checks its own status. The leader also checks the CRDs and roles on every second pass.</summary>
    private static readonly TimeSpan PollInterval = TimeSpan.FromSeconds(20);

    private static readonly TimeSpan RoundLimit = TimeSpan.FromMinutes(2);

    private bool _hadProblem;
    private bool _lacksRoles;
    private bool _wasTurn;
    private (ReleaseVersion? Server, AppliedCrdRbacVersion Version)? _own;

    public static ControllerAccessDeclaration Declaration { get; } =
        new(
            "own-objects",
            Reads: ["ControlPlane"],
            Writes:
            [
                new(
                    ["ConfigMap"],
                    "cpctl-system/own-objects",
                    [],
                    "the version of cpctl that last wrote the resource definitions and roles. While it exists, the operator restores "
                        + "deleted or changed ones within a minute"
                ),
                new(
                    ["CustomResourceDefinition"],
                    "<plural>.cpctl.dev",
                    [ControllerWriteScope.Existence, "metadata", "spec"],
                    "cpctl's resource definitions"
                ),
                new(
                    ["Namespace", "Role", "RoleBinding", "ClusterRole", "ClusterRoleBinding"],
                    ControllerWriteScope.AnyName,
                    [],
                    "what operators, agents and joining nodes need"
                )
                {
                    Subset = "of cpctl",
                },
                new(
                    ["ClusterRoleBinding"],
                    ControllerWriteScope.AnyName,
                    [],
                    "Kubernetes' default bindings. A deleted one is recreated, and a removed component is added again"
                )
                {
                    Subset = "of the scheduler and the controllers",
                },
                new(
                    ["FlowSchema", "PriorityLevelConfiguration"],
                    "cpctl",
                    [],
                    "reserved capacity for operators and agents at the API server: [flow control](conditions.md#flow-control)"
                ),
                MultiWriterDeclarations.AgentRoles,
                MultiWriterDeclarations.ClusterInfo,
                MultiWriterDeclarations.NodeObjects,
                MultiWriterDeclarations.Signers,
            ]
        );

    public string Name => Declaration.Name;

    public Task RunAsync(CancellationToken cancellationToken) =>
        new PeriodicLoop(Name, time) { Limit = RoundLimit }.RunAsync(RoundAsync, PollInterval, cancellationToken);

    internal async Task RoundAsync(CancellationToken cancellationToken)
    {
        var now = status();
        await CheckNamespaceAsync(now, cancellationToken);

        // Check the objects on every second pass if leading, or if a problem lasts two passes (a brief one is normal after a restart).
        var isTurn = now.Leads && !_wasTurn;
        if (isTurn || (now.Problem is not null && _hadProblem))
            await EnsureAsync(cancellationToken);
        else if (now is { Leads: false, Problem: null })
            await EnsureOwnBoxAsync(cancellationToken);
        (_wasTurn, _hadProblem) = (isTurn, now.Problem is not null);
        if (isTurn || _lacksRoles)
            await EnsureRightsAsync(cancellationToken);
    }

    /// <summary>Reports or ends a stuck deletion of cpctl's namespace. A standby operator checks only if it has a problem.</summary>
    private async Task CheckNamespaceAsync(OperatorStatus now, CancellationToken cancellationToken)
    {
        var stored = now is { Leads: false, Problem: null }
            ? null
            : await TryReadAsync<JsonObject>(async () => await client.GetObjectAsync(StuckNamespace.Path, cancellationToken));
        StuckNamespace.Report(stored);
        if (stored is null || !StuckNamespace.AwaitsOnlyDiscovery(stored))
            return;

        LogFinalizing(logger);
        await administrate(admin => StuckNamespace.FinalizeAsync(admin, stored, cancellationToken));
    }

    private async Task EnsureRightsAsync(CancellationToken cancellationToken)
    {
        var rights = await TryReadAsync<ComponentRbacCheck>(async () => await ComponentRbacCheck.CheckAsync(client, cancellationToken));
        if (rights is null)
            return;

        _lacksRoles = rights.MissingRoles.Count > 0;
        rights.Report(cluster.NodeName);
        await RestoreAsync(rights.Bindings, cancellationToken);
    }

    private async Task RestoreAsync(IReadOnlyList<JsonObject> manifests, CancellationToken cancellationToken)
    {
        if (manifests.Count == 0)
            return;
        await administrate(admin => ApplyEachAsync(admin, manifests, cancellationToken));
        LogMade(logger, string.Join(", ", manifests.Select(NameOf)));
    }

    /// <summary>
    /// Adds this node's encrypted copy of the cluster's keys to their Secret if it was recreated. No other node has the encryption key.
    /// </summary>
    internal async Task EnsureOwnBoxAsync(CancellationToken cancellationToken)
    {
        var secret = await TryReadAsync(() =>
            client.TryGetAsync(ResourceTypes.Secrets, WellKnownNames.SystemNamespace, WellKnownNames.SignersSecret, cancellationToken)
        );
        if (secret is null || secret.Data?.ContainsKey(cluster.NodeName) == true)
            return;
        if (await cluster.EnsureSealedAsync(client, await ControlPlaneNodesAsync(cancellationToken), cancellationToken))
            LogSealed(logger);
    }

    /// <exception cref="KubernetesApiException">The API server rejected a request. The next pass safely starts over.</exception>
    /// <exception cref="CryptographicException">The cluster's CA has expired.</exception>
    internal async Task EnsureAsync(CancellationToken cancellationToken)
    {
        var server = await TryReadAsync<JsonObject>(async () => await client.GetObjectAsync("/version", cancellationToken));

        // The CRDs' CEL rules depend on the server's version. Retry as admin, as a just-started API server denies the operator's request.
        if (server is null)
            await administrate(async admin => server = await admin.GetObjectAsync("/version", cancellationToken));
        var release = ReleaseVersion.TryParse(server?["gitVersion"]?.ToString());
        var own = OwnVersion(release);
        var stored = await TryReadAsync(() =>
            client.TryGetAsync(ResourceTypes.ConfigMaps, WellKnownNames.SystemNamespace, AppliedCrdRbacVersion.Name, cancellationToken)
        )
            is { } map
            ? AppliedCrdRbacVersion.Of(map)
            : null;
        var isDue = AppliedCrdRbacVersion.IsDue(stored, own);

        // A newer cpctl wrote the CRDs and roles, so leave them alone.
        if (!isDue && stored != own)
            return;

        // Do not apply unchanged CRDs: the API server would compile all their rules again, which takes seconds.
        var isSame = stored?.Fingerprint == own.Fingerprint;
        var missing = isSame ? await MissingAsync(release, cancellationToken) : CrdRbacManifests.For(release);
        if (isDue || missing.Count > 0)
        {
            await administrate(admin => ApplyAsync(admin, own, missing, cancellationToken));
            LogApplied(logger, own.Version, stored?.Version ?? "none", string.Join(", ", missing.Select(NameOf).DefaultIfEmpty("none")));
        }

        await EnsureClusterAsync(cancellationToken);
    }

    /// <summary>Applies the manifests and writes the version last, so that an interrupted upgrade is repeated in full.</summary>
    internal static async Task ApplyAsync(
        IKubernetesClient admin,
        AppliedCrdRbacVersion own,
        IEnumerable<JsonObject> manifests,
        CancellationToken cancellationToken
    )
    {
        foreach (var ns in new[] { WellKnownNames.SystemNamespace, ClusterInfo.Namespace })
        {
            await admin.TryCreateAsync(
                ResourceTypes.Namespaces,
                new Namespace { Metadata = new ObjectMeta { Name = ns } },
                cancellationToken
            );
        }

        await ApplyEachAsync(admin, [.. manifests, own.ToManifest()], cancellationToken);
    }

    private static async Task ApplyEachAsync(IKubernetesClient admin, IEnumerable<JsonObject> manifests, CancellationToken token)
    {
        foreach (var manifest in manifests)
            await admin.ApplyAsync(manifest, CrdRbacManifests.FieldManager, token);
    }

    /// <summary>The version and hash of this cpctl's CRDs and roles. It is cached, because building them allocates megabytes.</summary>
    private AppliedCrdRbacVersion OwnVersion(ReleaseVersion? server)
    {
        if (_own is not { } known || known.Server != server)
            _own = known = (server, CrdRbacManifests.VersionOf(version, CrdRbacManifests.For(server)));
        return known.Version;
    }

    private async Task<IReadOnlyList<JsonObject>> MissingAsync(ReleaseVersion? server, CancellationToken cancellationToken)
    {
        var drifted = await CpctlObjectsDriftCheck.MissingAsync(client, CrdRbacManifests.ToCheck(), cancellationToken);
        var names = drifted.Select(NameOf).ToList();
        return names.Count == 0 ? [] : [.. CrdRbacManifests.For(server).Where(manifest => names.Contains(NameOf(manifest)))];
    }

    private async Task EnsureClusterAsync(CancellationToken cancellationToken)
    {
        var controlPlane = await TryReadAsync(() =>
            client.TryGetAsync(ResourceTypes.ControlPlanes, null, ControlPlane.OnlyName, cancellationToken)
        );
        var nodes = await ControlPlaneNodesAsync(cancellationToken);
        var missing = (
            await CpctlObjectsDriftCheck.MissingAsync(
                client,
                cluster.Manifests(controlPlane, nodes).Select(CpctlObjectsDriftCheck.Existence),
                cancellationToken
            )
        )
            .Select(NameOf)
            .ToHashSet(StringComparer.Ordinal);
        if (missing.Count > 0)
            await RestoreAsync([.. cluster.Manifests(controlPlane, nodes).Where(one => missing.Contains(NameOf(one)))], cancellationToken);

        if (controlPlane is not null && await cluster.RepairedInfoAsync(client, controlPlane, cancellationToken) is { } patch)
        {
            await administrate(admin =>
                admin.MergePatchAsync(ResourceTypes.ConfigMaps, ClusterInfo.Namespace, ClusterInfo.Name, patch, cancellationToken)
            );
            LogRepaired(logger, string.Join(", ", patch["data"]!.AsObject().Select(field => field.Key)));
        }

        await EnsureNodesAsync(controlPlane, nodes, cancellationToken);
        if (await cluster.EnsureSealedAsync(client, nodes, cancellationToken))
            LogSealed(logger);
        await EnsureFlowControlAsync(cancellationToken);
    }

    private async Task<IReadOnlyList<ControlPlaneNode>> ControlPlaneNodesAsync(CancellationToken cancellationToken) =>
        await TryReadAsync(async () =>
            await client.ListAllAsync(ResourceTypes.ControlPlaneNodes, null, $"!{WellKnownNames.WorkerLabel}", cancellationToken)
        ) ?? [];

    private async Task EnsureNodesAsync(
        ControlPlane? controlPlane,
        IReadOnlyList<ControlPlaneNode> nodes,
        CancellationToken cancellationToken
    )
    {
        var lost = DeletedControlPlaneNodeFinder.Of(controlPlane?.Status, nodes);
        if (lost.Count == 0)
            return;
        var age = await NodeCrdAge.AgeAsync(client, time, cancellationToken);
        if (age < NodeCrdAge.AgentsFirst || age >= NodeCrdAge.Complete)
            return;
        foreach (var node in lost)
        {
            if (await client.TryCreateAsync(ResourceTypes.ControlPlaneNodes, node, cancellationToken))
                LogMade(logger, $"ControlPlaneNode {node.Metadata.Name}");
        }
    }

    private async Task EnsureFlowControlAsync(CancellationToken cancellationToken)
    {
        var missing = await CpctlObjectsDriftCheck.MissingAsync(
            client,
            await FlowControlObjects.ManifestsAsync(client, cancellationToken),
            cancellationToken
        );
        if (missing.Count == 0)
            return;
        await administrate(admin => ApplyEachAsync(admin, missing, cancellationToken));
        LogFlowControl(logger, string.Join(", ", missing.Select(NameOf)), (string)missing[0]["apiVersion"]!);
    }

    public static string NameOf(JsonObject manifest) =>
        $"{manifest["kind"]} {(manifest["metadata"]!["namespace"] is { } ns ? $"{ns}/" : "")}{manifest["metadata"]!["name"]}";

    /// <summary>Reads an object; null when it does not exist, may not be read, or its kind is not known.</summary>
    private static async Task<T?> TryReadAsync<T>(Func<Task<T?>> read)
        where T : class
    {
        try
        {
            return await read();
        }
        catch (KubernetesApiException e) when (e.IsNotFound || e.Status == System.Net.HttpStatusCode.Forbidden)
        {
            return null;
        }
    }

    [LoggerMessage(
        6310,
        LogLevel.Information,
        "Updated custom resource definitions and roles from cpctl {Before} to {Version}. Applied: {Names}"
    )]
    private static partial void LogApplied(ILogger logger, string version, string before, string names);

    [LoggerMessage(6311, LogLevel.Warning, "{Names} had been deleted or changed; restored.")]
    private static partial void LogMade(ILogger logger, string names);

    [LoggerMessage(6313, LogLevel.Warning, "{Fields} of ConfigMap kube-public/cluster-info was changed or outdated; corrected.")]
    private static partial void LogRepaired(ILogger logger, string fields);

    [LoggerMessage(
        6314,
        LogLevel.Information,
        "Applied {Names} of {ApiVersion}: it was missing, changed, or of an earlier version of the API."
    )]
    private static partial void LogFlowControl(ILogger logger, string names, string apiVersion);

    [LoggerMessage(6312, LogLevel.Warning, "Secret signers had nothing for this node; the signers are sealed to it again.")]
    private static partial void LogSealed(ILogger logger);

    [LoggerMessage(6315, LogLevel.Warning, "Only a failing aggregated API keeps cpctl's namespace terminating; removing its finalizer.")]
    private static partial void LogFinalizing(ILogger logger);
}
