using System.Text.Json.Nodes;
using Cpctl.Recovery.Objects;

namespace Cpctl.Recovery.ObjectRestore;

/// <summary>Judges from a workload's status whether its pods are created. They need not be scheduled or ready. Pure.</summary>
internal static class WorkloadPods
{
    /// <summary>Whether the workload has fewer pods than it wants, and also fewer than it had in the backup.</summary>
    public static bool AreMissing(ApiObject past, ApiObject live) => Made(live) < Math.Min(Wanted(live), Made(past));

    /// <summary>Whether the workload had fewer pods than desired in the backup, for example because of a quota.</summary>
    public static bool WereShort(ApiObject past) => Made(past) < Wanted(past);

    /// <summary>Whether a controller has written the workload's status.</summary>
    public static bool IsObserved(ApiObject live) =>
        (live.Text("status", "observedGeneration") ?? live.Text("status", "startTime")) is not null;

    /// <param name="failures">The FailedCreate Events of the workload's namespace.</param>
    /// <returns>Why the controller does not create the pods; null if it does not say.</returns>
    public static string? Reason(ApiObject live, IEnumerable<JsonObject> failures) =>
        ObjectJson
            .Items(ObjectJson.At(live.Json, "status", "conditions"))
            .Where(condition => (string?)condition["type"] == "ReplicaFailure")
            .Concat(failures.Where(failure => (string?)ObjectJson.At(failure, "involvedObject", "uid") == live.Text("metadata", "uid")))
            .Select(one => (string?)one["message"])
            .LastOrDefault()
        ?? (live.Text("spec", "paused") == "true" ? "it is paused" : null);

    private static long Made(ApiObject obj) =>
        obj.Kind.Id switch
        {
            "deployments.apps" or "replicasets.apps" or "statefulsets.apps" or "replicationcontrollers" => Status(obj, "replicas"),
            "daemonsets.apps" => Status(obj, "currentNumberScheduled"),
            "jobs.batch" => Status(obj, "active") + Status(obj, "succeeded") + Status(obj, "failed"),
            _ => 0,
        };

    private static long Wanted(ApiObject obj) =>
        obj.Kind.Id switch
        {
            "daemonsets.apps" => IsObserved(obj) ? Status(obj, "desiredNumberScheduled") : 1,
            "jobs.batch" => obj.Text("spec", "suspend") == "true" ? 0 : 1,

            // An ordered StatefulSet creates its second pod only when the first is ready.
            "statefulsets.apps" when obj.Text("spec", "podManagementPolicy") != "Parallel" => Math.Min(Replicas(obj), 1),
            _ => Replicas(obj),
        };

    private static long Replicas(ApiObject obj) => AdmissionRules.Number(obj.Text("spec", "replicas")) ?? 1;

    private static long Status(ApiObject obj, string field) => AdmissionRules.Number(obj.Text("status", field)) ?? 0;
}
