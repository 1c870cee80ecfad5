using System.Text.Json;
using Cpctl.Api.Contract.Configuration;
using Cpctl.Api.Contract.Resources;
using Cpctl.KubeClient;
using Cpctl.KubeClient.Http;
using Cpctl.Pki.Leaves;
using Cpctl.Recovery.Planning;
using Cpctl.StaticPods.NodeObjects;

namespace Cpctl.Workstation.OnNode;

/// <summary>
/// Answers, on a node, the JSON requests of <c>cpctl apply</c> and <c>cpctl recover</c>. Both sides run the same cpctl version.
/// </summary>
public static class WorkstationRequestHandler
{
    /// <summary>The annotation that marks a ControlPlaneNode which a cluster file has listed.</summary>
    private const string ListedAnnotation = "cpctl.dev/listed";

    /// <summary>The <see cref="ListedAnnotation"/> value if <see cref="NodeInfo.FollowsRole"/> holds; otherwise it is "true".</summary>
    private const string WithRole = "with-role";

    public static string Describe(SurvivingMember survivor) =>
        JsonSerializer.Serialize(survivor, WorkstationRequestJson.Default.SurvivingMember);

    public static Task<string> AnswerAsync(KubernetesClient api, string request, CancellationToken cancellationToken) =>
        ApiErrorTranslator.ExplainAsync(async () =>
            JsonSerializer.Serialize(
                await AnswerAsync(
                    api,
                    JsonSerializer.Deserialize(request, WorkstationRequestJson.Default.WorkstationClusterRequest)!,
                    cancellationToken
                ),
                WorkstationRequestJson.Default.ClusterResponse
            )
        );

    /// <summary>
    /// Finds <see cref="ClusterResponse.Deadlock"/>, rechecking spec and node count: the status may be stale. Pure.
    /// </summary>
    internal static string? DeadlockOf(ControlPlane cluster, int controlPlaneNodes) =>
        cluster
            .Status?.Gate?.Waiting.Where(_ => controlPlaneNodes == 2 && !cluster.Spec.Rollout.AllowOutage)
            .Where(entry => entry.WaitsFor?.Contains("spec.rollout.allowOutage", StringComparison.Ordinal) == true)
            .Select(entry => $"{entry.Operation} of {entry.Node}: {entry.WaitsFor}")
            .FirstOrDefault();

    private static async Task<ClusterResponse> AnswerAsync(
        KubernetesClient api,
        WorkstationClusterRequest request,
        CancellationToken cancellationToken
    )
    {
        var cluster = await api.GetAsync(ResourceTypes.ControlPlanes, null, ControlPlane.OnlyName, cancellationToken);
        var nodes = await api.ListAllAsync(ResourceTypes.ControlPlaneNodes, null, null, cancellationToken);
        var kubelets = (await api.ListAllAsync(ResourceTypes.Nodes, null, null, cancellationToken)).ToDictionary(
            node => node.Metadata.Name!,
            StringComparer.Ordinal
        );

        // Before the objects, which may name an image that needs them.
        var credentials = request.RegistryCredentials is { } text
            ? await new RegistryCredentialsApplier(api, text).RunAsync(cluster, request.IsDryRun, cancellationToken)
            : default;
        var (changes, refusals) = request.Objects is { } objects
            ? await new ClusterFileApplier(api, KubectlManifestFile.Read(objects, "the file")).RunAsync(request.IsDryRun, cancellationToken)
            : ([], []);
        var isRefused = refusals.Count > 0 && changes.Count > 0;
        if (credentials.Changes)
            changes.Add("registry credentials");
        foreach (var node in isRefused ? [] : nodes)
        {
            if (request.Placements.FirstOrDefault(placement => placement.Name == node.Metadata.Name) is { } wanted)
            {
                changes.AddRange(
                    await PlaceAsync(api, wanted, node, kubelets.GetValueOrDefault(wanted.Name), request.IsDryRun, cancellationToken)
                );
            }
        }

        // Annotate the ControlPlane after the nodes: it starts the kubelet rollout, which drains only nodes that are already annotated.
        if (!isRefused && request.Placements.FirstOrDefault(placement => placement.Kubelet is not null)?.Kubelet is { } staged)
        {
            var patch = MetadataPatch.Annotation(StagedKubelet.Annotation, staged);
            await api.MergePatchAsync(ResourceTypes.ControlPlanes, null, ControlPlane.OnlyName, patch, cancellationToken);
        }

        var pools = nodes.Any(node => node.Spec.Pool is not null)
            ? await api.ListAllAsync(ResourceTypes.NodePools, null, null, cancellationToken)
            : [];
        var mark = VerifiedMark.Of(nodes, cluster.Spec.PodNetwork);
        if (request.MarksVerified)
        {
            var patch = MetadataPatch.Annotation(VerifiedMark.Annotation, mark);
            await api.MergePatchAsync(ResourceTypes.ControlPlanes, null, ControlPlane.OnlyName, patch, cancellationToken);
        }

        return new ClusterResponse(
            [.. nodes.Select(node => MemberOf(node, cluster, pools, kubelets.GetValueOrDefault(node.Metadata.Name!)))],
            changes,
            refusals,
            VerifiedMark.Covers(cluster.Metadata.Annotations?.GetValueOrDefault(VerifiedMark.Annotation), mark),
            cluster.Spec.PodNetwork is null && KubeNode.HaveNoNetworkPlugin([.. kubelets.Values])
        )
        {
            IsRefused = isRefused,
            HasWrittenCredentials = credentials.Changes && !request.IsDryRun,
            CredentialsNote = credentials.Note,
            Version = cluster.Status?.Version,
            Trial = cluster.Status?.Upgrade?.Trial,
            Endpoint = cluster.Endpoint,
            VirtualEndpoint = cluster.Spec.VirtualAddresses.FirstOrDefault(address =>
                cluster.Endpoint is { } endpoint && address == EndpointCertificateNames.Host(endpoint)
            ),
            HasSpares = cluster.Spec.ControlPlane is not null,
            Deadlock = DeadlockOf(cluster, nodes.Count(node => node.Spec.Role == NodeRoles.ControlPlane)),
            Backup = await NewestBackup.ReadAsync(api, cluster, cancellationToken),
        };
    }

    private static async Task<List<string>> PlaceAsync(
        KubernetesClient api,
        NodePoolPlacement wanted,
        ControlPlaneNode node,
        KubeNode? kubelet,
        bool isDryRun,
        CancellationToken cancellationToken
    )
    {
        if (!isDryRun && (wanted.HasFileRole ? Listing(node) != WithRole : Listing(node) is null))
        {
            var patch = MetadataPatch.Annotation(ListedAnnotation, wanted.HasFileRole ? WithRole : "true");
            await api.MergePatchAsync(ResourceTypes.ControlPlaneNodes, null, wanted.Name, patch, cancellationToken);
        }

        if (wanted.Kubelet is { } staged && staged != StagedKubelet.NameOn(node.Metadata))
        {
            var patch = MetadataPatch.Annotation(StagedKubelet.Annotation, staged);
            await api.MergePatchAsync(ResourceTypes.ControlPlaneNodes, null, wanted.Name, patch, cancellationToken);
        }

        var changes = new List<string>();
        if (wanted.Pool is { } pool && pool != node.Spec.Pool)
        {
            changes.Add($"node {wanted.Name}: pool {pool}");
            if (!isDryRun)
                await new NodePoolAssigner(api).ChangeAsync(wanted.Name, pool, dryRun: false, cancellationToken);
        }

        if (wanted.Zone is { } zone && kubelet is not null && zone != kubelet.Metadata.Labels?.GetValueOrDefault(WellKnownNames.ZoneLabel))
        {
            changes.Add($"node {wanted.Name}: zone {zone}");
            if (!isDryRun)
            {
                await api.MergePatchAsync(
                    ResourceTypes.Nodes,
                    null,
                    wanted.Name,
                    MetadataPatch.Label(WellKnownNames.ZoneLabel, zone),
                    cancellationToken
                );
            }
        }

        return changes;
    }

    private static NodeInfo MemberOf(ControlPlaneNode node, ControlPlane cluster, IEnumerable<NodePool> pools, KubeNode? kubelet)
    {
        var etcd = cluster.Status?.Etcd?.Members.FirstOrDefault(member => member.Name == node.Metadata.Name);
        var isControlPlane = node.Spec.Role == NodeRoles.ControlPlane;
        var pool = pools.FirstOrDefault(one => one.Metadata.Name == node.Spec.Pool);
        var isHealthy = isControlPlane ? etcd?.Healthy : kubelet?.IsReady();
        return new NodeInfo(node.Metadata.Name!, node.Spec.Ip, isControlPlane, etcd is { IsLearner: false }, isHealthy == true)
        {
            WasListed = Listing(node) is not null,
            FollowsRole = Listing(node) == WithRole,
            IsReady = kubelet?.IsReady() == true,
            Kubelet = kubelet?.Status?.NodeInfo?.KubeletVersion,
            HasKubeletSource = (pool?.Spec.Kubelet?.Source ?? cluster.Spec.Kubelet?.Source) is not null,
            InternalIp = kubelet?.Status?.Addresses.FirstOrDefault(address => address.Type == "InternalIP")?.Address,
        };
    }

    private static string? Listing(ControlPlaneNode node) => node.Metadata.Annotations?.GetValueOrDefault(ListedAnnotation);
}
