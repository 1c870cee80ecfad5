using System.Buffers;
using System.Globalization;
using System.Net;
using System.Text;
using System.Text.Json.Nodes;
using Cpctl.KubeClient;

namespace Cpctl.ApiModel;

/// <summary>The API's resources and their discovery, without network or users.</summary>
public sealed class ObjectApi(KeyStore store, TimeProvider time, EncryptionProviders? providers = null)
{
    private readonly EncryptionProviders _encryption = providers ?? new(null);

    public KeyStore Store => store;

    public ApiObjects Objects { get; } = new(store, time);

    /// <summary>Whether an object is refused if its Namespace does not exist.</summary>
    public bool RequiresNamespaces { get; init; } = true;

    private static KubernetesApiException NotServed =>
        ApiCall.Refusal(HttpStatusCode.NotFound, "the server could not find the requested resource");

    /// <param name="run">Runs a watch; by default without delays.</param>
    /// <exception cref="KubernetesApiException">The server's refusal.</exception>
    /// <exception cref="NotSupportedException">The model does not know what a real server would answer.</exception>
    public HttpResponseMessage Answer(ApiCall call, Func<ObjectWatch, Task>? run = null)
    {
        if (call.Plural is null)
            return ApiCall.Answer(Discover(call.Group ?? throw new NotSupportedException(), call.Version));

        var kind = Objects.Find(call.Group!, call.Plural);
        if (kind is null && call.Version == "v1" && ResourceKind.BuiltIn.Values.Any(other => other.Group == call.Group))
            throw new NotSupportedException();
        if (kind is null || !kind.Versions.Contains(call.Version!, StringComparer.Ordinal))
            throw NotServed;

        return Answer(kind, call, run);
    }

    /// <summary>Answers for a given kind, whether or not a stored CRD defines it.</summary>
    public HttpResponseMessage Answer(ResourceKind kind, ApiCall call, Func<ObjectWatch, Task>? run = null)
    {
        switch (call.Verb)
        {
            case "get" when call.Subresource is null or "status":
                var value = store.Get(kind.Key(call.Namespace, call.Name!))
                    ?? throw ApiCall.Refusal(HttpStatusCode.NotFound, $"{kind.FullName} \"{call.Name}\" not found");
                return ApiCall.Answer(_encryption.Open(kind, value).Json(kind.ApiVersion(call.Version!), call.IsMetadataOnly));
            case "list":
                return ApiCall.Answer(List(kind, call));
            case "watch":
                var watch = Watch(kind, call);
                _ = run?.Invoke(watch) ?? watch.RunAsync((_, _) => Task.CompletedTask, CancellationToken.None);
                return watch.Response();
            default:
                return new ObjectWriter(store, time, _encryption, kind, call) { RequiresNamespace = RequiresNamespaces }.Write();
        }
    }

    /// <summary>Returns a watch that has not started yet.</summary>
    public ObjectWatch Watch(ResourceKind kind, ApiCall call) => new(store, time, _encryption, kind, call);

    /// <summary>Returns one page. The token of the next holds the revision of the first page, and the key at which to go on.</summary>
    private byte[] List(ResourceKind kind, ApiCall call)
    {
        var (prefix, apiVersion) = (call.Prefix(kind), kind.ApiVersion(call.Version!));
        var (revision, first) = call.Query["continue"]?.Split(':', 2) is [var at, var key]
            ? (long.Parse(at, CultureInfo.InvariantCulture), key)
            : (store.Revision, prefix);
        if (revision < store.Compacted)
            throw new KubernetesApiException(HttpStatusCode.Gone, "Expired", "The provided continue parameter is too old");

        // The watch cache, which answers for version 0, ignores the limit.
        var limit = call.Query["resourceVersion"] == "0" ? 0 : int.Parse(call.Query["limit"] ?? "0", CultureInfo.InvariantCulture);
        var (json, next) = (new ArrayBufferWriter<byte>(), "");
        json.Write(Encoding.ASCII.GetBytes($"{{\"kind\":\"{kind.Kind}List\",\"apiVersion\":\"{apiVersion}\",\"items\":["));
        foreach (var value in store.Between(first, prefix + char.MaxValue, revision))
        {
            if (limit > 0 && call.Listed == limit)
            {
                next = $",\"continue\":\"{revision}:{value.Key}\"";
                break;
            }

            var stored = _encryption.Open(kind, value);
            if (!call.Selector.Matches(stored.Item))
                continue;

            if (call.Listed++ > 0)
                json.Write(","u8);
            json.Write(stored.Json(apiVersion, call.IsMetadataOnly));
        }

        json.Write(Encoding.UTF8.GetBytes($"],\"metadata\":{{\"resourceVersion\":\"{revision}\"{next}}}}}"));
        return json.WrittenSpan.ToArray();
    }

    private JsonObject Discover(string group, string? version)
    {
        var defined = store.Range(ResourceKind.BuiltIn[ResourceKind.Definitions].Folder).Select(value => StoredObject.Of(value).Defined);
        var kinds = ResourceKind.BuiltIn.Values.Concat(defined).Where(kind => kind.Group == group).ToList();
        kinds.RemoveAll(kind => version is not null && !kind.Versions.Contains(version, StringComparer.Ordinal));
        if (kinds is not [var first, ..])
            throw NotServed;

        JsonNode Version(string name) => new JsonObject { ["groupVersion"] = first.ApiVersion(name), ["version"] = name };
        static JsonNode Resource(ResourceKind kind) =>
            new JsonObject
            {
                ["name"] = kind.Plural,
                ["kind"] = kind.Kind,
                ["namespaced"] = kind.IsNamespaced,
                ["verbs"] = ApiCall.Array(["create", "delete", "get", "list", "patch", "update", "watch"]),
            };
        return version is null
            ? new() { ["versions"] = new JsonArray([.. first.Versions.Select(Version)]), ["preferredVersion"] = Version(first.Versions[0]) }
            : new() { ["groupVersion"] = first.ApiVersion(version), ["resources"] = new JsonArray([.. kinds.Select(Resource)]) };
    }
}
