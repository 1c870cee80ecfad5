using System.Collections.Specialized;
using System.Net;
using System.Net.Http.Headers;
using System.Text.Json.Nodes;
using System.Web;
using Cpctl.Api.Contract.Resources;
using Cpctl.KubeClient;

namespace Cpctl.ApiModel;

/// <summary>A request, taken apart as the API server does before it authorizes it.</summary>
public sealed class ApiCall
{
    public ApiCall(HttpRequestMessage request, byte[] body)
    {
        (Path, Query, Body) = (request.RequestUri!.AbsolutePath, HttpUtility.ParseQueryString(request.RequestUri.Query), body);
        ContentType = request.Content?.Headers.ContentType?.MediaType;
        IsMetadataOnly =
            request.Headers.NonValidated.TryGetValues("Accept", out var accept)
            && accept.ToString().Contains("as=PartialObjectMetadata", StringComparison.Ordinal);
        string[] parts = [.. Path.Split('/', StringSplitOptions.RemoveEmptyEntries).Select(Uri.UnescapeDataString)];
        parts = parts is ["api", ..] ? ["apis", "", .. parts[1..]] : parts;
        (Group, Version) = parts is ["apis", ..] ? (parts.ElementAtOrDefault(1), parts.ElementAtOrDefault(2)) : (null, null);
        var rest = Version is null ? [] : parts[3..];
        if (rest is ["namespaces", var ns, not ("status" or "finalize"), ..])
            (Namespace, rest) = (ns, rest[2..]);
        (Plural, Name, Subresource) = (rest.ElementAtOrDefault(0), rest.ElementAtOrDefault(1), rest.ElementAtOrDefault(2));
        Selector = new Selector(Query["labelSelector"], Query["fieldSelector"]);
        Method = request.Method.Method;
        Verb = Method switch
        {
            "GET" when Plural is not null && Name is null => Query["watch"] is null ? "list" : "watch",
            "POST" => "create",
            "PUT" => "update",
            var other => other.ToLowerInvariant(),
        };
        Name ??= Selector.Name;
    }

    public string Method { get; }

    public string Path { get; }

    public NameValueCollection Query { get; }

    public byte[] Body { get; }

    public string? ContentType { get; }

    public bool IsMetadataOnly { get; }

    public bool IsDryRun => Query["dryRun"] is not null;

    public string Verb { get; }

    /// <summary>Empty for the core group, and null outside /api and /apis.</summary>
    public string? Group { get; }

    public string? Version { get; }

    public string? Namespace { get; }

    /// <summary>Null if the path names no resource.</summary>
    public string? Plural { get; }

    /// <summary>From the path or the field selector. A create sets it when it has chosen the name.</summary>
    public string? Name { get; set; }

    public string? Subresource { get; }

    public Selector Selector { get; }

    public ApiUser User { get; set; } = ApiUser.Anonymous;

    /// <summary>How many objects the answer lists.</summary>
    public int Listed { get; set; }

    /// <summary>Returns the prefix of all keys that a list or a watch can select.</summary>
    public string Prefix(ResourceKind kind) => kind.IsNamespaced && Namespace is null ? kind.Folder : kind.Key(Namespace, Name ?? "");

    public static HttpResponseMessage Answer(JsonNode json, HttpStatusCode code = HttpStatusCode.OK) =>
        Answer(StrictJson.ToUtf8(json), code);

    public static HttpResponseMessage Answer(byte[] json, HttpStatusCode code = HttpStatusCode.OK) =>
        new(code) { Content = new ByteArrayContent(json) { Headers = { ContentType = new MediaTypeHeaderValue("application/json") } } };

    /// <summary>Returns a metav1.Status: that of a refusal, or without one that of a success.</summary>
    public static JsonObject Status(KubernetesApiException? refusal) =>
        new()
        {
            ["kind"] = "Status",
            ["apiVersion"] = "v1",
            ["metadata"] = new JsonObject(),
            ["status"] = refusal is null ? "Success" : "Failure",
            ["message"] = refusal?.ServerMessage ?? "",
            ["reason"] = refusal?.Reason ?? "",
            ["code"] = (int)(refusal?.Status ?? HttpStatusCode.OK),
        };

    public static KubernetesApiException Refusal(HttpStatusCode code, string message) => new(code, $"{code}", message);

    public static JsonArray Array(IEnumerable<string> texts) => new([.. texts.Select(text => (JsonNode?)text)]);
}

public sealed record ApiUser(string Name, IReadOnlyList<string> Groups)
{
    public const string Authenticated = "system:authenticated";

    public static ApiUser Anonymous { get; } = new("system:anonymous", ["system:unauthenticated"]);
}
