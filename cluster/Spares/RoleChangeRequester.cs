using System.Text.Json.Nodes;
using Cpctl.Api.Contract;
using Cpctl.Api.Contract.Resources;
using Cpctl.Cluster.Nodes.Requests;
using Cpctl.KubeClient;
using Cpctl.KubeClient.Resilience;
using Cpctl.StaticPods.NodeObjects;

namespace Cpctl.Cluster.Spares;

/// <summary><c>cpctl node promote</c> and <c>demote</c>: checks the request, writes it into the node's spec, and waits for it.</summary>
/// <param name="progress">Receives progress messages and warnings.</param>
public sealed class RoleChangeRequester(IKubernetesClient api, TimeProvider time, TextWriter progress)
{
    /// <summary>How long the command waits. It is long enough to see the operator abandon a promotion.</summary>
    private static readonly TimeSpan Limit = RoleChangePlanner.PromotionLimit + TimeSpan.FromMinutes(2);

    /// <param name="role">One of <see cref="NodeRoles"/>.</param>
    /// <returns>The result, as a sentence.</returns>
    /// <exception cref="CpctlException">Exit code 2 for bad input, 3 for a refused role change, 1 for a failure or timeout.</exception>
    public async Task<string> RunAsync(string name, string role, bool dryRun, bool wait, CancellationToken cancellationToken)
    {
        var node = await new NodePoolAssigner(api).NodeAsync(name, cancellationToken);
        var (isPromotion, word) = role == NodeRoles.ControlPlane ? (true, "control-plane node") : (false, "worker");
        if (node.Spec.Role == role && node.Spec.DesiredRole is null)
            return $"{name} is a {word} already";

        if (node.Spec.DesiredRole != role)
        {
            if (await ApiErrorTranslator.ExplainAsync(() => CheckAsync(node, isPromotion, cancellationToken)) is { } warning)
                await progress.WriteLineAsync($"warning: {warning}", CancellationToken.None);
            if (!dryRun)
                await RequestAsync(node, role, cancellationToken);
        }

        if (dryRun)
        {
            return isPromotion
                ? $"{name} would get the cluster's keys, join etcd and start the control plane; its pods would keep running"
                : $"{name} would leave etcd, archive its data, destroy the cluster's keys and be a worker; its pods would keep running";
        }

        if (!wait)
            return $"{name} has been asked to become a {word}";

        await new ClusterStateWaiter(time, progress).UntilAsync(
            $"{name} to become a {word}",
            Limit,
            token => MissingAsync(name, role, token),
            NodeCommandValidator.ContinuesAlone,
            cancellationToken
        );
        return await ResultAsync(name, word, cancellationToken);
    }

    private async Task<string?> CheckAsync(ControlPlaneNode node, bool isPromotion, CancellationToken cancellationToken)
    {
        var cluster = await api.GetAsync(ResourceTypes.ControlPlanes, null, ControlPlane.OnlyName, cancellationToken);
        var registered = await api.TryGetAsync(ResourceTypes.Nodes, null, node.Metadata.Name!, cancellationToken);
        var state = new RoleChangePlannerInputs
        {
            Cluster = cluster,
            Nodes = await api.ListAllAsync(ResourceTypes.ControlPlaneNodes, null, null, cancellationToken),
            KubeNodeOf = _ => registered,
            Now = time.GetUtcNow(),
        };
        return isPromotion ? RoleChangeValidator.ToPromote(node, state) : RoleChangeValidator.ToDemote(node, state);
    }

    private async Task RequestAsync(ControlPlaneNode node, string role, CancellationToken cancellationToken)
    {
        // The UID ensures that the patch applies to the node that was checked, not to a new one with the same name.
        var patch = new JsonObject
        {
            ["metadata"] = new JsonObject { ["uid"] = node.Metadata.Uid },
            ["spec"] = new JsonObject { ["desiredRole"] = role },
        };
        var stored = await ApiErrorTranslator.ExplainAsync(() =>
            api.MergePatchAsync(ResourceTypes.ControlPlaneNodes, node, patch, cancellationToken)
        );
        if (stored.Spec.DesiredRole != role)
            throw LegacyOperatorCheck.Refusal($"{node.Metadata.Name} can't change its role");
    }

    private async Task<string?> MissingAsync(string name, string role, CancellationToken cancellationToken)
    {
        var node = await api.TryGetAsync(ResourceTypes.ControlPlaneNodes, null, name, cancellationToken);
        if (node is null || (node.Spec.DesiredRole ?? node.Spec.Role) != role)
        {
            throw new CpctlException(
                ExitCode.Failed,
                $"{name} has not changed its role",
                "the node was removed, or the request was withdrawn or given up",
                $"`kubectl describe controlplanenode {name}` shows its Events."
            );
        }

        var cluster = await api.TryGetAsync(ResourceTypes.ControlPlanes, null, ControlPlane.OnlyName, cancellationToken);
        return node.Spec.DesiredRole is null ? null : RoleChangeValidator.Progress(node, cluster?.Status, time.GetUtcNow());
    }

    private async Task<string> ResultAsync(string name, string word, CancellationToken cancellationToken) =>
        (await new NodePoolAssigner(api).NodeAsync(name, cancellationToken)).Spec.DesiredRole is null
            ? $"{name} is a {word}"
            : $"{name} has left the control plane. Its agent does not report: it destroys the cluster's keys when it is back";
}
