namespace Cpctl.Api.Contract.Resources;

/// <summary>
/// Detects whether the cluster still runs the operator of cpctl's first release, as it does until spec.images.cpctl is upgraded. That
/// operator writes no heartbeat (status.renewedAt), and silently ignores newer features, such as node pools and role changes.
/// </summary>
public static class LegacyOperatorCheck
{
    /// <summary>Whether an operator of the first release wrote the status. Every later release sets renewedAt.</summary>
    public static bool Manages(ControlPlane? controlPlane) => controlPlane?.Status is { ObservedGeneration: not null, RenewedAt: null };

    /// <summary>Builds the error for a feature that the old operator lacks, with a message such as "cp3 can't be evicted".</summary>
    public static CpctlException Refusal(string what) =>
        new(
            ExitCode.Refused,
            what,
            "the cluster runs an earlier release of cpctl, which does not support this",
            "Set spec.images.cpctl to the image of this release, wait with `cpctl rollout status --watch`, and run the command again."
        );
}
