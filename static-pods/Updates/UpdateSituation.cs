using Cpctl.Api.Contract.Resources;

namespace Cpctl.StaticPods.Updates;

/// <summary>Everything that the next step of an update depends on.</summary>
internal sealed record UpdateSituation
{
    /// <summary>With the effective spec, and with updates in it.</summary>
    public required ControlPlane ControlPlane { get; init; }

    /// <summary>What is known so far: the status of this source, or a new one.</summary>
    public required UpdatesStatus Status { get; init; }

    /// <summary>The index that may be acted on; null when there is none.</summary>
    public ReleaseIndex? Index { get; init; }

    /// <summary>Why there is none; null before the first look.</summary>
    public string? IndexProblem { get; init; }

    /// <summary>As <see cref="ReleaseChoice"/> finds it; null when the cluster runs the newest.</summary>
    public Release? Release { get; init; }

    /// <summary>What `cpctl upgrade plan` holds against it.</summary>
    public IReadOnlyList<UpdateObstacle> Objections { get; init; } = [];

    /// <summary>Of the present target.</summary>
    public required TargetOutcome Outcome { get; init; }

    public KubeletOutcome Kubelets { get; init; } = new();

    /// <summary>What the verification that is due has found; null when none is due, or it has yet to run.</summary>
    public VerificationResult? Verification { get; init; }

    /// <summary>How many control-plane nodes there are.</summary>
    public required int Nodes { get; init; }

    public required DateTimeOffset Now { get; init; }
}
