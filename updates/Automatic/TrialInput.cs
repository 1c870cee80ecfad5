using Cpctl.Api.Contract.Resources;
using Cpctl.StaticPods.NodeObjects;

namespace Cpctl.Updates.Automatic;

/// <summary>Everything that the next step of a trial depends on.</summary>
/// <param name="ControlPlane">Carries the spec that is asked for: with the versions of an automatic update, without a trial's.</param>
/// <param name="Latest">The number of the newest revision.</param>
/// <param name="SettingsOf">Returns a revision's settings; null if the revision is gone. The newest one exists.</param>
/// <param name="Nodes">The control-plane nodes.</param>
internal sealed record TrialInput(
    ControlPlane ControlPlane,
    long Latest,
    Func<long, ControlPlaneSpec?> SettingsOf,
    IReadOnlyList<RolloutNode> Nodes,
    DateTimeOffset Now
)
{
    /// <summary>Whether the operator accepts the spec, so that a trial of it may begin.</summary>
    public bool IsAccepted { get; init; } = true;

    /// <summary>The result of <see cref="TrialDecision.DueVerification"/>; null if that has not run yet.</summary>
    public VerificationResult? Verification { get; init; }

    public TrialStatus? Trial => ControlPlane.Status?.Upgrade?.Trial;

    public ControlPlaneSpec Settings => SettingsOf(Latest)!;

    /// <summary>Whether the newest revision, and all that a node runs, is to run or may fall back to, have such settings.</summary>
    public bool Everywhere(Func<ControlPlaneSpec, bool> has) =>
        Nodes
            .Where(node => !node.IsNew)
            .SelectMany(node => new[] { node.LastGood!.Value, node.Target })
            .Append(Latest)
            .Select(SettingsOf)
            .OfType<ControlPlaneSpec>()
            .All(has);
}
