using Cpctl.Recovery.Objects;

namespace Cpctl.Recovery.ObjectRestore;

/// <summary>Turns an object of a backup into the body of a request to the running cluster. Pure.</summary>
internal static class RestoreRequestBody
{
    /// <summary>
    /// The metadata fields that the cluster assigns. They include owners and field managers, which <see cref="OwnershipPatch"/> sets
    /// later.
    /// </summary>
    private static readonly string[] AssignedMetadata =
    [
        "uid",
        "resourceVersion",
        "generation",
        "creationTimestamp",
        "deletionTimestamp",
        "deletionGracePeriodSeconds",
        "selfLink",
        "managedFields",
        "ownerReferences",
    ];

    private static readonly string[] ClaimAnnotations =
    [
        "pv.kubernetes.io/bind-completed",
        "pv.kubernetes.io/bound-by-controller",
        "volume.kubernetes.io/selected-node",
        "volume.kubernetes.io/storage-provisioner",
        "volume.beta.kubernetes.io/storage-provisioner",
    ];

    private static readonly string[] JobLabels = ["controller-uid", "batch.kubernetes.io/controller-uid"];

    public static bool IsToken(ApiObject obj) =>
        obj.Kind.Id == ObjectKind.Secrets && obj.Text("type") == "kubernetes.io/service-account-token";

    /// <summary>Returns a copy of the object for another namespace. The copy shares no address and no volume with the original.</summary>
    public static ApiObject Into(ApiObject past, string ns)
    {
        var copy = past.Copy();
        if (past.Kind.Id == ObjectKind.Namespaces)
            copy.Metadata["name"] = ns;
        if (!past.Kind.IsNamespaced)
            return copy;
        copy.Metadata["namespace"] = ns;
        switch (past.Kind.Id)
        {
            case ObjectKind.Services:
                ServiceAddresses.Release(copy.Json);
                break;
            case ObjectKind.Claims:
                ObjectJson.Set(copy.Json, ["spec", "volumeName"], null);
                break;
            case "rolebindings.rbac.authorization.k8s.io":
                foreach (
                    var subject in ObjectJson.Items(copy.Json["subjects"]).Where(one => (string?)one["namespace"] == past.Name.Namespace)
                )
                {
                    subject["namespace"] = ns;
                }
                break;
        }

        return copy;
    }

    /// <summary>Returns the object without the fields that the cluster assigns, such as its uid or a pod's nodeName.</summary>
    public static ApiObject ToCreate(ApiObject past) => With(past, null, Assigned(past));

    /// <summary>Returns the backup's object with the live object's values in all cluster-assigned and immutable fields.</summary>
    public static ApiObject ToReplace(ApiObject past, ApiObject live)
    {
        var body = With(past, live, [.. Assigned(past), ["metadata", "finalizers"], .. Fixed(past)]);
        if (past.Kind.Id == ObjectKind.Services)
            ServiceAddresses.InheritPorts(body.Json, live.Json);
        return body;
    }

    private static ApiObject With(ApiObject past, ApiObject? live, IEnumerable<string[]> fields)
    {
        var body = past.Copy();
        foreach (var path in fields)
            ObjectJson.Set(body.Json, path, ObjectJson.At(live?.Json, path));
        return body;
    }

    private static IEnumerable<string[]> Assigned(ApiObject obj) =>
        [.. Below(["metadata"], AssignedMetadata), .. obj.Kind.HasStatus ? Below([], "status") : [], .. AssignedOfKind(obj)];

    private static IEnumerable<string[]> AssignedOfKind(ApiObject obj) =>
        obj.Kind.Id switch
        {
            ObjectKind.Namespaces => Below(["metadata", "labels"], "kubernetes.io/metadata.name"),
            "deployments.apps" => Annotations("deployment.kubernetes.io/revision"),
            "daemonsets.apps" => Annotations("deprecated.daemonset.template.generation"),
            "pods" => Below(["spec"], "nodeName", "ephemeralContainers"),

            // Drop a PVC's binding annotations: a PVC marked as bound becomes Lost unless its volume refers to the PVC's uid.
            ObjectKind.Claims => Annotations(ClaimAnnotations),

            // Drop the old PVC's uid from a PersistentVolume, or the volume would be released, and deleted if its reclaim policy says so.
            ObjectKind.Volumes =>
            [
                .. Below(["spec", "claimRef"], "uid", "resourceVersion"),
                .. Annotations("pv.kubernetes.io/bound-by-controller"),
            ],

            // Drop a Job's generated selector, because the API server rejects one that does not name the new Job's uid.
            "jobs.batch" when obj.Text("spec", "manualSelector") != "true" =>
            [
                ["spec", "selector"],
                .. Below(["metadata", "labels"], JobLabels),
                .. Below(["spec", "template", "metadata", "labels"], JobLabels),
            ],

            // Drop the ServiceAccount's old uid, or the token controller deletes the Secret. Drop the token, so that it issues a new one.
            ObjectKind.Secrets when IsToken(obj) =>
            [
                .. Below(["data"], "token", "ca.crt", "namespace"),
                .. Annotations("kubernetes.io/service-account.uid"),
                .. Below(["metadata", "labels"], "kubernetes.io/legacy-token-last-used"),
            ],
            _ => [],
        };

    private static IEnumerable<string[]> Fixed(ApiObject obj) =>
        obj.Kind.Id switch
        {
            ObjectKind.Services when obj.Text("spec", "type") != "ExternalName" && obj.Text("spec", "clusterIP") != "None" => Below(
                ["spec"],
                "clusterIP",
                "clusterIPs"
            ),
            ObjectKind.Claims => Below(["spec"], "volumeName"),
            ObjectKind.Volumes => Below(["spec"], "claimRef"),
            _ => [],
        };

    private static IEnumerable<string[]> Annotations(params string[] names) => Below(["metadata", "annotations"], names);

    private static IEnumerable<string[]> Below(string[] parent, params string[] fields) =>
        fields.Select(string[] (field) => [.. parent, field]);
}
