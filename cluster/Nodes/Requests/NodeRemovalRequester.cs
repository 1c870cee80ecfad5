using System.Net;
using System.Text.Json.Nodes;
using Cpctl.Api.Contract;
using Cpctl.Api.Contract.Resources;
using Cpctl.Api.Contract.Text;
using Cpctl.Cluster.Drains;
using Cpctl.KubeClient;
using Cpctl.KubeClient.Resilience;
using Cpctl.Pki.Joining;

namespace Cpctl.Cluster.Nodes.Requests;

/// <summary>
/// <c>cpctl node remove</c> and <c>replace</c>: drains a node, requests its removal through its ControlPlaneNode's spec, and waits for it.
/// </summary>
/// <param name="output">Receives the result.</param>
/// <param name="progress">Receives progress messages.</param>
public sealed class NodeRemovalRequester(IKubernetesClient api, TimeProvider time, TextWriter output, TextWriter progress)
{
    /// <summary>How long the command waits for the removal. It suffices even for a dead machine whose Node object still exists.</summary>
    private static readonly TimeSpan Limit = TimeSpan.FromMinutes(5);

    /// <summary>Whether the user has asked not to drain the node. The drain is also skipped if the command does not wait.</summary>
    public bool SkipsDrain { get; init; }

    /// <param name="evict">The machine may be compromised, so its keys are rotated too.</param>
    /// <param name="dryRun">Only describes what would be done.</param>
    /// <param name="cancellationToken">Stops waiting; the operator still carries out the request.</param>
    /// <exception cref="CpctlException">Exit code 2 for bad input, 3 for a refused removal, 1 for a timeout.</exception>
    public async Task<ExitCode> RemoveAsync(string name, bool evict, bool dryRun, bool wait, CancellationToken cancellationToken)
    {
        var (nodes, members, controlPlane) = await ReadAsync(cancellationToken);
        if (evict && LegacyOperatorCheck.Manages(controlPlane))
            throw LegacyOperatorCheck.Refusal($"{name} can't be evicted");
        var eviction = new PostEvictionKeyRotationWatcher(api, time, output, progress);
        if (evict && nodes.All(other => other.Metadata.Name != name) && await eviction.IsUnfinishedAsync(name, cancellationToken))
        {
            return dryRun
                ? await SayAsync($"{name} has left the cluster; the keys that it held are being rotated")
                : await eviction.FollowAsync(name, cancellationToken);
        }
        var isUnlisted = nodes.All(other => other.Metadata.Name != name) && members.All(member => member.Name != name);
        if (isUnlisted && !evict && await RemoveKeysAsync(name, dryRun, cancellationToken))
            return await SayAsync($"{name} has left already; its copy of the cluster's keys {(dryRun ? "would be" : "is")} deleted");

        var node = NodeCommandValidator.ToRemove(name, nodes, members);
        var isWorker = node.Spec.Role == NodeRoles.Worker;

        // Do not drain a compromised machine or a node whose etcd member is down: a drain must not delay the removal of either.
        var drains = wait && !SkipsDrain && !evict && node.Spec.Leave != true && (isWorker || IsAlive(name, members));
        if (drains)
            await DrainAsync(name, dryRun, cancellationToken);
        if (dryRun)
        {
            var how = isWorker ? "its objects would be deleted" : "first its etcd member, then its objects would be removed";
            await SayAsync($"{name} would leave the cluster: {how}; its files stay on the machine until you run `cpctl reset` there");
            return evict ? await SayAsync($"{new IndentedText(PostEvictionKeyRotationWatcher.Forecast(node, nodes), 0)}") : ExitCode.Done;
        }

        if (drains)
        {
            // Check the quorum again: an etcd member may have failed during the drain, and a removal request can't be undone.
            (nodes, members, _) = await ReadAsync(cancellationToken);
            NodeCommandValidator.ToRemove(name, nodes, members);
        }

        // The UID ensures that the patch applies to the node that was checked, not to a new one with the same name.
        var patch = new JsonObject
        {
            ["metadata"] = new JsonObject { ["uid"] = node.Metadata.Uid },
            ["spec"] = evict ? new JsonObject { ["leave"] = true, ["evict"] = true } : new JsonObject { ["leave"] = true },
        };

        // Clear spec.desiredRole, or a node that is being demoted would stay as a worker.
        if (node.Spec.DesiredRole is not null)
            patch["spec"]!["desiredRole"] = null;
        await RequestAsync(name, patch, cancellationToken);
        if (!wait)
            return await SayAsync($"{name} has been asked to leave");
        await UntilGoneAsync(name, isWorker, cancellationToken);
        return evict ? await eviction.FollowAsync(name, cancellationToken) : ExitCode.Done;
    }

    /// <param name="dryRun">Only describes what would be done.</param>
    /// <param name="cancellationToken">Stops waiting; the operator still carries out the request.</param>
    /// <exception cref="CpctlException">Exit code 2 for bad input, 3 for a refused replacement, 1 for a timeout.</exception>
    public async Task<ExitCode> ReplaceAsync(string old, string next, bool dryRun, bool wait, CancellationToken cancellationToken)
    {
        var (nodes, members, _) = await ReadAsync(cancellationToken);
        NodeCommandValidator.ToReplace(old, next, nodes, members);
        var isAlive = IsAlive(old, members);
        if (wait && !SkipsDrain && isAlive)
            await DrainAsync(old, dryRun, cancellationToken);
        if (dryRun)
        {
            return await SayAsync(
                $"{old} would leave {(isAlive ? "once" : "at once, for its etcd member does not answer; then")} "
                    + $"{next} {(isAlive ? "votes in etcd" : "joins")}"
            );
        }
        await RequestAsync(old, new JsonObject { ["spec"] = new JsonObject { ["replacedBy"] = next } }, cancellationToken);
        if (!wait)
            return await SayAsync($"{old} has been asked to leave");
        await UntilGoneAsync(old, isWorker: false, cancellationToken);
        return ExitCode.Done;
    }

    /// <summary>A broken-off join or a deleted ControlPlaneNode leaves the node's copy of the keys, for which rotations wait.</summary>
    /// <returns>False if there is none, or the user may not read Secrets.</returns>
    private Task<bool> RemoveKeysAsync(string name, bool dryRun, CancellationToken cancellationToken) =>
        ApiErrorTranslator.ExplainAsync(async () =>
        {
            var keys = new SignersSecretStore(api);
            try
            {
                if (await keys.RecipientAsync(name, cancellationToken) is null)
                    return false;
            }
            catch (KubernetesApiException e) when (e.Status == HttpStatusCode.Forbidden)
            {
                return false;
            }

            if (!dryRun)
                await keys.RemoveAsync(name, own: null, cancellationToken);
            return true;
        });

    private static bool IsAlive(string name, IEnumerable<EtcdMemberStatus> members) =>
        members.Any(member => member.Name == name && member.Healthy);

    /// <summary>Drains the node. An unfinished drain is only a warning, because scripts rely on the command to remove the node.</summary>
    private async Task DrainAsync(string name, bool dryRun, CancellationToken cancellationToken)
    {
        if (dryRun)
        {
            await SayAsync($"{name} would be drained first, if it is ready");
            return;
        }

        try
        {
            await new RemovalDrain(api, time, progress).RunAsync(name, cancellationToken);
        }
        catch (CpctlException e)
        {
            await progress.WriteLineAsync(
                TerminalLine.Of($"warning: {name} is removed although its drain has not finished: {e.Why}"),
                CancellationToken.None
            );
        }
    }

    private async Task UntilGoneAsync(string name, bool isWorker, CancellationToken cancellationToken)
    {
        await new ClusterStateWaiter(time, progress).UntilAsync(
            $"{name} to leave",
            Limit,
            async token =>
            {
                if (await api.TryGetAsync(ResourceTypes.ControlPlaneNodes, null, name, token) is null)
                    return null;
                var controlPlane = await api.TryGetAsync(ResourceTypes.ControlPlanes, null, ControlPlane.OnlyName, token);
                return isWorker
                    ? "the operator is deleting its objects"
                    : controlPlane?.Status?.Etcd?.Pending ?? "the operator is removing its etcd member, then its objects";
            },
            NodeCommandValidator.ContinuesAlone,
            cancellationToken
        );
        await SayAsync(
            $"{name} is no longer a {(isWorker ? "worker" : "control-plane node")}; "
                + $"if its machine still runs, archive its files there with `cpctl reset`"
        );
    }

    private Task<(IReadOnlyList<ControlPlaneNode> Nodes, IReadOnlyList<EtcdMemberStatus> Members, ControlPlane? ControlPlane)> ReadAsync(
        CancellationToken cancellationToken
    ) =>
        ApiErrorTranslator.ExplainAsync(async () =>
        {
            var controlPlane = await api.TryGetAsync(ResourceTypes.ControlPlanes, null, ControlPlane.OnlyName, cancellationToken);
            return (
                await api.ListAllAsync(ResourceTypes.ControlPlaneNodes, null, null, cancellationToken),
                controlPlane?.Status?.Etcd?.Members ?? [],
                controlPlane
            );
        });

    private Task<ControlPlaneNode> RequestAsync(string name, JsonObject patch, CancellationToken cancellationToken) =>
        ApiErrorTranslator.ExplainAsync(() => api.MergePatchAsync(ResourceTypes.ControlPlaneNodes, null, name, patch, cancellationToken));

    private async Task<ExitCode> SayAsync(TerminalLine text)
    {
        await output.WriteLineAsync(text.ToString());
        return ExitCode.Done;
    }
}
