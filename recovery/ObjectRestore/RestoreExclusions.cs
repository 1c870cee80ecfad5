using Cpctl.Api.Contract.Resources;
using Cpctl.Recovery.Objects;

namespace Cpctl.Recovery.ObjectRestore;

/// <summary>Decides which objects a restore never writes. Pure.</summary>
internal static class RestoreExclusions
{
    public const string OfCpctl = "cpctl manages them";
    public const string OfNodes = "they describe the nodes as they are now";
    public const string OfControllers = "their controllers make them";
    public const string Finished = "they had finished, and would run again";
    public const string OfHelm = "Helm would change the original namespace through a copy of its records";

    private static readonly string[] CompletionFields = ["completionTime", "completionTimestamp", "finishedAt"];

    /// <param name="isCopy">Whether the object goes into another namespace.</param>
    /// <returns>Why such objects are not restored, worded in the plural; null if the object may be restored.</returns>
    public static string? Why(ApiObject obj, bool isCopy) =>
        IsOfCpctl(obj) ? OfCpctl
        : IsFoundation(obj) ? null
        : IsOfNodes(obj) ? OfNodes
        : IsOfController(obj) ? OfControllers
        : HasFinished(obj) ? Finished
        : isCopy && obj.Kind.Id == ObjectKind.Secrets && obj.Text("type") == "helm.sh/release.v1" ? OfHelm
        : null;

    public static bool IsOfCpctl(ApiObject obj) =>
        obj.Kind.Group == "cpctl.dev"
        || obj.Text("metadata", "labels", "cpctl.dev/manifests") is ManifestsReference.Dns or ManifestsReference.KubeProxy
        || obj.Name switch
        {
            { Namespace: WellKnownNames.SystemNamespace } or { Kind: ObjectKind.Namespaces, Name: WellKnownNames.SystemNamespace } => true,
            { Kind: "configmaps", Namespace: "kube-public", Name: "cluster-info" } => true,
            { Kind: ObjectKind.Secrets } => obj.Text("type") == "bootstrap.kubernetes.io/token",
            { Kind: ObjectKind.Definitions } => obj.Text("spec", "group") == "cpctl.dev",
            { Name: var name } => obj.Kind.Group is "rbac.authorization.k8s.io" or "flowcontrol.apiserver.k8s.io"
                && (name is "cpctl" or "cpctl-metrics-reader" || name.StartsWith("cpctl:", StringComparison.Ordinal)),
        };

    /// <summary>
    /// Whether the object is a Namespace, CRD or PersistentVolume. Other objects depend on these, so they are restored even if they have an
    /// owner, which may never recreate them: a tenant resource owns its namespaces, for example, and a Node its local volumes.
    /// </summary>
    private static bool IsFoundation(ApiObject obj) => obj.Kind.Id is ObjectKind.Namespaces or ObjectKind.Definitions or ObjectKind.Volumes;

    private static bool IsOfNodes(ApiObject obj) =>
        obj.Kind.Id
            is "nodes"
                or "csinodes.storage.k8s.io"
                or "volumeattachments.storage.k8s.io"
                or "csistoragecapacities.storage.k8s.io"
                or "resourceslices.resource.k8s.io"
        || obj.Owners.Any(owner => (string?)owner["kind"] == "Node");

    /// <summary>
    /// Whether a controller owns the object and will recreate it. Secrets, ConfigMaps and PVCs are restored anyway, because the controller
    /// would generate a new password or an empty volume.
    /// </summary>
    private static bool IsOfController(ApiObject obj) =>
        obj.Owners.Any(owner => (string?)owner["kind"] == "Pod")
        || obj.Name switch
        {
            { Kind: "configmaps", Name: "kube-root-ca.crt" } => true,
            { Kind: "configmaps", Namespace: "kube-system", Name: "extension-apiserver-authentication" } => true,
            { Kind: "configmaps" or ObjectKind.Secrets or ObjectKind.Claims } => false,
            { Kind: "certificatesigningrequests.certificates.k8s.io" } => true,
            { Kind: "servicecidrs.networking.k8s.io", Name: "kubernetes" } => true,
            { Kind: ObjectKind.Services or "endpoints" or "endpointslices.discovery.k8s.io", Namespace: "default", Name: "kubernetes" } =>
                true,
            { Kind: "endpoints" } when obj.IsWrittenBy("kube-controller-manager") => true,
            _ => obj.Owners.Any(owner => (bool?)owner["controller"] == true),
        };

    private static bool HasFinished(ApiObject obj) =>
        obj.Kind.Id switch
        {
            "pods" => obj.Text("status", "phase") is "Succeeded" or "Failed",
            "jobs.batch" => ObjectJson
                .Items(ObjectJson.At(obj.Json, "status", "conditions"))
                .Any(condition => (string?)condition["type"] is "Complete" or "Failed" && (string?)condition["status"] == "True"),

            // Detect finished custom resources, such as pipeline runs or database restores. Without their status, they would run again.
            _ => obj.Kind is { IsCustom: true, HasStatus: true } && CompletionFields.Any(field => obj.Text("status", field) is not null),
        };
}
