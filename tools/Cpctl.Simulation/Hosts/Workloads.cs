using System.Text.Json.Nodes;
using Cpctl.Api.Contract.Text;
using Cpctl.Simulation.Kernel;
using Cpctl.Simulation.Kubernetes;

namespace Cpctl.Simulation.Hosts;

/// <summary>Keeps the pods of DaemonSets and Deployments, and schedules pods. No ReplicaSet is stored.</summary>
internal static class Workloads
{
    private const string Template = "pod-template-hash";

    public static void Sync(ClusterView view, SimulatedProcess process)
    {
        var api = view.Objects;
        var owned = view.Pods.SelectMany(pods => pods).ToLookup(pod => $"{pod.Owner()?["uid"]}", StringComparer.Ordinal);
        var owners = new HashSet<string>(StringComparer.Ordinal);
        foreach (var plural in new[] { "daemonsets", "deployments" })
        {
            foreach (var workload in api.List(plural).Select(one => one.Copy()).ToList())
            {
                var uid = $"{workload["metadata"]!["uid"]}";
                owners.Add(uid);
                Roll(api, process, workload, plural == "daemonsets", [.. owned[uid]]);
                api.Put(plural, workload);
            }
        }

        foreach (var pod in owned.Where(pods => !owners.Contains(pods.Key)).SelectMany(pods => pods))
        {
            if (!pod.IsDeleted() && pod["metadata"]!["labels"]?[Template] is not null)
                Delete(api, process, pod);
        }
    }

    /// <summary>Binds each pending pod to the node with the fewest pods among those that take it.</summary>
    public static void Schedule(ClusterView view, SimulatedProcess process)
    {
        foreach (var pod in view.Pods[""].Select(one => one.Copy()))
        {
            var node = view.Objects.List("nodes").Where(one => Takes(one, pod)).MinBy(one => view.Pods[one.Name()].Count());
            if (node is not null)
                pod.At("spec")["nodeName"] = node.Name();
            pod.SetCondition("PodScheduled", node is null ? "False" : "True", node is null ? "Unschedulable" : "", process.Machine.Now);
            view.Objects.Put("pods", pod);
        }

        static bool Takes(JsonObject node, JsonObject pod) =>
            node.IsReady()
            && node["spec"]?["unschedulable"]?.ToString() != "true"
            && (node["spec"]?["taints"])
                .Items()
                .All(taint => pod["spec"]!["tolerations"].Items().Any(one => one["key"] is null || $"{one["key"]}" == $"{taint["key"]}"));
    }

    /// <summary>Takes one step of a rolling update, and sets the workload's status.</summary>
    private static void Roll(ApiObjects api, SimulatedProcess process, JsonObject workload, bool isDaemonSet, List<JsonObject> pods)
    {
        var spec = workload.At("spec");
        var hash = Json.Hash(spec["template"]!.ToJsonString())[..10];
        var live = pods.FindAll(pod => !pod.IsDeleted());
        var old = live.Where(pod => $"{pod["metadata"]!["labels"]?[Template]}" != hash).OrderBy(pod => pod.IsReady()).ToList();
        var (ready, updated) = (live.Count(pod => pod.IsReady()), live.Count - old.Count);
        var nodes = isDaemonSet ? api.List("nodes").Select(node => node.Name()).ToList() : [];
        var desired = isDaemonSet ? nodes.Count : spec["replicas"].Number(1);
        var rolls = spec["paused"]?.ToString() != "true" && spec["updateStrategy"]?["type"]?.ToString() != "OnDelete";

        // A DaemonSet lets a tenth of its pods be unavailable. A Deployment lets none be, and surges by one.
        var spare = ready - desired + (isDaemonSet ? (desired + 9) / 10 : 0);
        foreach (var pod in old.Where(pod => rolls && (!pod.IsReady() || spare-- > 0)))
            Delete(api, process, pod);
        foreach (var pod in live.Except(old).OrderBy(pod => pod.IsReady()).Take(isDaemonSet ? 0 : updated - desired))
            Delete(api, process, pod);
        var missing = isDaemonSet
            ? nodes.Except(pods.Select(pod => pod.NodeName()), StringComparer.Ordinal)
            : Enumerable.Repeat<string?>(null, Math.Max(0, Math.Min(desired - updated, desired + (rolls ? 1 : 0) - live.Count)));
        foreach (var node in missing)
        {
            var pod = spec["template"].Copy();
            var metadata = pod.At("metadata");
            (metadata["name"], metadata["namespace"]) = ($"{workload.Name()}-{process.World.Random.Next():x8}", workload.Namespace());
            metadata["ownerReferences"] = Json.Owners("apps/v1", isDaemonSet ? "DaemonSet" : "ReplicaSet", workload);
            (metadata.At("labels")[Template], pod.At("status")["phase"]) = (hash, "Pending");
            pod.At("spec")["schedulerName"] = "default-scheduler";
            if (node is not null)
                pod.At("spec")["nodeName"] = node;
            api.Put("pods", pod);
        }

        var status = workload.At("status");
        status["observedGeneration"] = workload["metadata"]!["generation"].Number(1);
        status[isDaemonSet ? "desiredNumberScheduled" : "replicas"] = isDaemonSet ? desired : live.Count;
        status[isDaemonSet ? "updatedNumberScheduled" : "updatedReplicas"] = updated;
        status[isDaemonSet ? "numberReady" : "readyReplicas"] = ready;
        status[isDaemonSet ? "numberAvailable" : "availableReplicas"] = ready;
    }

    /// <summary>Deletes a pod. One that has a node stays until its kubelet has stopped it.</summary>
    private static void Delete(ApiObjects api, SimulatedProcess process, JsonObject stored)
    {
        var pod = stored.Copy();
        pod.At("metadata")["deletionTimestamp"] = Rfc3339.Seconds(process.Machine.Now);
        if (pod.NodeName() is null)
            api.Delete("pods", pod.Namespace(), pod.Name());
        else
            api.Put("pods", pod);
    }
}
