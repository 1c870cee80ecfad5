using System.Text.Json.Nodes;
using Cpctl.Api.Contract.Resources;
using Cpctl.KubeClient;
using Cpctl.KubeClient.Runtime;
using Microsoft.Extensions.Logging;

namespace Cpctl.Cluster.History;

/// <summary>Records when operations start and end. The history is only informational. Runs in the leading operator.</summary>
public sealed class HistoryController : ControlPlaneControllerBase
{
    private static readonly TimeSpan Debounce = TimeSpan.FromMilliseconds(200);

    private readonly IKubernetesClient _client;
    private readonly Informer<ControlPlaneNode> _nodes;

    public HistoryController(
        IKubernetesClient client,
        Informer<ControlPlane> controlPlanes,
        Informer<ControlPlaneNode> nodes,
        TimeProvider time,
        ILogger<HistoryController> logger
    )
        : base(Declaration.Name, controlPlanes, Debounce, time, logger)
    {
        (_client, _nodes) = (client, nodes);
        Follow(controlPlanes, change => Differs(change, CurrentActivities.Of));
        Follow(nodes, change => Differs(change, CurrentActivities.Of));
    }

    public static ControllerAccessDeclaration Declaration { get; } =
        new(
            "history",
            Reads: ["ControlPlane", "ControlPlaneNode"],
            Writes:
            [
                new(
                    ["ConfigMap"],
                    $"{WellKnownNames.SystemNamespace}/{OperationHistory.Name}",
                    [],
                    "the last operations, for [the timeline](overview.md#the-timeline)"
                ),
            ]
        );

    protected override async Task<ReconcileResult> ReconcileAsync(ControlPlane controlPlane, CancellationToken cancellationToken)
    {
        var (now, current) = (Time.GetUtcNow(), CurrentActivities.Of(controlPlane).Concat(_nodes.List().SelectMany(CurrentActivities.Of)));
        var map = await _client.TryGetAsync(
            ResourceTypes.ConfigMaps,
            WellKnownNames.SystemNamespace,
            OperationHistory.Name,
            cancellationToken
        );
        if (
            OperationHistory.Read(map) is { } before
            && OperationHistory.Next(before, current, now) is var next
            && !next.SequenceEqual(before)
        )
        {
            var data = new JsonObject { [OperationHistory.Key] = OperationHistory.Write(next) };
            var content = ObjectManifestBuilder.OfConfigMap(OperationHistory.Name, WellKnownNames.SystemNamespace, data);
            await _client.ApplyAsync(content, "cpctl-history", cancellationToken);
        }

        return ReconcileResult.Done;
    }

    private static bool Differs<T>(InformerChange<T> change, Func<T, IEnumerable<HistoryEntry>> activities)
        where T : class, IKubeObject =>
        !activities(change.Object)
            .SequenceEqual(change is { Type: WatchEventType.Modified, Previous: { } before } ? activities(before) : []);
}
