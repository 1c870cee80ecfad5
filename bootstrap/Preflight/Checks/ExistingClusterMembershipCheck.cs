using Cpctl.Api.Contract.Checks;
using Cpctl.NodeLocal;

namespace Cpctl.Bootstrap.Preflight.Checks;

/// <summary>Checks that the machine is not already a node. Bootstrapping or joining over it would cut it out of its cluster.</summary>
internal static class ExistingClusterMembershipCheck
{
    public static PreflightCheck Definition { get; } =
        new("other-cluster", Severity.Harm, "the machine is not a node of cpctl already", Run)
        {
            AppliesTo = subject => !subject.IsResumed,
            CanBeIgnored = false,
        };

    private static IEnumerable<Finding> Run(PreflightInput subject, PreflightMachine machine)
    {
        if (NodeIdentity.TryLoad(subject.Paths) is { } identity)
        {
            yield return Finding.Harm(
                $"this machine is already node {identity.Name} of cluster {identity.ClusterId} ({identity.Endpoint})",
                "To remove it from that cluster, run `cpctl reset` first."
            );
        }
    }
}
