using Cpctl.Api.Contract.Resources;

namespace Cpctl.Api.Contract.Configuration;

/// <summary>Validates spec.controlPlane, the settings for the number of control-plane nodes and their spares.</summary>
public static class ControlPlaneSizeRules
{
    public static IEnumerable<ConfigProblem> Check(ControlPlaneSpec spec)
    {
        if (spec.ControlPlane is not { } nodes)
            yield break;

        if (nodes.Replicas > 0 && nodes.Replicas % 2 == 0)
        {
            yield return new ConfigProblem(
                "spec.controlPlane.replicas",
                $"{nodes.Replicas} is even",
                "an even number of etcd members tolerates no more losses than one fewer",
                "Choose 1, 3, 5 or 7."
            );
        }

        var after = new DurationFieldRule("spec.controlPlane.replaceAfter", nodes.ReplaceAfter);
        foreach (
            var problem in after.MustBe(TimeSpan.FromMinutes(1), TimeSpan.FromDays(7), "a machine that only reboots must not be replaced")
        )
        {
            yield return problem;
        }
    }
}
