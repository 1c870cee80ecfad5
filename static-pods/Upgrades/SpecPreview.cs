using Cpctl.Api.Contract.Checks;
using Cpctl.Api.Contract.Configuration;
using Cpctl.Api.Contract.Resources;
using Cpctl.StaticPods.Rendering;
using Cpctl.StaticPods.Revisions.History;

namespace Cpctl.StaticPods.Upgrades;

/// <summary>The effect that an unapplied file would have, as <c>cpctl diff</c> shows it; also its JSON and YAML form.</summary>
/// <param name="Possible">False if the operator would reject the spec.</param>
/// <param name="Restarts">Components that restart on each node, in this order.</param>
/// <param name="Nodes">Control-plane nodes, which change one after the other.</param>
/// <param name="Changes">Each changed setting of a component, with both values, and then every other effect but deletions.</param>
/// <param name="Findings">The findings, most severe first.</param>
/// <param name="Files">The node files that differ.</param>
public sealed record SpecPreview(
    bool Possible,
    IReadOnlyList<string> Restarts,
    IReadOnlyList<string> Nodes,
    IReadOnlyList<string> Changes,
    IReadOnlyList<Finding> Findings,
    IReadOnlyList<FileDiff> Files
)
{
    /// <summary>
    /// Placeholder cluster facts with which both the applied and the new spec are rendered, so that only the spec and its file sources
    /// cause differences.
    /// </summary>
    private static readonly ClusterRenderInputs Facts = new(Guid.Empty, "", "");

    /// <summary>Descriptions of what applying the file would delete.</summary>
    public IReadOnlyList<string> Deletions { get; init; } = [];

    /// <summary>Each field of the file's objects that changes, with both values.</summary>
    public IReadOnlyList<string> Fields { get; init; } = [];

    /// <summary>The effect of <c>kubectl replace</c>; null if it is the same as that of <c>kubectl apply</c>.</summary>
    public SpecPreview? IfReplaced { get; init; }

    /// <param name="present">The applied spec.</param>
    /// <param name="facts">The cluster's state and the new spec.</param>
    public static SpecPreview Of(ControlPlaneSpec present, UpgradePlanInputs facts)
    {
        var plan = UpgradePlan.Of(facts);
        string[] nodes = [.. facts.Nodes.Where(node => node.IsControlPlane).Select(node => node.Name)];
        if (!plan.IsPossible)
            return new(false, [], nodes, [], plan.Findings, []);
        var before = Revision.After(null, RevisionRenderer.Render(present, Facts with { SourcedFiles = facts.PresentFiles.Files }));
        var after = Revision.After(before, RevisionRenderer.Render(facts.Wanted, Facts with { SourcedFiles = facts.WantedFiles.Files }));
        var rotation = Rotation(present.Encryption, facts.Wanted.Encryption);
        return new SpecPreview(
            true,
            [
                .. ComponentNames.ApplyOrder.Where(component =>
                    component is not (ComponentNames.Settings or ComponentNames.Keys)
                    && (
                        after.Changed.Contains(component, StringComparer.Ordinal)
                        || (rotation.Length > 0 && component == ComponentNames.ApiServer)
                    )
                ),
            ],
            nodes,
            [.. RevisionChangeSummarizer.Between(before, after), .. rotation],
            plan.ChangesAnything ? plan.Findings : [],
            RevisionDiff.Between(before, after).Files
        ).With([.. SpecSideEffectsPreview.Of(present, facts, Facts)]);
    }

    /// <summary>
    /// Returns the preview with further changes and deletions, for parts of the cluster other than the control plane's static pods.
    /// </summary>
    public SpecPreview With(IReadOnlyList<PreviewedChange> effects) =>
        this with
        {
            Deletions = [.. Deletions, .. effects.Where(effect => effect.IsDeletion).Select(effect => effect.Text)],
            Changes = [.. Changes, .. effects.Where(effect => !effect.IsDeletion).Select(effect => effect.Text)],
        };

    /// <summary>
    /// Returns the preview with the list of changed fields. If the spec is valid but the preview has no other changes to show, these fields
    /// are shown as its changes, so that no edit goes unreported.
    /// </summary>
    public SpecPreview WithFields(IReadOnlyList<string> fields) =>
        this with
        {
            Fields = fields,
            Changes = Possible && Changes.Count == 0 ? fields : Changes,
        };

    private static string[] Rotation(EncryptionSpec present, EncryptionSpec wanted)
    {
        const string Effect = "rotates the encryption key, which restarts API servers three times";
        return
        [
            .. wanted.Resources.ToHashSet(StringComparer.Ordinal).SetEquals(present.Resources)
                ? Array.Empty<string>()
                : [$"encryption.resources {Text(present.Resources)} → {Text(wanted.Resources)}: {Effect}"],
            .. wanted.Kms == present.Kms
                ? Array.Empty<string>()
                : [$"encryption.kms {Text(present.Kms)} → {Text(wanted.Kms)}: {Effect}, once the plugins answer"],
        ];
    }

    private static string Text(IReadOnlyList<string> resources) => $"[{string.Join(", ", resources)}]";

    private static string Text(KmsSpec? kms) => kms is null ? "none" : $"{kms.Name} at {kms.Endpoint}";
}
