using Cpctl.Api.Contract;
using Cpctl.Api.Contract.Resources;
using Cpctl.Api.Contract.Status;
using Cpctl.Api.Contract.Text;
using Cpctl.KubeClient;
using Cpctl.KubeClient.Resilience;
using Cpctl.StaticPods.NodeObjects;
using Cpctl.StaticPods.Rollouts;

namespace Cpctl.Cluster.Nodes.Requests;

/// <summary><c>cpctl node reboot</c>: requests reboots through each ControlPlaneNode's spec, and waits until the nodes are back.</summary>
/// <param name="progress">Receives warnings and progress messages.</param>
public sealed class NodeRebootRequester(IKubernetesClient api, TimeProvider time, TextWriter progress)
{
    /// <summary>How long to wait for each node's reboot: a drain's default timeout, and as long again for the machine to boot.</summary>
    private static readonly TimeSpan LimitForEach = TimeSpan.FromMinutes(30);

    private static readonly TimeSpan Interval = TimeSpan.FromSeconds(1);

    /// <returns>The message for the user.</returns>
    /// <exception cref="CpctlException">Exit code 2 for bad input, 3 for a refused reboot, 1 for a timeout.</exception>
    public async Task<string> RunAsync(
        IReadOnlyList<string> names,
        bool skipDrain,
        bool dryRun,
        bool wait,
        CancellationToken cancellationToken
    )
    {
        var nodes = await FindAsync(names, cancellationToken);
        var cluster = await ApiErrorTranslator.ExplainAsync(() => new RolloutObjectReader(api).ControlPlaneAsync(cancellationToken));
        foreach (var warning in nodes.Select(node => NodeCommandValidator.ToReboot(node, cluster)).OfType<string>().ToArray())
            await progress.WriteLineAsync($"warning: {warning}", CancellationToken.None);
        if (dryRun)
            return $"{Names(nodes)} would be {(skipDrain ? "" : "drained and ")}rebooted";

        var ids = new Dictionary<string, string>(StringComparer.Ordinal);
        foreach (var node in nodes)
        {
            // Reuse a pending request, so that repeating the command resumes the wait.
            var request = (node.Spec.Reboot ?? new() { Id = CompactTime.Milliseconds(time.GetUtcNow()) }) with { SkipDrain = skipDrain };
            await SetAsync(node, request, cancellationToken);
            ids[node.Metadata.Name!] = request.Id;
        }

        if (!wait)
            return $"the operator reboots {Names(nodes)}; `cpctl node describe` shows the progress";

        await new ClusterStateWaiter(time, progress, Interval).UntilAsync(
            $"{Names(nodes)} to reboot",
            LimitForEach * nodes.Count,
            token => ProgressAsync(ids, token),
            "The operator continues without this command. To withdraw the request, add --cancel.",
            cancellationToken
        );
        return $"{Names(nodes)} rebooted";
    }

    /// <summary>Withdraws the nodes' reboot requests; the operator then uncordons the nodes.</summary>
    /// <inheritdoc cref="RunAsync"/>
    public async Task<string> CancelAsync(IReadOnlyList<string> names, bool dryRun, CancellationToken cancellationToken)
    {
        var nodes = (await FindAsync(names, cancellationToken)).FindAll(node => node.Spec.Reboot is not null);
        if (nodes.Find(node => MachineConfigProgress.Phase(node) == MachinePhases.RebootRequired) is { } needs)
        {
            throw NodeCommandValidator.Refused(
                $"the reboot of {needs.Metadata.Name} can't be cancelled",
                "the configuration of its machine needs it",
                "Take the change of its NodePool back."
            );
        }

        if (nodes.Count == 0)
            return "no reboot was requested";
        if (dryRun)
            return $"the reboot of {Names(nodes)} would be cancelled";

        foreach (var node in nodes)
            await SetAsync(node, null, cancellationToken);
        return $"the reboot of {Names(nodes)} is cancelled, unless it has begun";
    }

    private static string Names(IEnumerable<ControlPlaneNode> nodes) => string.Join(", ", nodes.Select(node => node.Metadata.Name));

    private async Task<List<ControlPlaneNode>> FindAsync(IEnumerable<string> names, CancellationToken cancellationToken)
    {
        var nodes = new List<ControlPlaneNode>();
        foreach (var name in names.Distinct(StringComparer.Ordinal))
            nodes.Add(await new NodePoolAssigner(api).NodeAsync(name, cancellationToken));
        return nodes;
    }

    private Task<ControlPlaneNode> SetAsync(ControlPlaneNode node, RebootRequest? request, CancellationToken cancellationToken)
    {
        var patch = NodePatch.Of("reboot", request, ApiJson.Default.RebootRequest);
        return ApiErrorTranslator.ExplainAsync(() => api.MergePatchAsync(ResourceTypes.ControlPlaneNodes, node, patch, cancellationToken));
    }

    /// <returns>A progress message; null when every node has finished its reboot.</returns>
    private async Task<string?> ProgressAsync(Dictionary<string, string> ids, CancellationToken cancellationToken)
    {
        var open = new List<ControlPlaneNode>();
        foreach (var (name, id) in ids)
        {
            var node = await api.TryGetAsync(ResourceTypes.ControlPlaneNodes, null, name, cancellationToken);
            if (node is not null && node.Spec.Reboot?.Id == id)
                open.Add(node);
            else if (node?.Status?.Machine?.Rebooted != id)
                throw new CpctlException(ExitCode.Failed, $"{name} did not reboot", "the request was withdrawn", "Run the command again.");
        }

        return open.MaxBy(node => node.Spec.Drain is not null) is { } first ? EscapedText.OfLine(DrainProgress.Of(first)!) : null;
    }
}
