using System.Text;
using System.Text.Json.Nodes;
using Cpctl.Api.Contract.Resources;
using Cpctl.Api.Contract.Text;

namespace Cpctl.ApiModel;

/// <summary>
/// A cluster's objects as etcd has them, for models and checks: without network, permissions, defaults or conflicts, and whatever key
/// encrypts them. The returned instances are shared, so clone one before you change it.
/// </summary>
/// <param name="time">Dates new objects.</param>
public sealed class ApiObjects(KeyStore store, TimeProvider time)
{
    public JsonObject? Get(string plural, string? ns, string name) =>
        store.Get(KindOf(plural).Key(ns, name)) is { } value ? StoredObject.Of(value).Item : null;

    public IEnumerable<JsonObject> List(string plural) => store.Range(KindOf(plural).Folder).Select(value => StoredObject.Of(value).Item);

    /// <summary>Creates or replaces an object, with its status. An object that is unchanged gets no new revision.</summary>
    public void Put(string plural, JsonObject item) => Save(KindOf(plural), item.DeepClone().AsObject(), seal: null, isDryRun: false);

    /// <summary>Deletes an object at once, despite finalizers.</summary>
    public void Delete(string plural, string? ns, string name) => store.Delete(KindOf(plural).Key(ns, name));

    /// <summary>Returns a built-in resource, or one of a stored CRD; null if there is none.</summary>
    public ResourceKind? Find(string group, string plural) =>
        ResourceKind.BuiltIn.TryGetValue(plural, out var kind) && kind.Group == group ? kind
        : store.Get(ResourceKind.BuiltIn[ResourceKind.Definitions].Key(null, $"{plural}.{group}")) is { } definition
            ? StoredObject.Of(definition).Defined
        : null;

    /// <summary>Sets the metadata that the server owns in <paramref name="item"/>, and stores it unless nothing would change.</summary>
    /// <param name="seal">How to encrypt; null for the way in which the object is encrypted now.</param>
    public StoredObject Save(ResourceKind kind, JsonObject item, string? seal, bool isDryRun)
    {
        var metadata = item["metadata"]!.AsObject();
        var key = kind.Key((string?)metadata["namespace"], (string)metadata["name"]!);
        var value = store.Get(key);
        var before = value is null ? null : StoredObject.Of(value);
        var old = before?.Item["metadata"];
        var now = time.GetUtcNow();
        (item["apiVersion"], item["kind"]) = (kind.StoredApiVersion, kind.Kind);
        metadata["uid"] = (string?)old?["uid"] ?? $"{now.UtcTicks & uint.MaxValue:x8}-0000-4000-8000-{store.Revision:x12}";
        metadata["creationTimestamp"] = (string?)old?["creationTimestamp"] ?? Rfc3339.Seconds(now);
        if (kind.Storage is not null || kind.Group is "apps" or "policy" or "apiextensions.k8s.io")
        {
            var isSame =
                JsonNode.DeepEquals(before?.Item["spec"], item["spec"])
                && JsonNode.DeepEquals(old?["deletionTimestamp"], metadata["deletionTimestamp"]);
            metadata["generation"] = Math.Max(1, ((long?)old?["generation"] ?? 0) + (isSame ? 0 : 1));
        }

        seal ??= before?.Seal ?? "";
        metadata["resourceVersion"] = (string?)old?["resourceVersion"];
        if (before is not null && before.Seal == seal && JsonNode.DeepEquals(before.Item, item))
            return before;

        metadata.Remove("resourceVersion");
        byte[] bytes = [.. Encoding.ASCII.GetBytes(seal), .. StrictJson.ToUtf8(item)];
        return isDryRun ? new StoredObject(bytes, value?.ModRevision ?? 0) : StoredObject.Of(store.Put(key, bytes));
    }

    private ResourceKind KindOf(string plural) =>
        ResourceKind.BuiltIn.GetValueOrDefault(plural)
        ?? Find(CpctlApiGroup.Group, plural)
        ?? new ResourceKind(CpctlApiGroup.Group, "", plural, IsNamespaced: false, $"/registry/{CpctlApiGroup.Group}/{plural}/");
}
