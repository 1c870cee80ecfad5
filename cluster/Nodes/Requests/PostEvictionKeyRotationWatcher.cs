using Cpctl.Api.Contract;
using Cpctl.Api.Contract.Resources;
using Cpctl.KubeClient;
using Cpctl.KubeClient.Resilience;
using Cpctl.Pki.Joining;
using Cpctl.Pki.Rotation;

namespace Cpctl.Cluster.Nodes.Requests;

/// <summary>Shows the progress of the key rotations after an eviction. The operator continues whether or not it is watched.</summary>
/// <param name="output">Receives the result.</param>
/// <param name="reportProgress">Receives progress messages.</param>
internal sealed class PostEvictionKeyRotationWatcher(IKubernetesClient api, TimeProvider time, TextWriter output, TextWriter reportProgress)
{
    private static readonly TimeSpan PollInterval = TimeSpan.FromSeconds(1);

    /// <summary>Describes the key rotations that evicting the node would start, in addition to its removal.</summary>
    public static string Forecast(ControlPlaneNode node, IReadOnlyCollection<ControlPlaneNode> nodes)
    {
        var rest = nodes.Where(other => other.Metadata.Name != node.Metadata.Name).ToList();
        return string.Join(
            '\n',
            PostEvictionRotations
                .Of(node)
                .SelectMany(name => RotationDryRun.Of(name, rest))
                .Prepend("bootstrap tokens would be deleted, and the node's keys would no longer be accepted")
        );
    }

    /// <summary>Whether a node of that name was evicted and a key that it held is still in use.</summary>
    public async Task<bool> IsUnfinishedAsync(string name, CancellationToken cancellationToken) =>
        await UnrotatedAsync(name, cancellationToken) is { Count: > 0 };

    /// <returns>The exit code, which is Failed if some keys that the evicted node knew can't be rotated now.</returns>
    public async Task<ExitCode> FollowAsync(string name, CancellationToken cancellationToken)
    {
        string? said = null;
        while (true)
        {
            var (text, code) = await CheckAsync(name, cancellationToken);
            if (text != said)
                await (code is null ? reportProgress : output).WriteLineAsync(said = text, CancellationToken.None);
            if (code is { } done)
                return done;
            await Task.Delay(PollInterval, time, cancellationToken);
        }
    }

    /// <summary>Checks once which of the evicted node's keys are not rotated yet. Tolerates an API server that is being replaced.</summary>
    private async Task<(string Text, ExitCode? Code)> CheckAsync(string name, CancellationToken cancellationToken)
    {
        try
        {
            var left = await UnrotatedAsync(name, cancellationToken);
            if (left.Count == 0)
            {
                return (
                    $"the cluster accepts no key that {name} held; "
                        + "create new join commands with `cpctl token create`, and copy admin.conf again",
                    ExitCode.Done
                );
            }
            var controlPlane = await api.GetAsync(ResourceTypes.ControlPlanes, null, ControlPlane.OnlyName, cancellationToken);
            var nodes = await api.ListAllAsync(ResourceTypes.ControlPlaneNodes, null, $"!{WellKnownNames.WorkerLabel}", cancellationToken);
            var members = nodes.Count(node => node.Spec.Role == NodeRoles.ControlPlane);
            if (RotationPreconditions.Progress(controlPlane) is { } progress)
                return (progress, null);
            return left.All(rotation => RotationRequest.WouldNeverEnd(rotation, controlPlane, members))
                ? (
                    $"{string.Join(", ", left)} can't be rotated yet, and {name} still holds its keys: "
                        + $"with two etcd members, none may be restarted. Keep {name} off the network. "
                        + "Then join a third control-plane node or set spec.rollout.allowOutage; the operator continues by itself.",
                    ExitCode.Failed
                )
                : ($"the operator will rotate {string.Join(", ", left)}", null);
        }
        catch (Exception e) when (TransientApiErrorClassifier.Is(e))
        {
            return ("the API server does not answer at the moment", null);
        }
    }

    private async Task<IReadOnlyList<string>> UnrotatedAsync(string name, CancellationToken cancellationToken)
    {
        var evicted = await new EvictedNodes(api).ListAsync(cancellationToken);
        return
        [
            .. PostEvictionRotations.Order.Where(rotation =>
                evicted.Any(node => node.Name == name && node.Unrotated.Contains(rotation, StringComparer.Ordinal))
            ),
        ];
    }
}
