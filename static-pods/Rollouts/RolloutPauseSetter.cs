using Cpctl.Api.Contract;
using Cpctl.Api.Contract.Resources;
using Cpctl.KubeClient;

namespace Cpctl.StaticPods.Rollouts;

/// <summary>Pauses and resumes rollouts, for <c>cpctl rollout pause</c> and <c>resume</c>.</summary>
public sealed class RolloutPauseSetter(IKubernetesClient api)
{
    /// <param name="paused">True to pause, false to resume.</param>
    /// <param name="dryRun">Only describes the change.</param>
    /// <returns>The message for the user.</returns>
    /// <exception cref="CpctlException">There is no ControlPlane (exit code 1).</exception>
    public async Task<string> SetAsync(bool paused, bool dryRun, CancellationToken cancellationToken)
    {
        var controlPlane = await new RolloutObjectReader(api).ControlPlaneAsync(cancellationToken);
        if (PauseAnnotation.IsRolloutPaused(controlPlane) == paused)
            return $"the rollout is already {(paused ? "paused" : "not paused")}";
        if (dryRun)
            return $"would {(paused ? "pause" : "resume")} the rollout";
        var patch = PauseAnnotation.OfRollout(controlPlane, paused);
        await api.MergePatchAsync(ResourceTypes.ControlPlanes, null, ControlPlane.OnlyName, patch, cancellationToken);
        return paused
            ? "paused: a node that has started finishes, and no other node starts until `cpctl rollout resume`"
            : "resumed; follow it with `cpctl rollout status --watch`";
    }
}
