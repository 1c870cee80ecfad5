using System.Text.Json.Nodes;
using Cpctl.Api.Contract;
using Cpctl.Api.Contract.Resources;
using Cpctl.Api.Contract.Text;
using Cpctl.KubeClient;
using Cpctl.KubeClient.Resilience;

namespace Cpctl.Cluster.Nodes.Requests;

/// <summary><c>cpctl node restart</c>: requests a restart through the ControlPlaneNode's spec, and waits for it.</summary>
/// <param name="progress">Receives progress messages.</param>
public sealed class NodeRestartRequester(IKubernetesClient api, TimeProvider time, TextWriter progress)
{
    /// <summary>How long the command waits. That covers a restart of all components, which drains the API server.</summary>
    private static readonly TimeSpan Limit = TimeSpan.FromMinutes(5);

    /// <param name="component">The component to restart; null for all.</param>
    /// <param name="dryRun">Only describes what would be done.</param>
    /// <param name="cancellationToken">Stops waiting; the operator still carries out the request.</param>
    /// <returns>The message for the user.</returns>
    /// <exception cref="CpctlException">Exit code 2 for bad input, 1 for a timeout.</exception>
    public async Task<string> RunAsync(string name, string? component, bool dryRun, bool wait, CancellationToken cancellationToken)
    {
        var nodes = await ApiErrorTranslator.ExplainAsync(() =>
            api.ListAllAsync(ResourceTypes.ControlPlaneNodes, null, null, cancellationToken)
        );
        NodeCommandValidator.ToRestart(name, component, nodes);
        var what = component ?? "every component";
        if (dryRun)
            return TerminalLine.Of($"{what} on {name} would be restarted, etcd only while the other members have a quorum");
        var id = CompactTime.Milliseconds(time.GetUtcNow());
        var components = component is null ? new JsonArray() : new JsonArray(JsonValue.Create(component));
        var restart = new JsonObject { ["id"] = id, ["components"] = components };
        var patch = new JsonObject { ["spec"] = new JsonObject { ["restart"] = restart } };
        await ApiErrorTranslator.ExplainAsync(() =>
            api.MergePatchAsync(ResourceTypes.ControlPlaneNodes, null, name, patch, cancellationToken)
        );
        if (!wait)
            return TerminalLine.Of($"{name} has been asked to restart {what}");
        await new ClusterStateWaiter(time, progress).UntilAsync(
            $"{name} to restart {what}",
            Limit,
            async token => Missing(await api.TryGetAsync(ResourceTypes.ControlPlaneNodes, null, name, token), name, id),
            NodeCommandValidator.ContinuesAlone,
            cancellationToken
        );
        return TerminalLine.Of($"{what} on {name} restarted");
    }

    private static string? Missing(ControlPlaneNode? node, string name, string id)
    {
        if (node?.Spec.Restart?.Id == id && node.Spec.AllowedRestart != id)
            return "the operator restarts one node at a time, and etcd only while the other members have a quorum (see `cpctl status`)";
        return node?.Status?.Restarted == id
            ? null
            : node?.Status?.Components.Select(part => part.Message).FirstOrDefault(text => text is not null)
                ?? $"{name} is {node?.Status?.Phase}";
    }
}
