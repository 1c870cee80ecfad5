using System.Security.Cryptography;
using System.Text;
using System.Text.Json;
using Cpctl.Api.Contract.Configuration;
using Cpctl.Api.Contract.Resources;
using Cpctl.Api.Contract.Status;
using Cpctl.StaticPods.NodeObjects;
using Cpctl.StaticPods.Rendering;

namespace Cpctl.StaticPods.Rollouts;

/// <summary>
/// Decides whether a Kubernetes upgrade must wait for its rehearsal, a test of the new version on a copy of the cluster's data. An upgrade
/// from a spec edit waits in the rollout. An automatic update waits before it begins, so that it blocks no other change. The operator only
/// reports the wait, which tells the agents to rehearse. Every method takes a ControlPlane with its effective spec. Pure.
/// </summary>
public static class RehearsalHold
{
    /// <summary>The annotation that <c>cpctl upgrade approve</c> sets to the approved version and a hash of its settings.</summary>
    public const string ApprovalAnnotation = "cpctl.dev/upgrade-approved";

    /// <summary>How long a rehearsal's result stays valid. It expires because the cluster's data keeps changing.</summary>
    private static readonly TimeSpan ResultLifetime = TimeSpan.FromDays(1);

    /// <summary>Returns why an upgrade must wait; null if its rehearsal passed or was skipped, or a user approved the upgrade.</summary>
    /// <param name="otherwise">A clause for the message that tells what the user can do instead of approving.</param>
    public static UpdateBlocker? Of(
        ControlPlane controlPlane,
        string version,
        IEnumerable<ControlPlaneNode> nodes,
        string otherwise,
        DateTimeOffset now
    )
    {
        var spec = Candidate(controlPlane, version);
        if (controlPlane.Metadata.Annotations?.GetValueOrDefault(ApprovalAnnotation) == Approval(spec))
            return null;

        var ways = $"(`cpctl upgrade approve` lets the upgrade go on anyway; {otherwise})";
        return Latest(controlPlane, spec, now) switch
        {
            { Phase: RehearsalPhases.Passed or RehearsalPhases.Skipped } => null,
            { Phase: RehearsalPhases.Harmful } result => NeedsApproval($"the rehearsal of {version} found harm: {result.Message} {ways}"),
            _ when nodes.Where(node => node.Spec.Role == NodeRoles.ControlPlane).All(AgentCapabilities.LacksRehearsal) => NeedsApproval(
                $"{version} can't be rehearsed: the agents are too old, so upgrade cpctl first {ways}"
            ),
            { Message: { } why } => Waits($"the rehearsal of {version} could not be done, and is tried again: {why} {ways}"),
            { Node: { } node } => Waits($"{node} rehearses the upgrade to {version} on a copy of the data"),
            _ => Waits($"the upgrade to {version} waits for a node to rehearse it"),
        };

        static UpdateBlocker Waits(string message) => new() { Reason = ConditionReasons.Rehearsing, Message = message };

        static UpdateBlocker NeedsApproval(string message) => new() { Reason = ConditionReasons.ApprovalNeeded, Message = message };
    }

    /// <summary>Returns the Kubernetes version that the status reports as waiting for a rehearsal or an approval; null for none.</summary>
    public static string? HeldVersion(ControlPlane controlPlane) =>
        controlPlane.Status?.Conditions.Any(one => one.Type == ConditionTypes.Progressing && IsReason(one.Reason)) == true
            ? controlPlane.Spec.BinaryVersion
        : controlPlane.Status?.Updates is { } updates && IsReason(updates.Blocked?.Reason) ? updates.Available?.Kubernetes
        : null;

    public static bool IsReason(string? reason) => reason is ConditionReasons.Rehearsing or ConditionReasons.ApprovalNeeded;

    /// <summary>
    /// Returns the spec with which a Kubernetes version is rehearsed. A custom image in spec.images gets the version as its tag. If an
    /// automatic update would install the version, the default images are pinned to that release's digests.
    /// </summary>
    public static ControlPlaneSpec Candidate(ControlPlane controlPlane, string version)
    {
        var (spec, release) = (controlPlane.Spec, controlPlane.Status?.Updates?.Available);
        var isAutomatic =
            spec.Updates is { Automatic: not AutomaticUpdates.None }
            && release?.Kubernetes == version
            && EffectiveSpec.IsLater(version, spec.BinaryVersion);
        return spec.WithTrialVersion(null) with
        {
            Version = version,
            Images = spec.Images with
            {
                ApiServer = Image(ComponentNames.ApiServer, spec.Images.ApiServer),
                ControllerManager = Image(ComponentNames.ControllerManager, spec.Images.ControllerManager),
                Scheduler = Image(ComponentNames.Scheduler, spec.Images.Scheduler),
            },
        };

        string Image(string component, string? named)
        {
            var usual = $"{spec.ImageRepository}/{component}";
            return named is not null && EffectiveSpec.IsSame(ImageTag.Of(named), version) ? named
                : named is not null && ImageTag.Repository(named) != usual ? ImageTag.With(named, version)
                : $"{usual}:{version}{(isAutomatic ? EffectiveSpec.DigestOf(component, release!.Images) : null)}";
        }
    }

    /// <summary>Hashes the settings of a <see cref="Candidate"/> on which the result of its rehearsal depends.</summary>
    public static string Hash(ControlPlaneSpec candidate)
    {
        var all = JsonSerializer.SerializeToNode(candidate, ApiJson.Default.ControlPlaneSpec)!;
        var settings = $"{all["apiServer"]?.ToJsonString()} {all["controllerManager"]?.ToJsonString()} {all["scheduler"]?.ToJsonString()}";
        var text = $"{candidate.Images.ApiServer} {candidate.Images.ControllerManager} {candidate.Images.Scheduler} {settings}";
        return Convert.ToHexStringLower(SHA256.HashData(Encoding.UTF8.GetBytes(text)))[..16];
    }

    /// <summary>The value of <see cref="ApprovalAnnotation"/> that approves a <see cref="Candidate"/>.</summary>
    public static string Approval(ControlPlaneSpec candidate) => $"{candidate.Version}/{Hash(candidate)}";

    /// <summary>Returns the rehearsal in the status if it is recent and was run for this <see cref="Candidate"/>; otherwise null.</summary>
    public static RehearsalStatus? Latest(ControlPlane controlPlane, ControlPlaneSpec candidate, DateTimeOffset now) =>
        controlPlane.Status?.Upgrade?.Rehearsal is { } last
        && last.Version == candidate.Version
        && last.SpecHash == Hash(candidate)
        && now - last.StartedAt < ResultLifetime
        && (last.Phase != RehearsalPhases.Skipped || candidate.Upgrade?.Rehearse != true)
            ? last
            : null;

    /// <summary>
    /// Returns the step that delays the latest revision; null if the next node may begin. A version waits only if it is later than every
    /// version that nodes run or have as their target. So an upgrade in progress, a downgrade and a first install never wait.
    /// </summary>
    /// <param name="versionOf">Returns a revision's API server version; null if the revision is gone.</param>
    internal static RolloutStep? ForRollout(
        ControlPlane controlPlane,
        RolloutPlannerInputs state,
        Func<long, string?> versionOf,
        IEnumerable<ControlPlaneNode> nodes,
        DateTimeOffset now
    )
    {
        var (isAsked, rehearsed) = (controlPlane.Spec.Upgrade?.Rehearse == true, controlPlane.Status?.Upgrade?.Rehearsal?.Version);
        if ((!isAsked && rehearsed is null) || versionOf(state.Latest) is not { } version)
            return null;
        var serving = state.Nodes.Where(node => !node.IsNew);
        var running = serving.SelectMany(node => new[] { node.Target, node.LastGood!.Value }).Select(versionOf).OfType<string>().ToList();
        if (running.Count == 0 || !running.TrueForAll(one => EffectiveSpec.IsLater(version, one)))
            return null;

        // The spec now has another version, whose revision comes later, or never if it is invalid. The outdated revision must still wait.
        if (version != controlPlane.Spec.BinaryVersion)
            return isAsked || rehearsed == version ? new RolloutStep.Wait($"the spec no longer asks for {version}") : null;

        var otherwise = $"to cancel it, set spec.version to {running[0]}; meanwhile, rotations and other changes of the control plane wait";
        if (!isAsked || Of(controlPlane, version, nodes, otherwise, now) is not { } hold)
            return null;
        RolloutStep step =
            hold.Reason == ConditionReasons.Rehearsing ? new RolloutStep.Wait(hold.Message) : new RolloutStep.Paused(hold.Message);
        return step with { RehearsalReason = hold.Reason };
    }
}
