using System.Net;
using System.Text.Json.Nodes;
using System.Text.RegularExpressions;
using System.Web;
using Cpctl.Api.Contract.Configuration;
using Cpctl.Api.Contract.Resources;
using Cpctl.KubeClient.Access;
using Cpctl.KubeClient.Http;
using Cpctl.Recovery.Objects;
using Microsoft.Extensions.Logging.Abstractions;

namespace Cpctl.Recovery.Tests.Objects;

/// <summary>An API server with discovery, lists of two objects a page, and the writes of a restore.</summary>
internal sealed class ObjectServer : HttpMessageHandler
{
    private readonly SortedDictionary<string, ApiObject> _objects = new(StringComparer.Ordinal);
    private readonly Lock _lock = new();

    public ObjectServer(params ApiObject[] objects)
    {
        foreach (var obj in objects)
            Put(obj);
    }

    /// <summary>Every write that succeeded, as method and object name.</summary>
    public List<string> Writes { get; } = [];

    /// <summary>Gets method, path and body of each request; a result is the status and message of its refusal.</summary>
    public Func<string, string, JsonObject?, (HttpStatusCode, string)?> Refuse { get; set; } = (_, _, _) => null;

    /// <summary>Changes each object that is created or replaced, as admission does.</summary>
    public Action<ApiObject> Admit { get; set; } = _ => { };

    /// <summary>A path whose answers are cut off.</summary>
    public string? Garbled { get; set; }

    public ApiObject this[ApiObject obj] => _objects[obj.Path];

    public void Put(ApiObject obj) => _objects[obj.Path] = obj.Copy();

    public KubernetesClient Connect() =>
        new(
            new ClusterConnectionConfig { Endpoints = [new Uri("https://api.test")] },
            TimeProvider.System,
            NullLogger.Instance,
            new KubernetesClientOptions { Handler = this }
        );

    protected override async Task<HttpResponseMessage> SendAsync(HttpRequestMessage request, CancellationToken cancellationToken)
    {
        var body = request.Content is null ? null : StrictJson.ParseObject(await request.Content.ReadAsByteArrayAsync(cancellationToken));
        var (method, path) = (request.Method.Method, request.RequestUri!.AbsolutePath);
        var query = HttpUtility.ParseQueryString(request.RequestUri.Query);
        var only = query["fieldSelector"]?.Split('=') is ["metadata.name", var chosen] ? chosen : null;
        lock (_lock)
        {
            if (Refuse(method, only is null ? path : $"{path}/{only}", body) is var (status, message))
                return Failure(status, "Invalid", message);
            if (path == Garbled)
                return new(HttpStatusCode.OK) { Content = new StringContent("{\"metadata\":") };
            if (body is not null)
                return Write(method, path, body, query["fieldManager"]);
            return
                (
                    Discovery(path, query["labelSelector"])
                    ?? List(path, query["labelSelector"], query["continue"], only)
                    ?? _objects.GetValueOrDefault(path)?.Json
                )
                    is { } found
                ? Answer(HttpStatusCode.OK, found)
                : Failure(HttpStatusCode.NotFound, "NotFound", "not found");
        }
    }

    private static JsonObject? Discovery(string path, string? selector)
    {
        var builtIn = Sample.Kinds.Where(kind => !kind.IsCustom && kind.Id != ObjectKind.ApiServices).ToList();
        if (selector == "kube-aggregator.kubernetes.io/automanaged=onstart")
        {
            var specs = builtIn.DistinctBy(kind => kind.Group).Select(kind => $"{{spec: {{group: '{kind.Group}', version: v1}}}}");
            return Yaml.Read($"items: [{string.Join(", ", specs)}]")!.AsObject();
        }

        var resources = builtIn
            .Where(kind => kind.Path(null) == $"{path}/{kind.Plural}")
            .Select(kind =>
                $"{{name: {kind.Plural}, kind: {kind.Kind}, namespaced: {(kind.IsNamespaced ? "true" : "false")}, verbs: [list, create]}}, "
                + $"{{name: {kind.Plural}/status, verbs: [get]}}"
            )
            .ToList();
        return resources.Count == 0 ? null : Yaml.Read($"resources: [{string.Join(", ", resources)}]")!.AsObject();
    }

    private static ObjectKind? KindAt(string path) =>
        Sample.Kinds.FirstOrDefault(kind =>
            kind.Path(null) == Regex.Replace(path, "/namespaces/[^/]+/", "/", RegexOptions.None, TimeSpan.FromSeconds(1))
        );

    private JsonObject? List(string path, string? selector, string? page, string? only)
    {
        if (KindAt(path) is not { } kind)
            return null;
        var rest = _objects
            .Values.Where(obj => obj.Kind == kind && (path == kind.Path(null) || path == kind.Path(obj.Name.Namespace)))
            .Where(obj => selector?.Split('=') is not [var label, var value] || obj.Text("metadata", "labels", label) == value)
            .Where(obj => string.CompareOrdinal(obj.Path, page) > 0 && (only is null || obj.Name.Name == only))
            .ToList();
        return new JsonObject
        {
            ["metadata"] = new JsonObject { ["continue"] = rest.Count > 2 ? rest[1].Path : null },
            ["items"] = new JsonArray([.. rest.Take(2).Select(obj => obj.Json.DeepClone())]),
        };
    }

    private HttpResponseMessage Write(string method, string path, JsonObject body, string? manager)
    {
        var isStatus = path.EndsWith("/status", StringComparison.Ordinal);
        var obj = method == "POST" ? new ApiObject(KindAt(path)!, body) : _objects[isStatus ? path[..path.LastIndexOf('/')] : path];
        if (method == "POST" && _objects.ContainsKey(obj.Path))
            return Failure(HttpStatusCode.Conflict, "AlreadyExists", "already exists");
        if (method == "PATCH")
        {
            Merge(obj.Json, body, []);
        }
        else
        {
            obj = obj with { Json = body };
            obj.Metadata["uid"] ??= $"new-{obj.Name.Name}";
            obj.Metadata["managedFields"] = new JsonArray(new JsonObject { ["manager"] = manager });
            Admit(obj);
        }

        Put(obj);
        Writes.Add($"{method} {obj.Name}");
        return Answer(HttpStatusCode.OK, obj.Json);
    }

    private static void Merge(JsonObject target, JsonNode? patch, string[] path)
    {
        if (patch is not JsonObject fields)
        {
            ObjectJson.Set(target, path, patch);
            return;
        }

        foreach (var (name, value) in fields)
            Merge(target, value, [.. path, name]);
    }

    private static HttpResponseMessage Failure(HttpStatusCode status, string reason, string message) =>
        Answer(
            status,
            new JsonObject
            {
                ["kind"] = "Status",
                ["reason"] = reason,
                ["message"] = message,
                ["code"] = (int)status,
            }
        );

    private static HttpResponseMessage Answer(HttpStatusCode status, JsonObject body) =>
        new(status) { Content = new ByteArrayContent(StrictJson.ToUtf8(body)) };
}
