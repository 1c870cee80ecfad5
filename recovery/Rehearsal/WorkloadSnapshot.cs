using System.Text.Json.Nodes;
using Cpctl.Recovery.Objects;

namespace Cpctl.Recovery.Rehearsal;

/// <summary>A summary of the pods, workloads and nodes in a rehearsal's copy of the cluster at one moment.</summary>
internal sealed class WorkloadSnapshot
{
    public const string Deployments = "deployments.apps";
    public const string StatefulSets = "statefulsets.apps";
    public const string DaemonSets = "daemonsets.apps";
    public const string CronJobs = "cronjobs.batch";

    /// <summary>The pods that are not being deleted, by uid. Pods of Jobs and mirror pods are left out.</summary>
    public Dictionary<string, PodSummary> Pods { get; } = new(StringComparer.Ordinal);

    public Dictionary<ObjectName, WorkloadSummary> Workloads { get; } = [];

    /// <summary>The label and taint keys in the scheduling rules of each workload and its pods, as "label KEY" or "taint KEY".</summary>
    public Dictionary<ObjectName, HashSet<string>> NamedKeys { get; } = [];

    /// <summary>The keys of all nodes' labels, as "label KEY".</summary>
    public HashSet<string> NodeKeys { get; } = new(StringComparer.Ordinal);

    /// <summary>The nodes and the namespaces that are not being deleted.</summary>
    public HashSet<ObjectName> Lasting { get; } = [];

    public void Add(ApiObject obj)
    {
        if (obj.IsBeingDeleted || obj.Name.Name == ClusterCopyObserver.Canary)
            return;
        switch (obj.Kind.Id)
        {
            case "nodes":
                NodeKeys.UnionWith(Labels(obj.Metadata["labels"]));
                Lasting.Add(obj.Name);
                break;
            case ObjectKind.Namespaces:
                Lasting.Add(obj.Name);
                break;
            case "pods":
                AddPod(obj);
                break;
            case CronJobs:
                AddKeys(obj.Name, ObjectJson.At(obj.Json, "spec", "jobTemplate", "spec", "template", "spec"));
                break;
            case Deployments or StatefulSets or DaemonSets:
                var status = obj.Json["status"];
                Workloads[obj.Name] = new(
                    obj.Kind.Id == Deployments
                        ? obj.Text("metadata", "annotations", "deployment.kubernetes.io/revision")
                        : obj.Text("status", "updateRevision"),
                    ((int?)status?["currentNumberScheduled"] ?? 0) - ((int?)status?["updatedNumberScheduled"] ?? 0),
                    obj.Text("spec", "updateStrategy", "type") == "OnDelete"
                );
                AddKeys(obj.Name, ObjectJson.At(obj.Json, "spec", "template", "spec"));
                break;
        }
    }

    /// <summary>
    /// The workloads that have begun to roll out since this snapshot. A new ControllerRevision alone does not prove a rollout: a DaemonSet
    /// keeps pods of an older revision if their template generation matches its own.
    /// </summary>
    public IEnumerable<ObjectName> RolledOut(WorkloadSnapshot later) =>
        from one in Workloads
        let now = later.Workloads.GetValueOrDefault(one.Key) ?? one.Value
        where now.Revision != one.Value.Revision || now.Outdated > one.Value.Outdated
        select one.Key;

    /// <summary>The pods deleted since this snapshot, except those already due to go with a rollout, their node or namespace.</summary>
    public IEnumerable<PodSummary> Deleted(WorkloadSnapshot later) =>
        from pod in Pods
        group pod by pod.Value.Owner into siblings
        // Skip an owner whose pods have several revisions, because its rollout was already under way.
        where siblings.DistinctBy(pod => pod.Value.Revision).Take(2).Count() == 1
        from sibling in siblings
        where !later.Pods.ContainsKey(sibling.Key) && Lasting.Contains(new(ObjectKind.Namespaces, null, sibling.Value.Name.Namespace!))
        where sibling.Value.Node is null || Lasting.Contains(new("nodes", null, sibling.Value.Node))
        select sibling.Value;

    private static IEnumerable<string> Labels(JsonNode? map) => (map as JsonObject ?? []).Select(label => $"label {label.Key}");

    /// <summary>Finds the label keys in affinities and spread constraints, at any depth.</summary>
    private static IEnumerable<string> Terms(JsonNode? node) =>
        node switch
        {
            JsonArray items => items.SelectMany(Terms),
            JsonObject fields => fields.SelectMany(one => IsKey(one.Key) ? [$"label {one.Value}"] : Terms(one.Value)),
            _ => [],
        };

    private static bool IsKey(string name) => name is "key" or "topologyKey";

    private void AddPod(ApiObject pod)
    {
        var controller = pod.Owners.FirstOrDefault(one => (bool?)one["controller"] == true);
        var (kind, name) = ((string?)controller?["kind"], (string?)controller?["name"] ?? "");
        if (kind is "Job" or "Node" || pod.Text("status", "phase") is "Succeeded" or "Failed")
            return;
        var hash = Label("pod-template-hash");
        var owner = kind switch
        {
            null => pod.Name,
            "ReplicaSet" when hash is not null && name.EndsWith($"-{hash}", StringComparison.Ordinal) => Named(
                Deployments,
                name[..^(hash.Length + 1)]
            ),
            "StatefulSet" => Named(StatefulSets, name),
            "DaemonSet" => Named(DaemonSets, name),
            _ => Named(kind, name),
        };
        var revision = hash ?? Label("pod-template-generation") ?? Label("controller-revision-hash");
        Pods[pod.Text("metadata", "uid")!] = new(pod.Name, owner, revision, pod.Text("spec", "nodeName"));
        AddKeys(owner, pod.Json["spec"]);

        string? Label(string key) => pod.Text("metadata", "labels", key);

        ObjectName Named(string ownerKind, string ownerName) => new(ownerKind, pod.Name.Namespace, ownerName);
    }

    private void AddKeys(ObjectName owner, JsonNode? spec)
    {
        if (!NamedKeys.TryGetValue(owner, out var keys))
            NamedKeys[owner] = keys = new(StringComparer.Ordinal);
        keys.UnionWith(Labels(spec?["nodeSelector"]).Concat(Terms(spec?["affinity"])).Concat(Terms(spec?["topologySpreadConstraints"])));
        keys.UnionWith(ObjectJson.Items(spec?["tolerations"]).Select(toleration => $"taint {toleration["key"]}"));
    }
}

/// <param name="Owner">The pod's workload or other controller; the pod itself if it has none.</param>
internal sealed record PodSummary(ObjectName Name, ObjectName Owner, string? Revision, string? Node);

/// <param name="Revision">The revision to which a Deployment or a StatefulSet updates its pods.</param>
/// <param name="Outdated">How many pods a DaemonSet has yet to update.</param>
/// <param name="IsOnDelete">Whether the workload replaces a pod only when someone else deletes it.</param>
internal sealed record WorkloadSummary(string? Revision, int Outdated, bool IsOnDelete);
