using System.Text.Json.Nodes;
using Cpctl.Recovery.Objects;

namespace Cpctl.Recovery.ObjectRestore;

/// <summary>The edges between the objects of a backup: what each object contains, owns and needs. Pure.</summary>
/// <param name="objects">Every object of the backup. Its metadata is enough.</param>
internal sealed class ObjectGraph(IReadOnlyList<ObjectKind> kinds, IReadOnlyList<ApiObject> objects)
{
    /// <summary>The depth to which references are searched. A custom resource may nest its data thousands of levels deep.</summary>
    private const int MaxDepth = 32;

    /// <summary>Maps the suffix of a field's name to the kind that the field refers to. The first match wins.</summary>
    private static readonly (string Field, string Kind)[] Fields =
    [
        ("claimName", "PersistentVolumeClaim"),
        ("imagePullSecrets", "Secret"),
        ("policyName", "ValidatingAdmissionPolicy"),
        .. from kind in (string[])["Secret", "ConfigMap", "ServiceAccount", "Service", "ResourceClaimTemplate"]
        from suffix in (string[])["", "Name", "Ref", "KeyRef"]
        select (kind + suffix, kind),
    ];

    private readonly ILookup<string, ObjectKind> _kinds = kinds.ToLookup(kind => kind.Kind, StringComparer.OrdinalIgnoreCase);
    private readonly HashSet<ObjectName> _names = [.. objects.Select(obj => obj.Name)];
    private readonly ILookup<string, ObjectName> _byUid = objects.ToLookup(UidOf, obj => obj.Name, StringComparer.Ordinal);
    private readonly ILookup<string, ObjectName> _byOwner = objects
        .SelectMany(obj => OwnerUids(obj).Select(uid => (Uid: uid, obj.Name)))
        .ToLookup(edge => edge.Uid, edge => edge.Name, StringComparer.Ordinal);

    private readonly ILookup<ObjectName, ObjectName> _claimsByPrefix = objects
        .Where(obj => obj.Kind.Id == ObjectKind.Claims)
        .ToLookup(obj => obj.Name with { Name = obj.Name.Name.TrimEnd("0123456789".ToCharArray()) }, obj => obj.Name);

    public static string UidOf(ApiObject obj) => obj.Text("metadata", "uid") ?? "";

    public static IEnumerable<string> OwnerUids(ApiObject obj) => obj.Owners.Select(owner => (string?)owner["uid"]).OfType<string>();

    /// <summary>Whether this is a namespace, CRD or PersistentVolume, which is restored with its dependents, whoever owns it.</summary>
    public static bool IsFoundation(ApiObject obj) => obj.Kind.Id is ObjectKind.Namespaces or ObjectKind.Definitions or ObjectKind.Volumes;

    /// <summary>The objects without which this one can't exist: its namespace, its CRD and, for a PVC, its PersistentVolume.</summary>
    public static IEnumerable<ObjectName> Foundations(ApiObject obj)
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

    /// <summary>Selects a namespace's objects or a CRD's custom resources; null for any other object.</summary>
    public static ObjectSelection? Contents(ApiObject obj) =>
        obj.Kind.Id == ObjectKind.Namespaces ? new ObjectSelection([obj.Name.Name], [], [], null)
        : obj.Kind.Id == ObjectKind.Definitions ? new ObjectSelection([], [obj.Name.Name], [], null)
        : null;

    public IEnumerable<ObjectName> Owned(ApiObject obj) => _byOwner[UidOf(obj)];

    /// <summary>The backup's PVCs that were created from a StatefulSet's volumeClaimTemplates.</summary>
    public IEnumerable<ObjectName> Claims(ApiObject obj) =>
        ObjectJson
            .Items(ObjectJson.At(obj.Json, "spec", "volumeClaimTemplates"))
            .Select(claim => $"{ObjectJson.At(claim, "metadata", "name")}-{obj.Name.Name}-")
            .SelectMany(prefix => _claimsByPrefix[new(ObjectKind.Claims, obj.Name.Namespace, prefix)]);

    /// <summary>The object's owners, and the objects that its fields seem to refer to, if the backup has objects of those names.</summary>
    public IEnumerable<ObjectName> Needs(ApiObject obj) =>
        References("", obj.Json, obj.Name.Namespace, MaxDepth)
            .Where(_names.Contains)
            .Concat(OwnerUids(obj).SelectMany(uid => _byUid[uid]))
            .Concat(Claims(obj))
            .Distinct();

    /// <summary>
    /// Finds references to other objects: a name in a well-known field, or a mapping with a "name". A mapping's kind comes from its "kind"
    /// entry, or else from the name of its field.
    /// </summary>
    private IEnumerable<ObjectName> References(string field, JsonNode? node, string? ns, int depth) =>
        node switch
        {
            _ when depth == 0 || field is "metadata" or "status" or "openAPIV3Schema" => [],
            JsonArray items => items.SelectMany(item => References(field, item, ns, depth - 1)),
            JsonObject map => Named(TextOf(map["kind"]), field, TextOf(map["namespace"]) ?? ns, TextOf(map["name"]))
                .Concat(map.SelectMany(inner => References(inner.Key, inner.Value, ns, depth - 1))),
            _ => Named(null, field, ns, TextOf(node)),
        };

    private IEnumerable<ObjectName> Named(string? kind, string field, string? ns, string? name) =>
        name is null ? [] : _kinds[kind ?? KindOf(field)].Select(one => new ObjectName(one.Id, one.IsNamespaced ? ns : null, name));

    private static string KindOf(string field) =>
        field.EndsWith("ClassName", StringComparison.Ordinal)
            ? field[..^"Name".Length]
            : Array.Find(Fields, known => field.EndsWith(known.Field, StringComparison.OrdinalIgnoreCase)).Kind ?? "";

    private static string? TextOf(JsonNode? node) => node is JsonValue value && value.TryGetValue(out string? text) ? text : null;
}
