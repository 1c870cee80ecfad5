using System.Text.Json.Nodes;
using Cpctl.Api.Contract.Resources;
using Cpctl.Api.Contract.Status;
using Cpctl.KubeClient;
using Cpctl.KubeClient.Runtime;
using Microsoft.Extensions.Logging;

namespace Cpctl.Cluster.Nodes;

/// <summary>
/// Copies a control-plane node's new IP address into its spec, where clients and etcd members look it up. The change is refused while a
/// machine still answers as that node at the old address. Runs in the leading operator.
/// </summary>
public sealed partial class NodeAddressController : KeyedController<string>
{
    /// <summary>
    /// How long status.duplicate, the report of a cloned machine, stays without renewal. The clone renews it every few seconds.
    /// </summary>
    internal static readonly TimeSpan DuplicateLifetime = TimeSpan.FromSeconds(45);

    private static readonly TimeSpan Recheck = TimeSpan.FromSeconds(10);

    private readonly Dictionary<string, (DuplicateNodeStatus Record, long Since)> _duplicates = new(StringComparer.Ordinal);
    private readonly Func<string, string, CancellationToken, Task<bool>> _answers;
    private readonly ClonedMachineDetector _boots;
    private readonly IKubernetesClient _client;
    private readonly EventRecorder _events;
    private readonly Informer<ControlPlaneNode> _nodes;

    /// <summary>
    /// The refused address changes that were already reported, by node. Without this record, every heartbeat would report them again.
    /// </summary>
    private readonly Dictionary<string, string> _refused = new(StringComparer.Ordinal);

    /// <summary>Creates the controller. The caller runs the informer.</summary>
    /// <param name="answers">Whether a node, given by its name, answers at an address (<see cref="DuplicateNodeProbe"/>).</param>
    public NodeAddressController(
        IKubernetesClient client,
        EventRecorder events,
        Informer<ControlPlaneNode> nodes,
        Func<string, string, CancellationToken, Task<bool>> answers,
        TimeProvider time,
        ILogger<NodeAddressController> logger
    )
        : base(Declaration.Name, time, logger)
    {
        _client = client;
        _answers = answers;
        _boots = new ClonedMachineDetector(time);
        _events = events;
        _nodes = nodes;
        nodes.Subscribe(change => _boots.Observe(change.Object.Metadata.Name!, change.Previous?.Status, change.Object.Status));
        FollowEach(nodes, node => node.Metadata.Name!);
    }

    public static ControllerAccessDeclaration Declaration { get; } =
        new("node-addresses", Reads: [], Writes: [MultiWriterDeclarations.NodeAddress, MultiWriterDeclarations.NodeDuplicate]);

    protected override IEnumerable<string> InitialKeys => _nodes.List().Select(node => node.Metadata.Name!);

    public override async Task<ReconcileResult> ReconcileAsync(string name, CancellationToken cancellationToken)
    {
        if (_nodes.Get(null, name) is not { } node)
        {
            _boots.Forget(name);
            return ReconcileResult.Done;
        }

        if (_boots.TakeSecond(name) is { } second)
        {
            await PatchStatusAsync(name, DuplicateNodePatchBuilder.Seen(node.Spec.Ip, Time.GetUtcNow(), second), cancellationToken);
            return ReconcileResult.After(Recheck);
        }

        var (address, refusal) = NodeAddressChangePlanner.For(node, _nodes.List());
        if (refusal is not null)
            TrackedWorkAttempt.Fail($"the new address of {name} is refused: {refusal}", "Give each machine an address of its own.");

        var isDuplicate = address is not null && await _answers(name, node.Spec.Ip, cancellationToken);
        if (isDuplicate)
        {
            if (node.Status!.Duplicate?.Address != address)
                await PatchStatusAsync(name, DuplicateNodePatchBuilder.Seen(address!, Time.GetUtcNow()), cancellationToken);
            (address, refusal) = (null, $"a second machine claims {name} at {address}, but {name} still answers at {node.Spec.Ip}");
        }

        if (address is not null)
        {
            var patch = new JsonObject { ["spec"] = new JsonObject { ["ip"] = address } };
            await _client.MergePatchAsync(ResourceTypes.ControlPlaneNodes, null, name, patch, cancellationToken);
            LogChanged(Logger, name, node.Spec.Ip, address);
            await _events.RecordAsync(
                node,
                EventSeverity.Normal,
                EventReasons.AddressChanged,
                $"from {node.Spec.Ip} to {address}",
                cancellationToken
            );
        }
        else if (refusal is null)
        {
            _refused.Remove(name);
        }
        else if (_refused.GetValueOrDefault(name) != refusal)
        {
            _refused[name] = refusal;
            LogRefused(Logger, name, refusal);
            await _events.RecordAsync(node, EventSeverity.Warning, EventReasons.AddressRefused, refusal, cancellationToken);
        }

        return isDuplicate || await KeepsDuplicateAsync(name, node, cancellationToken)
            ? ReconcileResult.After(Recheck)
            : ReconcileResult.Done;
    }

    /// <summary>
    /// Whether the node's status still reports a cloned machine. Clears the report if the clone has stopped renewing it. That is timed with
    /// this process's clock, so clock skew does not matter.
    /// </summary>
    private async Task<bool> KeepsDuplicateAsync(string name, ControlPlaneNode node, CancellationToken cancellationToken)
    {
        if (node.Status?.Duplicate is { } duplicate)
        {
            if (!_duplicates.TryGetValue(name, out var known) || known.Record != duplicate)
                _duplicates[name] = known = (duplicate, Time.GetTimestamp());
            if (Time.GetElapsedTime(known.Since) < DuplicateLifetime)
                return true;
            await PatchStatusAsync(name, DuplicateNodePatchBuilder.Gone(), cancellationToken);
        }

        _duplicates.Remove(name);
        return false;
    }

    private Task<ControlPlaneNode> PatchStatusAsync(string name, JsonObject patch, CancellationToken cancellationToken) =>
        _client.MergePatchStatusAsync(ResourceTypes.ControlPlaneNodes, null, name, patch, cancellationToken);

    [LoggerMessage(4121, LogLevel.Information, "The address of node {Name} changed from {Old} to {Address}.")]
    private static partial void LogChanged(ILogger logger, string name, string old, string address);

    [LoggerMessage(4122, LogLevel.Warning, "The address that node {Name} reports is rejected: {Reason}.")]
    private static partial void LogRefused(ILogger logger, string name, string reason);
}
