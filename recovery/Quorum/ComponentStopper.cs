using Cpctl.NodeLocal.Phases;

namespace Cpctl.Recovery.Quorum;

/// <summary>Moves the manifests of components out of the kubelet's directory and stops their pods.</summary>
internal sealed class ComponentStopper(RecoveryContext recovery)
{
    private static readonly TimeSpan Grace = TimeSpan.FromSeconds(2);

    /// <param name="components">The components, in the order to stop them.</param>
    public async Task RunAsync(IReadOnlyList<string> components, IPhaseProgress progress, CancellationToken cancellationToken)
    {
        var manifests = new StoppedManifests(recovery.Paths, recovery.Files);

        // Repeat until no manifest is left: an agent that was just starting may have rewritten its manifests.
        bool found;
        do
        {
            found = false;
            foreach (var component in components)
            {
                found |= manifests.TakeAway(component);
                await recovery.Stop.UntilGoneAsync(manifests.PodsOf(component), Grace, progress.Report, cancellationToken);
            }
        } while (found);
    }
}
