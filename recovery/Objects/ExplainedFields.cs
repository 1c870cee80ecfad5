namespace Cpctl.Recovery.Objects;

/// <summary>The fields in which a restored object may differ from the backup, each with its reason. Pure.</summary>
internal static class ExplainedFields
{
    private static readonly string[] JobLabels = ["controller-uid", "batch.kubernetes.io/controller-uid"];

    /// <summary>Returns the backup's object with the live object's values in all fields that are expected to differ.</summary>
    /// <param name="live">The live object; null to build a create request, which omits the fields that the cluster assigns.</param>
    public static ApiObject Align(ApiObject past, ApiObject? live)
    {
        var body = past.Copy();
        foreach (var path in Assigned(past).Concat(live is null ? [] : Kept(past)))
            ObjectJson.Set(body.Json, path, ObjectJson.At(live?.Json, path));
        if (live is not null && past.Kind.Id == ObjectKind.Services)
            ServiceAddressEditor.InheritPorts(body.Json, live.Json);
        return body;
    }

    /// <summary>
    /// Whether controllers routinely change this field once the object is stored: they label and annotate objects, scale workloads,
    /// inject CA bundles, write a status that is no subresource, and list a ServiceAccount's tokens (before Kubernetes 1.24).
    /// </summary>
    public static bool IsChangedByControllers(ObjectKind kind, string path) =>
        path.StartsWith("metadata.", StringComparison.Ordinal)
        || path.StartsWith("status.", StringComparison.Ordinal)
        || path.EndsWith(".caBundle", StringComparison.Ordinal)
        || path == "spec.replicas"
        || (kind.Id == "serviceaccounts" && path.StartsWith("secrets", StringComparison.Ordinal));

    /// <summary>The fields that the cluster assigns, and that a request therefore leaves out.</summary>
    private static IEnumerable<string[]> Assigned(ApiObject obj) =>
        [
            // The API server gives each new object its identity and history.
            .. Below(["metadata"], "uid", "resourceVersion", "generation", "creationTimestamp", "selfLink"),
            .. Below(["metadata"], "deletionTimestamp", "deletionGracePeriodSeconds"),
            // A restore sets owners and field managers later, when the owners have their new uids.
            .. Below(["metadata"], "managedFields", "ownerReferences"),
            // Controllers write the status.
            .. obj.Kind.HasStatus ? Below([], "status") : [],
            .. AssignedOfKind(obj),
        ];

    private static IEnumerable<string[]> AssignedOfKind(ApiObject obj) =>
        obj.Kind.Id switch
        {
            ObjectKind.Namespaces => Below(["metadata", "labels"], "kubernetes.io/metadata.name"),

            // Kubernetes counts the revisions of a new workload from one.
            "deployments.apps" => Annotations("deployment.kubernetes.io/revision"),
            "daemonsets.apps" => Annotations("deprecated.daemonset.template.generation"),

            // The scheduler sets nodeName. Admission derives priority, preemptionPolicy and overhead, and rejects other values for them.
            "pods" => Below(["spec"], "nodeName", "ephemeralContainers", "priority", "preemptionPolicy", "overhead"),

            // A controller collects the rules of an aggregated ClusterRole.
            "clusterroles.rbac.authorization.k8s.io" when obj.Json["aggregationRule"] is not null => Below([], "rules"),

            // A PVC that is marked as bound becomes Lost unless its volume refers to the PVC's uid.
            ObjectKind.Claims => Annotations(
                "pv.kubernetes.io/bind-completed",
                "pv.kubernetes.io/bound-by-controller",
                "volume.kubernetes.io/selected-node",
                "volume.kubernetes.io/storage-provisioner",
                "volume.beta.kubernetes.io/storage-provisioner"
            ),

            // With the old PVC's uid, a PersistentVolume would be released, and deleted if its reclaim policy says so.
            ObjectKind.Volumes =>
            [
                .. Below(["spec", "claimRef"], "uid", "resourceVersion"),
                .. Annotations("pv.kubernetes.io/bound-by-controller"),
            ],

            // The API server rejects a generated selector that does not name the new Job's uid.
            "jobs.batch" when obj.Text("spec", "manualSelector") != "true" =>
            [
                ["spec", "selector"],
                .. Below(["metadata", "labels"], JobLabels),
                .. Below(["spec", "template", "metadata", "labels"], JobLabels),
                .. Annotations("batch.kubernetes.io/job-tracking"),
            ],

            // The token controller deletes a Secret with the ServiceAccount's old uid, and issues a new token if there is none.
            _ when obj.IsAccountToken =>
            [
                .. Below(["data"], "token", "ca.crt", "namespace"),
                .. Annotations("kubernetes.io/service-account.uid"),
                .. Below(["metadata", "labels"], "kubernetes.io/legacy-token-last-used"),
            ],
            _ => [],
        };

    /// <summary>The fields that a create takes from the backup, but an overwrite skips: they are immutable or controller-owned.</summary>
    private static IEnumerable<string[]> Kept(ApiObject obj) =>
        Below(["metadata"], "finalizers")
            .Concat(
                obj.Kind.Id switch
                {
                    ObjectKind.Services when obj.Text("spec", "type") != "ExternalName" && obj.Text("spec", "clusterIP") != "None" => Below(
                        ["spec"],
                        "clusterIP",
                        "clusterIPs"
                    ),
                    ObjectKind.Namespaces => Below(["spec"], "finalizers"),
                    ObjectKind.Claims => Below(["spec"], "volumeName"),
                    ObjectKind.Volumes => Below(["spec"], "claimRef"),
                    _ => [],
                }
            );

    private static IEnumerable<string[]> Annotations(params string[] names) => Below(["metadata", "annotations"], names);

    private static IEnumerable<string[]> Below(string[] parent, params string[] fields) =>
        fields.Select(string[] (field) => [.. parent, field]);
}
