using Cpctl.Recovery.Objects;

namespace Cpctl.Recovery.ObjectRestore;

/// <summary>The order in which objects are created, and the objects that they can't do without. Pure.</summary>
internal static class RestoreOrder
{
    /// <summary>Objects of one wave may be created at the same time.</summary>
    public static int Wave(ObjectKind kind) =>
        kind switch
        {
            { Id: ObjectKind.Definitions or ObjectKind.Namespaces } => 0,

            // Admission and quotas come last, or they would refuse objects until their servers and controllers have caught up.
            { Group: "admissionregistration.k8s.io" } or { Id: "resourcequotas" } => 6,
            { IsCustom: true } => 5,
            { Group: "apps" or "batch" } or { Id: "pods" or "replicationcontrollers" } => 3,

            // Autoscalers, Ingresses and disruption budgets refer to workloads.
            { Group: "autoscaling" or "policy" } or { Id: "ingresses.networking.k8s.io" } => 4,

            // The token controller deletes a token Secret whose ServiceAccount is missing.
            { IsNamespaced: false } or { Id: "serviceaccounts" or "limitranges" } => 1,
            _ => 2,
        };

    /// <summary>The cluster-scoped objects that are restored with this one if they are missing.</summary>
    public static IEnumerable<ObjectName> Needs(ApiObject obj)
    {
        if (obj.Name.Namespace is { } ns)
            yield return new(ObjectKind.Namespaces, null, ns);
        if (obj.Kind.IsCustom)
            yield return new(ObjectKind.Definitions, null, obj.Kind.Id);
        if (VolumeOf(obj) is { } volume)
            yield return volume;
    }

    /// <returns>Null unless the object is a claim that names a volume.</returns>
    public static ObjectName? VolumeOf(ApiObject obj) =>
        obj.Kind.Id == ObjectKind.Claims && obj.Text("spec", "volumeName") is { } name ? new(ObjectKind.Volumes, null, name) : null;

    /// <summary>
    /// The refused object that holds this one back; null if there is none. A StatefulSet waits for its claims, because it would replace a
    /// missing claim with an empty one.
    /// </summary>
    public static ObjectName? Blocker(ApiObject obj, IReadOnlySet<ObjectName> refused)
    {
        var prefixes =
            obj.Kind.Id == "statefulsets.apps"
                ? ObjectJson
                    .Items(ObjectJson.At(obj.Json, "spec", "volumeClaimTemplates"))
                    .Select(claim => $"{claim["metadata"]?["name"]}-{obj.Name.Name}-")
                : [];
        var claims = prefixes.SelectMany(prefix =>
            refused.Where(name =>
                name.Kind == ObjectKind.Claims
                && name.Namespace == obj.Name.Namespace
                && name.Name.StartsWith(prefix, StringComparison.Ordinal)
                && name.Name[prefix.Length..].All(char.IsAsciiDigit)
            )
        );
        return Needs(obj).Where(refused.Contains).Concat(claims).Cast<ObjectName?>().FirstOrDefault();
    }
}
