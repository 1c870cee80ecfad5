using Cpctl.Api.Contract.Configuration;
using Cpctl.Api.Contract.Resources;
using Cpctl.Api.Contract.Text;
using Cpctl.Machines.Pools;
using Cpctl.StaticPods.Rendering;
using Cpctl.StaticPods.Upgrades;
using Cpctl.StaticPods.Validation;

namespace Cpctl.Machines.Previews;

/// <summary>Predicts what the operator would do to the nodes of one pool when the pool or the ControlPlane changes. Pure.</summary>
/// <param name="Name">The pool's name; null for the nodes without a pool.</param>
/// <param name="Present">The pool's current spec.</param>
/// <param name="Wanted">The pool's spec after the previewed file is applied.</param>
/// <param name="Nodes">The Nodes of the pool.</param>
public sealed record PoolChangePreview(string? Name, NodePoolSpec Present, NodePoolSpec Wanted, IReadOnlyList<KubeNode> Nodes)
{
    /// <summary>Validates the NodePool as it would be after the change, and lists why the operator would not apply it.</summary>
    /// <param name="cluster">The effective spec after the previewed file is applied.</param>
    /// <param name="secrets">The Secrets that the pool's files come from, by name.</param>
    public IReadOnlyList<ConfigProblem> Problems(ControlPlaneSpec cluster, IReadOnlyDictionary<string, Secret> secrets) =>
        NodePoolValidator.Of(Wanted, cluster, NodeKubeletInfo.Of(Nodes, []), secrets);

    /// <param name="present">The current effective spec.</param>
    /// <param name="wanted">The effective spec after the previewed file is applied.</param>
    public IReadOnlyList<PreviewedChange> Effects(ControlPlaneSpec present, ControlPlaneSpec wanted)
    {
        if (Nodes.Count == 0)
            return [];
        var where = $"{Names(Nodes)} ({(Name is null ? "no pool" : $"NodePool {Name}")})";
        return
        [
            .. Removed()
                .Concat(MachineChangePreview.Removed(Present.Machine, Wanted.Machine))
                .Select(what => PreviewedChange.Deletion($"{what} on {where}")),
            .. Evictions(where),
            .. Kubelets(present, wanted)
                .Concat(MachineChangePreview.Changes(Present.Machine, Wanted.Machine))
                .Select(what => new PreviewedChange($"{where}: {what}")),
        ];
    }

    private static string Names(IEnumerable<KubeNode> nodes) =>
        NameList.Of(nodes.Select(node => node.Metadata.Name).Order(StringComparer.Ordinal));

    private static IEnumerable<string> Taints(NodePoolSpec pool) => PoolLabelsAndTaints.Of(pool).Taints.Select(PoolLabelsAndTaints.IdOf);

    private IEnumerable<string> Removed() => Marks(Present).Except(Marks(Wanted), StringComparer.Ordinal);

    private static IEnumerable<string> Marks(NodePoolSpec pool) =>
        [
            .. pool.Labels.Keys.Select(label => $"label {label}"),
            .. Taints(pool).Select(taint => $"taint {taint}"),
            .. pool.Registries.Select(registry => $"the pool's settings for registry {registry.Host}"),
        ];

    private IEnumerable<PreviewedChange> Evictions(string where) =>
        Wanted
            .Taints.Except(Present.Taints)
            .Where(taint => taint.Effect == "NoExecute")
            .Select(taint => PreviewedChange.Deletion($"the pods that do not tolerate taint {taint.Key}:NoExecute on {where}"));

    private IEnumerable<string> Kubelets(ControlPlaneSpec present, ControlPlaneSpec wanted)
    {
        var settings = PoolKubelet.Write(KubeletSourceSelector.Resolve(Wanted.Kubelet, wanted));
        var program = PoolKubelet.Read(settings)?.Program;
        var package = KubeletSourceSelector.Package(Wanted.Kubelet, wanted);
        var isOtherKubelet = settings != PoolKubelet.Write(KubeletSourceSelector.Resolve(Present.Kubelet, present));
        var isOtherPackage = package != KubeletSourceSelector.Package(Present.Kubelet, present);
        if (isOtherKubelet)
            yield return $"the kubelet restarts, from {program?.Image ?? "the machine's own program"}";
        if (isOtherPackage)
            yield return package is null ? "cpctl releases the kubelet package" : $"cpctl installs and holds the kubelet package {package}";
        var returnsToOwn = program is null && package is null && KubeletSourceSelector.Of(Present.Kubelet, present) is { IsImage: true };
        var drained = Nodes
            .Where(node =>
                (
                    returnsToOwn
                        ? DrainPlan.ForOwnKubelet(Wanted.Drain)
                        : DrainPlan.ForKubelet(Wanted.Drain, node, program?.Version ?? package)
                )
                    is not null
            )
            .ToList();
        if ((isOtherKubelet || isOtherPackage) && drained.Count > 0)
            yield return $"the new kubelet drains {Names(drained)}";
    }
}
