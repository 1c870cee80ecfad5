using System.Text.Json.Nodes;
using Cpctl.Adoption.Comparison;
using Cpctl.Adoption.Tasks;
using Cpctl.Api.Contract.Configuration;
using Cpctl.Api.Contract.Resources;

namespace Cpctl.Adoption.Adopt;

/// <summary>What <c>cpctl adopt plan</c> shows; also its JSON and YAML form, which scripts depend on.</summary>
/// <param name="Nodes">The control-plane nodes, in the order of their adoption.</param>
/// <param name="Workers">The workers that get an agent.</param>
/// <param name="ControlPlane">The ControlPlane to create, without defaults; null if kubeadm's files yield none.</param>
/// <param name="Flags">The flags of this node's components that change.</param>
/// <param name="LeftOut">This node's settings that the ControlPlane lacks.</param>
/// <param name="Risks">Warnings that the user should read before starting the adoption.</param>
/// <param name="Refusals">Why the cluster can't be adopted now; empty if it can.</param>
public sealed record AdoptionPlan(
    IReadOnlyList<string> Nodes,
    IReadOnlyList<string> Workers,
    JsonObject? ControlPlane,
    IReadOnlyList<FlagChange> Flags,
    IReadOnlyList<string> LeftOut,
    IReadOnlyList<string> Risks,
    IReadOnlyList<string> Refusals
)
{
    /// <summary>The kubelet settings that the ControlPlane lacks because they differ between nodes. NodePools keep them.</summary>
    public IReadOnlyList<KubeletSettingsNodeGroup> Pools { get; init; } = [];

    /// <summary>All expected changes on this node, including <see cref="Flags"/>. Any other change rolls it back to kubeadm.</summary>
    public IReadOnlyList<NodeDifference> Differences { get; init; } = [];

    /// <summary>The initial progress record of the adoption; null if the adoption is refused.</summary>
    internal AdoptionRecord? Record { get; init; }
}

/// <summary>A group of nodes with equal kubelet settings. Kubelet holds only the fields that differ between groups.</summary>
public sealed record KubeletSettingsNodeGroup(IReadOnlyList<string> Nodes, JsonObject Kubelet);

/// <param name="Before">Null if kubeadm's pod does not have the flag.</param>
/// <param name="After">Null if cpctl's pod does not have the flag.</param>
public sealed record FlagChange(string Component, string Flag, string? Before, string? After);

/// <summary>The options of <c>cpctl adopt plan</c> and <c>start</c>.</summary>
/// <param name="Patch">The user's changes to the spec that is derived from kubeadm's files; null for none.</param>
/// <param name="Image">The container image of cpctl's agent and operator; null to let cpctl choose it.</param>
public sealed record AdoptionOptions(SpecPatch? Patch, string? Image, bool SkipsWorkers)
{
    /// <summary>Whether to adopt the cluster even if nodes lose kubeadm settings that the ControlPlane's spec lacks.</summary>
    public bool AcceptsLosses { get; init; }

    public bool IsConfirmed { get; init; }
}
