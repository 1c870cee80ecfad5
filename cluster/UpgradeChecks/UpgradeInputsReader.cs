using System.Text.Json.Nodes;
using Cpctl.Api.Contract;
using Cpctl.Api.Contract.Configuration;
using Cpctl.Api.Contract.Resources;
using Cpctl.Api.Contract.Status;
using Cpctl.Cluster.KubeProxy;
using Cpctl.KubeClient;
using Cpctl.StaticPods.ExtraFiles;
using Cpctl.StaticPods.Rendering;
using Cpctl.StaticPods.RevisionStorage;
using Cpctl.StaticPods.Upgrades;
using Cpctl.StaticPods.Validation;

namespace Cpctl.Cluster.UpgradeChecks;

/// <summary>Fetches the inputs of an upgrade plan from the API.</summary>
public sealed class UpgradeInputsReader(IKubernetesClient api)
{
    /// <summary>The most images that a Node's status lists: the kubelet's default for nodeStatusMaxImages.</summary>
    private const int MostImagesNamed = 50;

    /// <param name="change">Applies the requested versions to the spec.</param>
    /// <exception cref="CpctlException">Exit code 1: cpctl does not manage this cluster.</exception>
    public Task<UpgradePlanInputs> ReadAsync(Func<ControlPlaneSpec, ControlPlaneSpec> change, CancellationToken cancellationToken) =>
        ReadAsync(change, null, cancellationToken);

    /// <param name="change">Applies the requested versions to the spec.</param>
    /// <param name="next">A release that an automatic update might install; null to use status.updates.target.</param>
    /// <exception cref="CpctlException">Exit code 1: cpctl does not manage this cluster.</exception>
    public async Task<UpgradePlanInputs> ReadAsync(
        Func<ControlPlaneSpec, ControlPlaneSpec> change,
        UpdateTarget? next,
        CancellationToken cancellationToken
    )
    {
        var controlPlane = await api.TryGetAsync(ResourceTypes.ControlPlanes, null, ControlPlane.OnlyName, cancellationToken)
            ?? throw new CpctlException(
                ExitCode.Failed,
                "this cluster has no ControlPlane object",
                "the API server answers, but cpctl did not create this cluster",
                "Use the kubeconfig of a cluster that `cpctl bootstrap` created."
            );
        var nodes = await api.ListAllAsync(ResourceTypes.ControlPlaneNodes, null, null, cancellationToken);
        var revisions = await RevisionsAsync(nodes, cancellationToken);
        var machines = new Dictionary<string, JsonObject>(StringComparer.Ordinal);
        await foreach (var machine in UntypedLister.ItemsAsync(api, "/api/v1/nodes", cancellationToken))
            machines[machine["metadata"]!["name"]!.GetValue<string>()] = machine;

        var kubeProxy = await ObservedKubeProxy.ReadAsync(api, cancellationToken);
        var target = controlPlane.Status?.Updates?.Target;
        var written = KubeProxyEnabledDefault.OfExistingCluster(controlPlane.Spec, kubeProxy.IsOwn);
        var wanted = EffectiveSpec.Of(change(written), next ?? target);
        ControlPlaneSpec[] running = [.. revisions.OrderByDescending(revision => revision.Key).Select(revision => revision.Value)];
        var from = (UpgradeBaseline.Of(running, controlPlane.Spec) ?? controlPlane.Spec).Version;
        var goingAway = RemovedApiTable.Between(ReleaseVersion.Parse(from).Minor, ReleaseVersion.Parse(wanted.Version).Minor);
        return new UpgradePlanInputs
        {
            Wanted = wanted,
            Present = EffectiveSpec.Of(written, target),
            WantedFiles = await FileSourceReader.ReadAsync(api, wanted, cancellationToken),
            PresentFiles = await FileSourceReader.ReadAsync(api, controlPlane.Spec, cancellationToken),
            Running = running,
            Nodes =
            [
                .. nodes.OrderBy(node => node.Metadata.Name, StringComparer.Ordinal).Select(node => NodeOf(node, revisions, machines)),
            ],
            ApiUses = await new RemovedApiUsageFinder(api).ReadAsync([.. goingAway], cancellationToken),
            NotUpgradeable = NotUpgradeable(controlPlane),
        };
    }

    private async Task<Dictionary<long, ControlPlaneSpec>> RevisionsAsync(
        IReadOnlyList<ControlPlaneNode> nodes,
        CancellationToken cancellationToken
    )
    {
        var revisions = new Dictionary<long, ControlPlaneSpec>();
        foreach (
            var number in nodes
                .Where(node => node.Spec.Role == NodeRoles.ControlPlane)
                .Select(node => node.Status?.LastGoodRevision)
                .OfType<long>()
                .Distinct()
        )
        {
            if (
                await api.TryGetAsync(ResourceTypes.Secrets, RevisionSecret.Namespace, RevisionSecret.NameOf(number), cancellationToken) is
                { } secret
            )
            {
                revisions[number] = NodeSettings.Of(RevisionSecret.Read(secret));
            }
        }

        return revisions;
    }

    private static UpgradeNode NodeOf(
        ControlPlaneNode node,
        Dictionary<long, ControlPlaneSpec> revisions,
        Dictionary<string, JsonObject> machines
    )
    {
        var settings =
            node.Spec.Role == NodeRoles.ControlPlane && node.Status?.LastGoodRevision is { } number
                ? revisions.GetValueOrDefault(number)
                : null;
        var status = machines.GetValueOrDefault(node.Metadata.Name!)?["status"];
        var images = status?["images"]?.AsArray() ?? [];
        return new UpgradeNode
        {
            Name = node.Metadata.Name!,
            IsControlPlane = node.Spec.Role == NodeRoles.ControlPlane,
            Kubernetes = settings?.Version,
            Etcd = settings?.EtcdVersion,
            Kubelet = (string?)status?["nodeInfo"]?["kubeletVersion"],
            Runtime = (string?)status?["nodeInfo"]?["containerRuntimeVersion"],
            CgroupVersion = node.Status?.CgroupVersion,
            Pool = node.Spec.Pool,
            PoolSettings = node.Spec.PoolKubelet,
            Images = images
                .SelectMany(image => image?["names"]?.AsArray() ?? [])
                .Select(name => name!.GetValue<string>())
                .ToHashSet(StringComparer.Ordinal),
            NamesAllImages = images.Count is > 0 and < MostImagesNamed,
        };
    }

    private static string? NotUpgradeable(ControlPlane controlPlane) =>
        controlPlane.Status?.Conditions.FirstOrDefault(condition => condition.Type == ConditionTypes.Upgradeable) switch
        {
            null => "no operator has reported the state of this control plane yet",
            { Status: ConditionStatus.True } => null,
            var condition => condition.Message ?? condition.Reason ?? "the operator does not say why",
        };
}
