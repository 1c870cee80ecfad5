using System.Net;
using System.Text.Json.Nodes;
using Cpctl.Api.Contract.Resources;
using Cpctl.KubeClient;
using Cpctl.KubeClient.Http;
using Cpctl.KubeClient.Resilience;
using Cpctl.Recovery.Objects;
using static Cpctl.Recovery.Rehearsal.WorkloadSnapshot;

namespace Cpctl.Recovery.Rehearsal;

/// <summary>Observes a copy of the cluster before and after its controllers run. It writes, so never use it on a live cluster.</summary>
internal static class ClusterCopyObserver
{
    /// <summary>The name and field manager of the test workloads, which have no pods. Their status shows that controllers work.</summary>
    public const string Canary = "cpctl-rehearsal-canary";

    private const int SamplesOfBuiltInKind = 30;
    private const int SamplesOfCustomKind = 3;

    private static readonly TimeSpan SettleLimit = TimeSpan.FromMinutes(2);

    /// <summary>The prefixes of Kubernetes' own field managers, ignored because an upgrade moves them to newer API versions.</summary>
    private static readonly string[] OwnManagers = ["kube-apiserver", "kube-controller", "kube-scheduler", "kubelet", "api-priority-and"];

    /// <summary>Refusals that depend on how far the API server has filled its caches, and say nothing about the object.</summary>
    private static readonly string[] ChanceRefusals = ["not yet synced", "already allocated"];

    private static readonly ObjectKind[] CanaryKinds =
    [
        new("apps", "v1", "Deployment", "deployments", IsNamespaced: true),
        new("apps", "v1", "StatefulSet", "statefulsets", IsNamespaced: true),
        new("apps", "v1", "DaemonSet", "daemonsets", IsNamespaced: true),
    ];

    /// <summary>Lists every kind, and validates samples. The controller manager must not have started yet.</summary>
    public static async Task<ClusterCopyContentSummary> BeforeAsync(KubernetesClient client, CancellationToken cancellationToken)
    {
        var reader = await ObjectReader.OpenAsync(client, null, cancellationToken);
        var workloads = new WorkloadSnapshot();
        var contents = new ClusterCopyContentSummary
        {
            Apis = reader.BuiltInVersions,
            Unreadable = reader.Unreadable,
            Workloads = workloads,
        };
        var shapes = new Dictionary<string, Dictionary<int, ObjectName>>(StringComparer.Ordinal);
        await reader.VisitMetadataAsync(Of(), Visit, cancellationToken);

        // A kind may fail once because the API server is still setting up its storage.
        if (reader.Unreadable.Keys.ToArray() is { Length: > 0 } failed)
        {
            reader.Unreadable.Clear();
            await reader.VisitMetadataAsync(Of(failed), Visit, cancellationToken);
        }

        foreach (var name in shapes.Values.SelectMany(some => some.Values))
        {
            if (await reader.TryGetAsync(name, cancellationToken) is not { } sample)
                continue;
            contents.Samples[name] = sample;

            // Dry-run a create as well as an update, because an update tolerates many invalid values that are already stored.
            var fresh = sample.Copy();
            fresh.Metadata.Remove("resourceVersion");
            await DryRunAsync(name, "update", HttpMethod.Put, sample.Path, sample.Json);
            await DryRunAsync(name, "create", HttpMethod.Post, sample.Kind.Path(name.Namespace), fresh.Json);
        }

        await reader.VisitMetadataAsync(Of("nodes", ObjectKind.Namespaces), workloads.Add, cancellationToken);
        await reader.VisitAsync(Of("pods", Deployments, StatefulSets, DaemonSets, CronJobs), workloads.Add, cancellationToken);
        return contents;

        void Visit(ApiObject obj)
        {
            contents.Counts[obj.Kind.Id] = contents.Counts.GetValueOrDefault(obj.Kind.Id) + 1;
            foreach (var version in WrittenVersions(obj))
            {
                contents.Written.TryAdd((obj.Kind.Id, version), []);
                contents.Written[(obj.Kind.Id, version)].Add(obj.Name);
            }

            shapes.TryAdd(obj.Kind.Id, []);
            var limit = obj.Kind.IsCustom || obj.Kind.Id == ObjectKind.Definitions ? SamplesOfCustomKind : SamplesOfBuiltInKind;
            if (shapes[obj.Kind.Id].Count < limit)
                shapes[obj.Kind.Id].TryAdd(Shape(obj), obj.Name);
        }

        async Task DryRunAsync(ObjectName name, string verb, HttpMethod method, string path, JsonObject body)
        {
            try
            {
                await client.WriteAsync(method, $"{path}?dryRun=All", body, Canary, cancellationToken);
                contents.DryRuns[(name, verb)] = null;
            }
            catch (KubernetesApiException e)
            {
                // AlreadyExists means that the object is valid, because the API server validates it before it checks the name.
                var isInvalid = e.Status is HttpStatusCode.UnprocessableEntity or HttpStatusCode.BadRequest;
                if (e.IsAlreadyExists || (isInvalid && !ChanceRefusals.Any(text => e.Message.Contains(text, StringComparison.Ordinal))))
                    contents.DryRuns[(name, verb)] = isInvalid ? e.ServerMessage : null;
            }
        }
    }

    /// <summary>
    /// Waits until the controllers have settled. Each round edits the canary workloads, which the controllers queue behind all earlier
    /// work. They have settled once they have observed the edit, and have deleted and rolled out nothing more since the previous round.
    /// </summary>
    public static async Task<ClusterCopyObservation> AfterAsync(
        KubernetesClient client,
        ClusterCopyContentSummary before,
        TimeProvider time,
        CancellationToken cancellationToken
    )
    {
        var reader = await ObjectReader.OpenAsync(client, null, cancellationToken);
        var (round, changes, after) = (1, -1, before.Workloads);
        var polling = new Polling(time, TimeSpan.FromMilliseconds(500));
        var unsettled = await polling.TryUntilAsync(SettleLimit, CheckAsync, null, cancellationToken);
        return new(before, unsettled is null ? after : await ReadAsync(cancellationToken)) { Unsettled = unsettled };

        async Task<string?> CheckAsync(CancellationToken token)
        {
            string? waiting = null;
            foreach (var kind in CanaryKinds)
                waiting = await ApplyCanaryAsync(client, kind, round, token) ?? waiting;
            if (waiting is not null)
                return waiting;
            after = await ReadAsync(token);
            var earlier = changes;
            changes = before.Workloads.Deleted(after).Count() + before.Workloads.RolledOut(after).Count();
            round++;
            return changes == earlier ? null : "the controllers were still changing workloads";
        }

        async Task<WorkloadSnapshot> ReadAsync(CancellationToken token)
        {
            var snapshot = new WorkloadSnapshot();
            reader.Unreadable.Clear();
            await reader.VisitMetadataAsync(Of("pods", "nodes"), snapshot.Add, token);
            await reader.VisitAsync(Of(Deployments, StatefulSets, DaemonSets), snapshot.Add, token);

            // A list that failed must not look as if its objects were deleted.
            return reader.Unreadable.Keys.FirstOrDefault(kind => !before.Unreadable.ContainsKey(kind)) is { } lost
                ? throw new KubernetesTransportException($"The copy no longer lists {lost}: {reader.Unreadable[lost]}", null)
                : snapshot;
        }
    }

    /// <returns>Null if the kind's controller has observed this round's edit of the canary; otherwise the reason to wait.</returns>
    private static async Task<string?> ApplyCanaryAsync(KubernetesClient client, ObjectKind kind, int round, CancellationToken token)
    {
        var replicas = kind.Id == DaemonSets ? "" : "\"replicas\": 0,";
        var canary = StrictJson.Parse(
            $$"""
            { "apiVersion": "apps/v1", "kind": "{{kind.Kind}}", "metadata": { "name": "{{Canary}}" },
              "spec": { {{replicas}} "selector": { "matchLabels": { "{{Canary}}": "{{kind.Kind}}" } },
                "template": { "metadata": { "labels": { "{{Canary}}": "{{kind.Kind}}", "round": "{{round}}" } },
                  "spec": { "nodeSelector": { "{{Canary}}": "none" }, "containers": [{ "name": "none", "image": "none" }] } } } }
            """
        )!;
        try
        {
            var stored = await client.ApplyAsync(kind.Path("kube-system", Canary), canary.AsObject(), Canary, force: true, token);
            var isSeen = (long?)stored["status"]?["observedGeneration"] == (long?)stored["metadata"]?["generation"];
            return isSeen ? null : $"the {kind.Kind} controller did not act on a test object";
        }
        catch (KubernetesApiException e)
        {
            return $"the API server refused a test {kind.Kind}: {e.Message}";
        }
    }

    private static ObjectSelection Of(params string[] kinds) => new([], kinds, [], null);

    private static IEnumerable<string> WrittenVersions(ApiObject obj) =>
        ObjectJson
            .Items(obj.Metadata["managedFields"])
            .Where(entry => !OwnManagers.Any(own => $"{entry["manager"]}".StartsWith(own, StringComparison.Ordinal)))
            .Append<JsonNode?>(StrictJson.TryParse(obj.Text("metadata", "annotations", "kubectl.kubernetes.io/last-applied-configuration")))
            .Select(source => ObjectJson.At(source, "apiVersion")?.ToString())
            .OfType<string>()
            .Distinct(StringComparer.Ordinal);

    /// <summary>
    /// Hashes the names of the fields that clients have set, to pick samples that differ in structure. It reads managedFields, which are
    /// stored, so both releases pick the same samples. Keys of list items, labels and data are ignored: they would make every hash unique.
    /// </summary>
    private static int Shape(ApiObject obj)
    {
        return ObjectJson
            .Items(obj.Metadata["managedFields"])
            .SelectMany(entry => Fields(entry["fieldsV1"]))
            .Distinct(StringComparer.Ordinal)
            .Aggregate(0, (hash, name) => hash ^ StringComparer.Ordinal.GetHashCode(name));

        static IEnumerable<string> Fields(JsonNode? node) =>
            (node as JsonObject ?? [])
                .Where(one => one.Key is not ("f:metadata" or "f:status" or "f:data" or "f:binaryData" or "f:selector"))
                .SelectMany(one => Fields(one.Value).Append(one.Key))
                .Where(key => key.StartsWith("f:", StringComparison.Ordinal));
    }
}
