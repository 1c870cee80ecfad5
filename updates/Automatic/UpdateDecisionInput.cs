using Cpctl.Api.Contract.Resources;

namespace Cpctl.Updates.Automatic;

internal sealed record UpdateDecisionInput
{
    /// <summary>The ControlPlane with its effective spec, which includes spec.updates.</summary>
    public required ControlPlane ControlPlane { get; init; }

    /// <summary>The ControlPlane's current status.updates, or a new one if the source of the release index has changed.</summary>
    public required UpdatesStatus Status { get; init; }

    /// <summary>The signed list of available releases, verified and unexpired; null when there is no usable one.</summary>
    public ReleaseIndex? Index { get; init; }

    /// <summary>Why there is no usable index; null before the first fetch.</summary>
    public string? IndexProblem { get; init; }

    /// <summary>The release to install next, as <see cref="ReleaseSelector"/> finds it; null when the cluster runs the newest.</summary>
    public Release? Release { get; init; }

    /// <summary>The obstacles that `cpctl upgrade plan` finds for the release.</summary>
    public IReadOnlyList<UpdateBlocker> Objections { get; init; } = [];

    /// <summary>Why the release must wait for its rehearsal (<see cref="AutoUpdatePlanner.Rehearsal"/>); null if it need not.</summary>
    public UpdateBlocker? Rehearsal { get; init; }

    /// <summary>The control-plane nodes' progress in installing the update's versions.</summary>
    public required ControlPlaneUpdateProgress Outcome { get; init; }

    public KubeletUpdateState Kubelets { get; init; } = new();

    /// <summary>Explains why some workers do not yet run the desired cpctl image and settings; null when all do.</summary>
    public string? WorkersBehind { get; init; }

    /// <summary>The result of verifying the cluster at the current update step; null if that is not due or has not run yet.</summary>
    public VerificationResult? Verification { get; init; }

    /// <summary>How many control-plane nodes there are.</summary>
    public required int Nodes { get; init; }

    public required DateTimeOffset Now { get; init; }
}
