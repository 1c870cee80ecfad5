using Cpctl.Agent.Logging;
using Cpctl.Agent.Registries;
using Cpctl.Agent.State;
using Cpctl.NodeLocal.Registries;
using Microsoft.Extensions.Logging;

namespace Cpctl.Agent.MainLoop;

/// <summary>
/// Applies changed registry credentials to this node for <see cref="RegistrySettingsUpdater"/>, after a test pull
/// (<see cref="RegistryCredentialsPullCheck"/>). A node whose current credentials are revoked does not wait for its turn in the rollout.
/// </summary>
internal sealed class RegistryCredentialsUpdater(NodeDependencies parts, TimeProvider time, ILogger logger)
{
    /// <summary>How often a node that waits for its turn checks whether its current credentials are revoked.</summary>
    private static readonly TimeSpan CheckInterval = TimeSpan.FromMinutes(1);

    private (string? Version, long At)? _checked;

    /// <param name="isUrgent">Whether to apply the credentials at once, without waiting for the rollout and without a test pull.</param>
    /// <returns>Why the node keeps its current credentials; null if it has taken the new ones, or waits for its turn.</returns>
    public async Task<string?> FollowAsync(PendingCredentials offered, bool isTurn, bool isUrgent, CancellationToken cancellationToken)
    {
        var kubelet = new KubeletRegistryCredentials(parts.Paths, time);
        try
        {
            if (offered.File is { } file && kubelet.Preview(file) is { } change)
            {
                if (!isUrgent)
                {
                    if (!isTurn && _checked is { } last && last.Version == offered.Version && time.GetElapsedTime(last.At) < CheckInterval)
                        return null;

                    _checked = (offered.Version, time.GetTimestamp());
                    var proof = new RegistryCredentialsPullCheck(parts.Cri, time);
                    var (areNeeded, failure) = await proof.RunAsync(change.Present, change.Wanted, isTurn, cancellationToken);
                    if (failure is not null || !(isTurn || areNeeded))
                        return failure;
                }

                kubelet.Add(file);
                AgentLog.RegistryCredentialsTakenUp(logger);
                parts.Memory.ImageProblem = null;
            }
        }
        catch (Exception e) when (e is IOException or UnauthorizedAccessException)
        {
            return $"the credentials for registries can't be stored: {e.Message}";
        }

        parts.Memory.Update(state => state with { CredentialsVersion = offered.Version });
        return null;
    }
}
