using Cpctl.Api.Contract.Resources;
using Cpctl.StaticPods.NodeObjects;

namespace Cpctl.Updates.Automatic;

/// <summary>The inputs for the next step of an upgrade trial, a minor upgrade that can still be undone.</summary>
/// <param name="ControlPlane">Has the requested spec. An automatic update's versions are applied to it, but the trial's are not.</param>
/// <param name="Latest">The number of the newest revision.</param>
/// <param name="SettingsOf">Returns a revision's settings; null if the revision is gone. The newest revision always exists.</param>
/// <param name="Nodes">The control-plane nodes.</param>
internal sealed record TrialInput(
    ControlPlane ControlPlane,
    long Latest,
    Func<long, ControlPlaneSpec?> SettingsOf,
    IReadOnlyList<RolloutNode> Nodes,
    DateTimeOffset Now
)
{
    /// <summary>Whether the spec passes the operator's validation, so that an upgrade trial may begin.</summary>
    public bool IsAccepted { get; init; } = true;

    /// <summary>The result of the verification that <see cref="TrialDecision.DueVerification"/> asks for; null until it has run.</summary>
    public VerificationResult? Verification { get; init; }

    public UpgradeTrialStatus? Trial => ControlPlane.Status?.Upgrade?.Trial;

    public ControlPlaneSpec Settings => SettingsOf(Latest)!;

    /// <summary>Whether the predicate holds for the newest revision, and for every joined node's target and last good revision.</summary>
    public bool Everywhere(Func<ControlPlaneSpec, bool> has) =>
        Nodes
            .Where(node => !node.IsNew)
            .SelectMany(node => new[] { node.LastGood!.Value, node.Target })
            .Append(Latest)
            .Select(SettingsOf)
            .OfType<ControlPlaneSpec>()
            .All(has);
}
