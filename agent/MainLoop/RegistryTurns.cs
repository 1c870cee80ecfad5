using Cpctl.Agent.ClusterApi;
using Cpctl.Agent.Planning;
using Cpctl.Agent.Registries;
using Cpctl.Api.Contract.Configuration;
using Cpctl.Api.Contract.Resources;
using Cpctl.Api.Node.Registries;
using Cpctl.StaticPods.NodeObjects;
using Cpctl.StaticPods.Rollouts;

namespace Cpctl.Agent.MainLoop;

/// <summary>
/// Applies changed container registry settings to this node when their rollout (<see cref="RegistryWave"/>) reaches it. The new settings
/// are tested with image pulls, and reverted if those fail. A new node, or a node that can't pull an image that it needs, applies them at
/// once.
/// </summary>
internal sealed class RegistryTurns(string nodeName, NodeParts parts, IAgentApi api, TimeProvider time)
{
    private bool _waitsForImage;

    public void Observed(NodeObservation node) =>
        _waitsForImage =
            node.ImageProblem is { } problem
            && node.MissingImages.Append(node.ImageMissingForRestart).Contains(problem.Image, StringComparer.Ordinal);

    public async Task FollowAsync(CancellationToken cancellationToken)
    {
        // This also ends a trial that was interrupted.
        var (memory, present) = (parts.Memory, parts.Memory.State.Registries);
        if (present is not null)
            await UseAsync(present, cancellationToken);
        if (api.ControlPlane is not { } cluster || api.Registries is not { } registries)
            return;

        var (wanted, retry) = (registries.Text, cluster.Metadata.Annotations?.GetValueOrDefault(RolloutLine.RetryAnnotation));
        if (wanted == present || (memory.FailedRegistries?.Settings, memory.FailedRegistries?.Retry) != (wanted, retry))
            memory.FailedRegistries = null;
        if (wanted == present || RegistryRules.Check(registries.Merge()).Any())
            return;

        if (present is not null && !_waitsForImage)
        {
            if (memory.FailedRegistries is not null || !RegistryWave.IsTurnOf(nodeName, cluster))
                return;

            if (await TryAsync(NodeRegistries.Read(present), NodeRegistries.Read(wanted), cancellationToken) is { } failure)
            {
                memory.FailedRegistries = (wanted, retry, failure);
                await UseAsync(present, cancellationToken);
                return;
            }
        }

        memory.Update(state => state with { Registries = wanted });
        await UseAsync(wanted, cancellationToken);
    }

    /// <returns>Why the new settings do not work; null if they do.</returns>
    private async Task<string?> TryAsync(NodeRegistries present, NodeRegistries wanted, CancellationToken cancellationToken)
    {
        var proof = new RegistryProof(parts.Cri, new ImagePuller(parts.Cri, parts.Paths.RegistryCredentialsFile), time);
        var samples = await proof.SamplesAsync(present.Merge(), wanted.Merge(), cancellationToken);
        await parts.Registries.KeepAsync(wanted, cancellationToken);
        return parts.Registries.HasFailed ? parts.Registries.Problem : await proof.FailureAsync(samples, cancellationToken);
    }

    private async Task UseAsync(string settings, CancellationToken cancellationToken)
    {
        if (await parts.Registries.KeepAsync(NodeRegistries.Read(settings), cancellationToken))
            parts.Memory.ImageProblem = null;
    }
}
