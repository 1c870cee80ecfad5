using Cpctl.Api.Contract.Resources;
using Cpctl.Recovery.Objects;

namespace Cpctl.Recovery.ObjectRestore;

/// <summary>Decides which objects a restore never writes. Pure.</summary>
internal static class RestoreExclusions
{
    public const string OfCpctl = "cpctl manages them";
    public const string OfNodes = "they describe the nodes as they are now";
    public const string OfControllers = "their controllers make them";
    public const string Finished = "they had finished, and would run again (--name restores one)";
    public const string OutsideTheCopy = "they are outside the copy";
    public const string OfHelm = "Helm would change the original namespace through a copy of its records";

    private static readonly string[] CompletionFields = ["completionTime", "completionTimestamp", "finishedAt", "stoppedAt"];

    /// <param name="isCopy">Whether the object goes into another namespace.</param>
    /// <param name="isNamed">Whether the user asked for the object by its name.</param>
    /// <returns>Why such objects are not restored, worded in the plural; null if the object may be restored.</returns>
    public static string? Why(ApiObject obj, bool isCopy, bool isNamed = false) =>
        IsOfCpctl(obj) ? OfCpctl
        : ObjectGraph.IsFoundation(obj) ? null
        : IsOfNodes(obj) ? OfNodes
        : IsOfController(obj) ? OfControllers
        : !isNamed && HasFinished(obj) ? Finished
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

    private static bool IsOfNodes(ApiObject obj) =>
        obj.Kind.Id
            is "nodes"
                or "csinodes.storage.k8s.io"
                or "volumeattachments.storage.k8s.io"
                or "csistoragecapacities.storage.k8s.io"
                or "resourceslices.resource.k8s.io"
        || obj.Owners.Any(owner => (string?)owner["kind"] == "Node");

    /// <summary>
    /// Whether Kubernetes makes the object by itself. <see cref="RestoreChoice"/> judges the objects that have owners.
    /// </summary>
    private static bool IsOfController(ApiObject obj) =>
        obj.Name switch
        {
            { Kind: "configmaps", Name: "kube-root-ca.crt" } => true,
            { Kind: "configmaps", Namespace: "kube-system", Name: "extension-apiserver-authentication" } => true,
            { Kind: "certificatesigningrequests.certificates.k8s.io" } => true,
            { Kind: "servicecidrs.networking.k8s.io", Name: "kubernetes" } => true,
            { Kind: ObjectKind.Services or "endpoints" or "endpointslices.discovery.k8s.io", Namespace: "default", Name: "kubernetes" } =>
                true,
            _ => obj.Kind.Id == "endpoints" && obj.IsWrittenBy("kube-controller-manager"),
        };

    public static bool HasFinished(ApiObject obj) =>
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
