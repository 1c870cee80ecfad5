using Cpctl.Agent.ClusterApi;
using Cpctl.Agent.Planning;
using Cpctl.Agent.Registries;
using Cpctl.Api.Contract.Configuration;
using Cpctl.Api.Contract.Resources;
using Cpctl.NodeLocal.Registries;
using Cpctl.StaticPods.NodeObjects;
using Cpctl.StaticPods.Rollouts;
using Microsoft.Extensions.Logging;

namespace Cpctl.Agent.MainLoop;

/// <summary>
/// Applies changed registry credentials, mirrors and CAs to this node when their rollout (<see cref="RegistryRollout"/>) reaches
/// it. The new settings are tested with image pulls, and given up if those fail. A new node, or a node that can't pull an image that it
/// needs, applies them at once.
/// </summary>
internal sealed class RegistrySettingsUpdater(string nodeName, NodeDependencies parts, IAgentApi api, TimeProvider time, ILogger logger)
{
    private readonly RegistryCredentialsUpdater _credentials = new(parts, time, logger);
    private bool _waitsForImage;

    public void Observed(NodeObservation node) =>
        _waitsForImage =
            node.ImageProblem is { } problem
            && node.MissingImages.Append(node.ImageMissingForRestart).Contains(problem.Image, StringComparer.Ordinal);

    public async Task FollowAsync(CancellationToken cancellationToken)
    {
        // Write the current registry settings first. That reverts new settings which an interrupted test left on disk.
        var (memory, present) = (parts.Memory, parts.Memory.State.Registries);
        if (present is not null)
            await UseAsync(present, cancellationToken);

        var (cluster, registries) = (api.ControlPlane, api.Registries);
        var offered = memory.PendingCredentials ?? new(memory.State.CredentialsVersion, null);
        var id = RegistryRollout.IdOf(registries?.Text, offered.Version);
        var retry = cluster?.Metadata.Annotations?.GetValueOrDefault(BatchRolloutSummary.RetryAnnotation);
        var isCurrent = id == RegistryRollout.IdOf(present, memory.State.CredentialsVersion);
        if (id is not null && (isCurrent || (memory.FailedRegistries?.Id, memory.FailedRegistries?.Retry) != (id, retry)))
            memory.FailedRegistries = null;

        var isTurn =
            cluster is not null && id is not null && memory.FailedRegistries is null && RegistryRollout.IsTurnOf(nodeName, cluster);
        if (offered.Version != memory.State.CredentialsVersion)
        {
            var isUrgent = present is null || _waitsForImage;
            if (await _credentials.FollowAsync(offered, isTurn, isUrgent, cancellationToken) is { } refusal && isTurn)
                memory.FailedRegistries = (id, retry, refusal);

            // Leave registry mirrors to the next iteration, because testing both credentials and mirrors could exceed the timeout.
            if (!isUrgent)
                return;
        }

        if (registries?.Text is not { } wanted || wanted == present || RegistryRules.Check(registries.Merge()).Any())
            return;

        if (present is not null && !_waitsForImage)
        {
            if (!isTurn)
                return;

            if (await TryAsync(NodeImageRegistries.Read(present), NodeImageRegistries.Read(wanted), cancellationToken) is { } failure)
            {
                memory.FailedRegistries = (id, retry, failure);
                await UseAsync(present, cancellationToken);
                return;
            }
        }

        memory.Update(state => state with { Registries = wanted });
        await UseAsync(wanted, cancellationToken);
    }

    /// <summary>Tests new registry settings with image pulls. Returns why they do not work; null if they do.</summary>
    private async Task<string?> TryAsync(NodeImageRegistries present, NodeImageRegistries wanted, CancellationToken cancellationToken)
    {
        var proof = new RegistryPullTest(parts.Cri, new ImagePuller(parts.Cri, parts.Paths.RegistryCredentialsFile), time);
        var samples = await proof.SamplesAsync(present.Merge(), wanted.Merge(), cancellationToken);
        await parts.Registries.KeepAsync(wanted, cancellationToken);
        return parts.Registries.HasFailed ? parts.Registries.Problem : await proof.FailureAsync(samples, cancellationToken);
    }

    private async Task UseAsync(string settings, CancellationToken cancellationToken)
    {
        if (await parts.Registries.KeepAsync(NodeImageRegistries.Read(settings), cancellationToken))
            parts.Memory.ImageProblem = null;
    }
}
