using Cpctl.Recovery.Objects;

namespace Cpctl.Recovery.ObjectRestore;

/// <summary>Decides the order in which objects are created, and which other objects each one requires. Pure.</summary>
internal static class RestoreOrder
{
    /// <summary>Returns an object's stage in the restore order. Objects of the same stage may be created concurrently.</summary>
    public static int Wave(ObjectKind kind) =>
        kind switch
        {
            { Id: ObjectKind.Definitions or ObjectKind.Namespaces } => 0,

            // Restore admission configuration and quotas last: they reject other objects until their webhooks and controllers are ready.
            { Group: "admissionregistration.k8s.io" } or { Id: "resourcequotas" } => 6,

            // Restore APIServices after workloads: discovery fails, and no namespace can be deleted, while an aggregated API has no server.
            { IsCustom: true } or { Id: ObjectKind.ApiServices } => 5,
            { Group: "apps" or "batch" } or { Id: "pods" or "replicationcontrollers" } => 3,

            // Restore autoscalers, Ingresses and disruption budgets after the workloads that they refer to.
            { Group: "autoscaling" or "policy" } or { Id: "ingresses.networking.k8s.io" } => 4,

            // Restore ServiceAccounts before Secrets: the token controller deletes a token Secret whose ServiceAccount is missing.
            { IsNamespaced: false } or { Id: "serviceaccounts" or "limitranges" } => 1,
            _ => 2,
        };

    /// <summary>The cluster-scoped objects that this object depends on, which are restored with it if they are missing.</summary>
    public static IEnumerable<ObjectName> Needs(ApiObject obj)
    {
        if (obj.Name.Namespace is { } ns)
            yield return new(ObjectKind.Namespaces, null, ns);
        if (obj.Kind.IsCustom)
            yield return new(ObjectKind.Definitions, null, obj.Kind.Id);
        if (VolumeOf(obj) is { } volume)
            yield return volume;
    }

    /// <returns>Null unless the object is a PersistentVolumeClaim that names a volume.</returns>
    public static ObjectName? VolumeOf(ApiObject obj) =>
        obj.Kind.Id == ObjectKind.Claims && obj.Text("spec", "volumeName") is { } name ? new(ObjectKind.Volumes, null, name) : null;

    /// <summary>Groups the Secrets, ConfigMaps and PVCs among the objects by the uids of their owners in the backup.</summary>
    public static ILookup<string, ObjectName> StateByOwner(IEnumerable<ApiObject> objects) =>
        (
            from obj in objects
            where obj.Kind.Id is ObjectKind.Secrets or ObjectKind.Claims or "configmaps"
            from owner in obj.Owners
            select (Uid: (string)owner["uid"]!, obj.Name)
        ).ToLookup(one => one.Uid, one => one.Name, StringComparer.Ordinal);

    public static bool HasClaimTemplates(ApiObject obj) => ClaimPrefixes(obj).Any();

    /// <summary>Selects the PersistentVolumeClaims among these names that match a StatefulSet's volumeClaimTemplates.</summary>
    public static IEnumerable<ObjectName> ClaimsOf(ApiObject obj, IEnumerable<ObjectName> names) =>
        ClaimPrefixes(obj)
            .SelectMany(prefix =>
                names.Where(name =>
                    name.Kind == ObjectKind.Claims
                    && name.Namespace == obj.Name.Namespace
                    && name.Name.StartsWith(prefix, StringComparison.Ordinal)
                    && name.Name[prefix.Length..].All(char.IsAsciiDigit)
                )
            );

    /// <summary>
    /// Returns the object whose failed restore blocks this one, or null. A StatefulSet is blocked by its PVCs, and an owner by the objects
    /// that it owns: their controller would replace a missing PVC with an empty one, and a missing password with a new one.
    /// </summary>
    public static ObjectName? Blocker(ApiObject obj, IEnumerable<ObjectName> owned, IReadOnlySet<ObjectName> refused) =>
        Needs(obj).Concat(owned).Where(refused.Contains).Concat(ClaimsOf(obj, refused)).Cast<ObjectName?>().FirstOrDefault();

    private static IEnumerable<string> ClaimPrefixes(ApiObject obj) =>
        obj.Kind.Id == "statefulsets.apps"
            ? ObjectJson
                .Items(ObjectJson.At(obj.Json, "spec", "volumeClaimTemplates"))
                .Select(claim => $"{claim["metadata"]?["name"]}-{obj.Name.Name}-")
            : [];
}
