using Cpctl.NodeLocal.Phases;

namespace Cpctl.Adoption.Tasks;

/// <summary>One phase of an adoption or an ejection. Progress is stored in the cluster, not on the node's disk.</summary>
internal sealed record AdoptionPhase(string Name, Func<IPhaseProgress, CancellationToken, Task> RunAsync)
{
    /// <summary>Runs the steps in order, and shows their progress.</summary>
    public static Task RunAllAsync(IUserDialog dialog, IReadOnlyList<AdoptionPhase> steps, CancellationToken cancellationToken) =>
        dialog.ShowAsync(
            [.. steps.Select(step => step.Name)],
            async progress =>
            {
                foreach (var step in steps)
                    await PhaseRunner.ShowAsync(step.Name, progress, () => step.RunAsync(progress, cancellationToken));
                return "";
            },
            cancellationToken
        );
}
