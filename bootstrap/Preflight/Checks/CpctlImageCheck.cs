using Cpctl.Api.Contract.Checks;

namespace Cpctl.Bootstrap.Preflight.Checks;

/// <summary>
/// Checks that an image for the agent and the operator is known. Otherwise an installation would wait for an agent that can't start.
/// </summary>
internal static class CpctlImageCheck
{
    public static PreflightCheck Definition { get; } =
        new("cpctl-image", Severity.Error, "there is an image of cpctl's agent and operator", Run) { CanBeIgnored = false };

    // Skip the check unless cpctl runs as root, because only root can list the node's images.
    private static IEnumerable<Finding> Run(PreflightInput subject, PreflightMachine machine) =>
        !machine.Host.IsRoot || subject.Spec is null or { Images.Cpctl.Length: > 0 }
            ? []
            :
            [
                Finding.Error(
                    "no image for cpctl's agent and operator: none is set, containerd has no image of this version or has several, "
                        + "and only a release of cpctl knows a registry",
                    "Name the image in spec.images.cpctl (for a new cluster: --image). "
                        + "Or load it (cpctl images load FILE), and run the same command again once containerd answers."
                ),
            ];
}
