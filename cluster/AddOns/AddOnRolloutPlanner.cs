using System.Text.Json.Nodes;
using Cpctl.Api.Contract.Resources;
using Cpctl.Api.Contract.Status;
using Cpctl.Cluster.Dns;
using Cpctl.Cluster.Manifests;
using Cpctl.KubeClient;
using Cpctl.StaticPods.Rollouts;

namespace Cpctl.Cluster.AddOns;

/// <summary>Observes kube-proxy and DNS, and decides which objects are applied for them. It writes nothing.</summary>
/// <param name="nodes">Lists all Nodes.</param>
/// <param name="kubeProxy">Renders kube-proxy; null while it must stay as it is.</param>
/// <param name="dns">Renders the DNS manifests; null while they must stay as they are.</param>
public sealed class AddOnRolloutPlanner(
    IKubernetesClient client,
    Func<IReadOnlyList<KubeNode>> nodes,
    Func<ControlPlane, CancellationToken, Task<ManifestSet?>> kubeProxy,
    Func<ControlPlaneSpec, ManifestSet?> dns,
    TimeProvider time
)
{
    /// <summary>
    /// For each node, the time since which it has lacked a kube-proxy pod in this rollout. A newly elected operator restarts these timers.
    /// </summary>
    private volatile Dictionary<string, DateTimeOffset> _withoutPod = [];

    /// <summary>Returns the objects of kube-proxy and DNS that the manifests controller should apply now, as one set for each.</summary>
    public async Task<IReadOnlyList<LoadedManifestSet>> ReadSetsAsync(ControlPlane controlPlane, CancellationToken cancellationToken) =>
        [.. (await DecideAsync(controlPlane, cancellationToken)).SelectMany(decision => decision.Sets)];

    internal async Task<AddOnRolloutDecision[]> DecideAsync(ControlPlane controlPlane, CancellationToken cancellationToken) =>
        [
            await DecideAsync(AddOnDefinition.KubeProxy, controlPlane, await kubeProxy(controlPlane, cancellationToken), cancellationToken),
            await DecideAsync(AddOnDefinition.Dns, controlPlane, dns(controlPlane.Spec), cancellationToken),
        ];

    private async Task<AddOnRolloutDecision> DecideAsync(
        AddOnDefinition addOn,
        ControlPlane cluster,
        ManifestSet? set,
        CancellationToken cancellationToken
    )
    {
        var live = await client.TryGetAsync(addOn.Reference, cancellationToken);
        if (set is { Objects.Count: 0 })
        {
            // The spec disables the add-on. Delay kube-proxy's removal while the spec is invalid or rollouts are paused. DNS needs no such
            // delay, because it is not removed until a user deletes its ConfigMap.
            var isOwn =
                addOn == AddOnDefinition.KubeProxy && (string?)live?["metadata"]?["labels"]?[ManifestApplyPreparer.Label] == addOn.Set;
            return isOwn && BatchRolloutHold.OfSpec(cluster) is { } hold
                ? new([new(addOn.Set, null, $"{addOn.Set} is not removed yet: {hold.Reason}")], Line(hold, 0, 0))
                : new([], null);
        }

        if (set is null || BatchRolloutHold.Judgement(cluster) == ConditionStatus.False)
        {
            return new(
                BuiltInManifestSets.Loaded(addOn.Set, null),
                Line(new BatchRolloutStep.RolloutWaiting("it waits for a valid spec and its revision"), 0, 0)
            );
        }

        var rendered = set.Objects.Single(obj => (string?)obj["kind"] == addOn.Kind);
        var wanted = AddOnRolloutState.Rendered(rendered);
        var present = live is null ? null : AddOnRolloutState.Live(live);
        var isOnTrial = present?.Previous is not null && present.Id == wanted.Id;
        var pods = isOnTrial
            ? await client.ListAllAsync(ResourceTypes.Pods, AddOnDefinition.Namespace, addOn.Selector, cancellationToken)
            : [];
        var limit = GoDuration.Parse(cluster.Spec.Rollout.VerifyTimeout);
        var (all, now) = (nodes(), time.GetUtcNow());
        var withoutPod = isOnTrial && addOn.IsDaemonSet ? AddOnPodRolloutInputs.WithoutPod(pods, all, _withoutPod, now) : [];
        if (addOn.IsDaemonSet)
            _withoutPod = withoutPod;
        var members = isOnTrial ? AddOnPodRolloutInputs.Of(wanted.Id!, pods, all, withoutPod, limit, now) : [];
        var (state, step) = AddOnTemplatePlanner.Next(addOn, cluster, wanted, live, members);
        var surges = !addOn.IsDaemonSet && present is { Previous: null } && state.Previous is not null;
        var obstacle = surges ? await DnsCapacityCheck.ObstacleAsync(client, live!, rendered, all, cancellationToken) : null;
        if (obstacle is not null)
            (state, step) = (present!, new BatchRolloutStep.RolloutWaiting(obstacle));

        var total = isOnTrial ? members.Count : (live is null ? null : WorkloadPodCounts.Of(live))?.Desired ?? 0;
        var updated = step is BatchRolloutStep.RolloutComplete ? total : members.Count(member => member.Has(wanted.Id));
        if (step is BatchRolloutStep.RolloutComplete && cluster.Status?.Version != cluster.Spec.Version)
            step = new BatchRolloutStep.RolloutWaiting("its version follows the API servers'");

        // Keep the live ConfigMap until the rollout is complete, because old pods that mount it would read the new data on a restart.
        var kept =
            state == wanted
                ? null
                : await client.TryGetAsync(ResourceTypes.ConfigMaps, AddOnDefinition.Namespace, addOn.ConfigMap, cancellationToken);
        return new(BuiltInManifestSets.Loaded(addOn.Set, set with { Objects = [.. set.Objects.Select(Adapt)] }), Line(step, updated, total))
        {
            Unapplied = state.Key == present?.Key ? null : $"{addOn.Name} {state.Key}",
            IsOnTrial = state.Previous is not null,
            LacksRoom = obstacle is not null,
            Replace =
                addOn.IsDaemonSet && step is BatchRolloutStep.Assign give && IsObserved(live!)
                    ? [.. pods.Where(pod => give.Nodes.Contains(pod.Spec?.NodeName, StringComparer.Ordinal))]
                    : [],
        };

        BatchRolloutSummary Line(BatchRolloutStep of, int done, int count) =>
            BatchRolloutTracker.Line(addOn.Name, cluster, of, done, count, []);

        JsonObject Adapt(JsonObject obj) =>
            (string?)obj["kind"] == addOn.Kind ? state.On(addOn, obj)
            : (string?)obj["kind"] == "ConfigMap" && kept?.Data is { } data ? WithData(obj, data)
            : obj;
    }

    /// <summary>
    /// Whether the workload's controller has seen the current template. Before that, it would recreate a pod from the old template.
    /// </summary>
    private static bool IsObserved(JsonObject workload) =>
        ((long?)workload["status"]?["observedGeneration"] ?? 0) >= ((long?)workload["metadata"]?["generation"] ?? 0);

    private static JsonObject WithData(JsonObject configMap, IEnumerable<KeyValuePair<string, string>> data)
    {
        var copy = configMap.DeepClone().AsObject();
        copy["data"] = new JsonObject(data.Select(file => KeyValuePair.Create(file.Key, (JsonNode?)file.Value)));
        return copy;
    }
}

/// <summary>The next step in the rollout of kube-proxy or DNS: the manifests to apply and the pods to replace.</summary>
/// <param name="Sets">The manifest sets that the manifests controller should apply.</param>
/// <param name="Line">The add-on's progress; null if cpctl does not run it.</param>
internal sealed record AddOnRolloutDecision(IReadOnlyList<LoadedManifestSet> Sets, BatchRolloutSummary? Line)
{
    /// <summary>Identifies the rollout state that has yet to be applied to the workload; null if the workload already has it.</summary>
    public string? Unapplied { get; init; }

    public bool IsOnTrial { get; init; }

    /// <summary>Whether the add-on's rollout waits for free capacity on the nodes. No watch reports that, so it must be polled.</summary>
    public bool LacksRoom { get; init; }

    /// <summary>The add-on's pods that the rollout replaces now.</summary>
    public IReadOnlyList<Pod> Replace { get; init; } = [];
}
