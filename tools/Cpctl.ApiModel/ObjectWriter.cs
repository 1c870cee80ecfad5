using System.Net;
using System.Text;
using System.Text.Json.Nodes;
using Cpctl.Api.Contract.Resources;
using Cpctl.Api.Contract.Text;
using Cpctl.KubeClient;

namespace Cpctl.ApiModel;

/// <summary>One create, update, patch, delete or eviction. Pods are deleted without a grace period, and no budget protects them.</summary>
internal sealed class ObjectWriter(KeyStore store, TimeProvider time, EncryptionProviders encryption, ResourceKind kind, ApiCall call)
{
    private const string Apply = "application/apply-patch+yaml";

    private readonly ApiObjects _objects = new(store, time);

    public required bool RequiresNamespace { get; init; }

    private string Key => kind.Key(call.Namespace, call.Name!);

    private KubernetesApiException NotFound => ApiCall.Refusal(HttpStatusCode.NotFound, $"{kind.FullName} \"{call.Name}\" not found");

    public HttpResponseMessage Write()
    {
        var body = call.Body.Length == 0 ? [] : StrictJson.ParseObject(call.Body);
        call.Name ??= (string?)body["metadata"]?["name"] ?? $"{body["metadata"]?["generateName"]}{store.Revision:x5}";
        var before = store.Get(Key) is { } value ? encryption.Open(kind, value).Item : null;
        JsonObject Copy() => before?.DeepClone().AsObject() ?? throw NotFound;
        return (call.Verb, call.Subresource, call.ContentType) switch
        {
            ("create", null, _) when before is not null => throw new KubernetesApiException(
                HttpStatusCode.Conflict,
                "AlreadyExists",
                $"{kind.FullName} \"{call.Name}\" already exists"
            ),
            ("create", null, _) => Store(null, JsonFields.Merge([], body)),
            ("create", "eviction", _) => Delete(Copy(), body["deleteOptions"]),
            ("delete", null, _) when kind.Plural is not ("namespaces" or ResourceKind.Definitions) => Delete(Copy(), body),
            ("update", null or "status" or "approval", _) => Store(before ?? throw NotFound, JsonFields.Merge([], body)),
            ("patch", null or "status", "application/merge-patch+json") => Store(before, JsonFields.Merge(Copy(), body)),
            ("patch", null, Apply) => Store(before, JsonFields.Apply(before is null ? [] : Copy(), body, call.Query["fieldManager"]!)),
            _ => throw new NotSupportedException(),
        };
    }

    private HttpResponseMessage Store(JsonObject? before, JsonObject item)
    {
        if (RequiresNamespace && before is null && call.Namespace is { } ns && _objects.Get("namespaces", null, ns) is null)
            throw ApiCall.Refusal(HttpStatusCode.NotFound, $"namespaces \"{ns}\" not found");
        if (before is not null)
            Require(before, item["metadata"]);
        if (call.Verb == "update" && kind.Storage is not null && item["metadata"]?["resourceVersion"] is null)
            throw Invalid(".metadata.resourceVersion: Invalid value: 0x0: must be specified for an update");

        var schema = kind.Storage?["schema"]?["openAPIV3Schema"];
        string? fault;
        if (call.Subresource is null)
        {
            fault = Prepare(before, item, schema) ?? Forbidden(before, item);
            JsonFields.Disown(item, before, call.ContentType == Apply ? call.Query["fieldManager"] : null);
        }
        else
        {
            var status = item["status"];
            item = before!.DeepClone().AsObject();
            Set(item, "status", status);
            fault = JsonFields.Conform(item["status"], schema?["properties"]?["status"]) is { } inStatus ? $".status{inStatus}" : null;
        }

        if (fault is not null)
            throw Invalid(fault);

        // The write that removes the last finalizer is not stored: watches see only the deletion.
        var isGone = item["metadata"]!["deletionTimestamp"] is not null && item["metadata"]!["finalizers"] is null;
        var saved = _objects.Save(kind, item, encryption.SealOf(kind), call.IsDryRun || isGone);
        if (isGone && !call.IsDryRun)
            store.Delete(Key);
        var json = saved.Json(kind.ApiVersion(call.Version!), call.IsMetadataOnly);
        return ApiCall.Answer(json, before is null ? HttpStatusCode.Created : HttpStatusCode.OK);
    }

    /// <summary>Restores the fields that a client can't write, and adds the defaults. Returns the invalid field, if any.</summary>
    private string? Prepare(JsonObject? before, JsonObject item, JsonNode? schema)
    {
        var metadata = item["metadata"]?.DeepClone().AsObject() ?? [];
        Set(metadata, "name", call.Name);
        Set(metadata, "namespace", kind.IsNamespaced ? call.Namespace : null);
        Set(metadata, "deletionTimestamp", before?["metadata"]!["deletionTimestamp"]);
        Set(metadata, "deletionGracePeriodSeconds", before?["metadata"]!["deletionGracePeriodSeconds"]);
        if (metadata["managedFields"] is null)
            Set(metadata, "managedFields", before?["metadata"]!["managedFields"]);
        foreach (var (name, _) in metadata.Where(one => one.Value is JsonObject { Count: 0 } or JsonArray { Count: 0 }).ToList())
            metadata.Remove(name);

        // The schema describes no metadata, and does not apply to the status here.
        var status = before is null && kind.Plural == "nodes" ? item["status"] : before?["status"];
        item.Remove("status");
        item["metadata"] = new JsonObject();
        var fault = JsonFields.Conform(item, schema);
        item["metadata"] = metadata;
        Set(item, "status", status);
        AddDefaults(before, item);
        if (item["data"] is JsonObject { Count: 0 })
            item.Remove("data");
        return fault;
    }

    /// <summary>Returns the field that must not change as it does, if any.</summary>
    private static string? Forbidden(JsonObject? before, JsonObject item)
    {
        static IEnumerable<string> Finalizers(JsonObject of) => (of["metadata"]!["finalizers"]?.AsArray() ?? []).Select(one => $"{one}");
        if (
            before?["metadata"]!["deletionTimestamp"] is not null
            && Finalizers(item).Except(Finalizers(before), StringComparer.Ordinal).Any()
        )
        {
            return ".metadata.finalizers: Forbidden: no new finalizers can be added if the object is being deleted";
        }

        return
            (bool?)before?["immutable"] == true && ((bool?)item["immutable"] != true || !JsonNode.DeepEquals(before!["data"], item["data"]))
            ? ".data: Forbidden: field is immutable when `immutable` is set"
            : null;
    }

    private void AddDefaults(JsonObject? before, JsonObject item)
    {
        switch (kind.Plural)
        {
            case "secrets":
                item["type"] ??= "Opaque";
                foreach (var (name, text) in item["stringData"]?.AsObject() ?? [])
                    (item["data"] ??= new JsonObject())[name] = Convert.ToBase64String(Encoding.UTF8.GetBytes((string)text!));
                item.Remove("stringData");
                break;
            case "namespaces":
                (item["metadata"]!["labels"] ??= new JsonObject())["kubernetes.io/metadata.name"] = call.Name;
                item["status"] ??= new JsonObject { ["phase"] = "Active" };
                break;
            case "pods":
                item["status"] ??= new JsonObject { ["phase"] = "Pending" };
                break;
            case "certificatesigningrequests" when before is not null:
                Set(item, "spec", before["spec"]);
                break;
            case "certificatesigningrequests":
                (item["spec"]!["username"], item["spec"]!["groups"]) = (call.User.Name, ApiCall.Array(call.User.Groups));
                break;
            case ResourceKind.Definitions:
                item["status"] ??= StrictJson.Parse(
                    """{"conditions":[{"type":"NamesAccepted","status":"True"},{"type":"Established","status":"True"}]}"""
                );
                var earlier = (item["status"]!["storedVersions"]?.AsArray() ?? []).Select(version => (string)version!);
                var stored = (string)ResourceKind.OfDefinition(item).Storage!["name"]!;
                item["status"]!["storedVersions"] = ApiCall.Array(earlier.Union([stored], StringComparer.Ordinal));
                break;
        }
    }

    private HttpResponseMessage Delete(JsonObject item, JsonNode? options)
    {
        Require(item, options?["preconditions"]);
        var isDryRun = call.IsDryRun || options?["dryRun"] is not null;
        if (item["metadata"]!["finalizers"] is JsonArray { Count: > 0 })
        {
            item["metadata"]!["deletionTimestamp"] ??= Rfc3339.Seconds(time.GetUtcNow());
            item["metadata"]!["deletionGracePeriodSeconds"] = 0;
            _objects.Save(kind, item, encryption.SealOf(kind), isDryRun);
        }
        else if (!isDryRun)
        {
            store.Delete(Key);
        }

        return ApiCall.Answer(ApiCall.Status(null));
    }

    /// <summary>Refuses the write if the client names another uid or resourceVersion than the stored object has.</summary>
    private void Require(JsonObject stored, JsonNode? expected)
    {
        bool Differs(string name) => (string?)expected?[name] is { Length: > 0 } value && value != (string?)stored["metadata"]![name];
        if (call.Verb == "patch" && Differs("uid") && !Differs("resourceVersion"))
        {
            // A patch of a custom resource's status loses its metadata before the validation, so a uid guards nothing there.
            if (call.Subresource is not null && kind.Storage is not null)
                return;
            throw Invalid($".metadata.uid: Invalid value: \"{expected!["uid"]}\": field is immutable");
        }

        var why =
            Differs("resourceVersion") ? "the object has been modified; please apply your changes to the latest version and try again"
            : Differs("uid") ? $"Precondition failed: UID in precondition: {expected!["uid"]}"
            : null;
        if (why is not null)
            throw ApiCall.Refusal(HttpStatusCode.Conflict, $"Operation cannot be fulfilled on {kind.FullName} \"{call.Name}\": {why}");
    }

    private KubernetesApiException Invalid(string fault) =>
        new(HttpStatusCode.UnprocessableEntity, "Invalid", $"{kind.Kind} \"{call.Name}\" is invalid: {fault[1..]}");

    private static void Set(JsonObject target, string name, JsonNode? value)
    {
        if (value is null)
            target.Remove(name);
        else
            target[name] = value.DeepClone();
    }
}
