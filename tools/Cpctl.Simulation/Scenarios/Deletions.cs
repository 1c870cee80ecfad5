using System.Text.Json.Nodes;
using Cpctl.Api.Contract.Resources;
using Cpctl.Pki.Signers;
using Cpctl.Simulation.Kubernetes;

namespace Cpctl.Simulation.Scenarios;

/// <summary>Deletes those of cpctl's objects that the manual says come back. A single ControlPlaneNode is not among them.</summary>
internal sealed class Deletions(Truth truth)
{
    public const string Signers = "signers";
    private const string Cluster = "control-plane";

    private static readonly string Clusters = ResourceTypes.ControlPlanes.Plural;

    /// <summary>The ControlPlane before the last deletion. It stands for the administrator's cluster file.</summary>
    private JsonObject? _file;

    /// <summary>The plurals stand for their CRDs.</summary>
    public static IReadOnlyList<string> Targets { get; } = [Signers, Cluster, Clusters, ResourceTypes.ControlPlaneNodes.Plural];

    /// <summary>The workers whose objects went with the CRD. A second fault can keep the operator from bringing them back.</summary>
    public List<string> LostWorkers { get; } = [];

    /// <returns>What the administrator does afterwards; null if nothing was deleted.</returns>
    public Action? Begin(string what)
    {
        var api = truth.Objects;
        if (!truth.EtcdCluster.HasQuorum || api.Get(Clusters, null, ControlPlane.OnlyName)?.DeepClone().AsObject() is not { } cluster)
            return null;

        cluster.Remove("status");
        _file = cluster;
        if (what == Cluster)
        {
            api.Delete(Clusters, null, ControlPlane.OnlyName);
            return ApplyIfMissing;
        }

        if (what == Signers && AllHaveTheKeys())
        {
            api.Delete("secrets", WellKnownNames.SystemNamespace, WellKnownNames.SignersSecret);
        }
        else if (api.Find(CpctlApiGroup.Group, what) is { } kind)
        {
            if (what != Clusters)
                LostWorkers.AddRange(truth.WithRole(NodeRoles.Worker).Select(one => one.Name));
            api.List(what).ToList().ForEach(item => api.Delete(what, null, $"{item["metadata"]!["name"]}"));
            api.Delete(ResourceKind.Definitions, null, kind.FullName);
        }
        else
        {
            return null;
        }

        return () => { };
    }

    /// <summary>Applies the ControlPlane as it was before the last deletion.</summary>
    private void ApplyIfMissing()
    {
        if (
            _file is not null
            && truth.Objects.Get(Clusters, null, ControlPlane.OnlyName) is null
            && truth.Objects.Find(CpctlApiGroup.Group, Clusters) is not null
        )
        {
            truth.Objects.Put(Clusters, _file);
        }
    }

    /// <summary>A node that has missed the published keys would have to be reset.</summary>
    private bool AllHaveTheKeys() =>
        truth.Objects.Get("secrets", WellKnownNames.SystemNamespace, WellKnownNames.SignersSecret) is { } secret
        && (string?)secret["metadata"]!["annotations"]?[WellKnownNames.GenerationAnnotation] is var published
        && truth.WithRole(NodeRoles.ControlPlane).All(one => $"{new LocalSignerSetCache(one.Paths).Current()?.Generation}" == published);
}
