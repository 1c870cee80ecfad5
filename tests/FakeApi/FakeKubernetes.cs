using System.Net;
using System.Text.Json;
using System.Text.Json.Nodes;
using Cpctl.Api.Contract.Resources;
using Cpctl.ApiModel;
using Cpctl.KubeClient;
using Cpctl.KubeClient.Http;
using Cpctl.KubeClient.Runtime;

namespace Cpctl.FakeApi;

/// <summary>A client of its own <see cref="ModelApi"/>, with hooks that record, refuse and interrupt requests.</summary>
internal sealed class FakeKubernetes : ModelApi, IKubernetesClient
{
    private readonly KubernetesClient _client;

    public FakeKubernetes() => _client = Connect();

    /// <summary>
    /// Watches deliver nothing: caches stay as they were filled. For tests that run a controller once over the objects of one moment.
    /// </summary>
    public bool HasSilentWatches { get; set; }

    public List<JsonObject> Applied { get; } = [];

    /// <summary>Every write that was not refused, as "verb path".</summary>
    public List<string> Writes { get; } = [];

    /// <summary>Scripted answers to <see cref="GetRawAsync"/>, by path and query.</summary>
    public Dictionary<string, string> Raw { get; } = [];

    /// <summary>Consulted before each request with its verb and path: what it returns is thrown.</summary>
    public Func<string, string, Exception?> Refuse { get; set; } = (_, _) => null;

    /// <summary>
    /// Changes an object that is created, as admission would. One that has no name then, such as a review, is answered and not stored.
    /// </summary>
    public Action<JsonObject>? OnCreate { get; set; }

    /// <summary>A callback that runs when an object has been created; it plays the operator in tests of the requesting side.</summary>
    public Func<ObjectKey, Task>? Created { get; set; }

    /// <summary>Called after each patch, with its path: what it throws is what the caller sees, as if it were killed there.</summary>
    public Action<string>? AfterPatch { get; set; }

    /// <summary>The number of the write (1 is the first) at which the connection breaks, simulating a killed operator.</summary>
    public int? FailAtWrite { get; set; }

    /// <summary>Whether the write at which the connection breaks still takes effect.</summary>
    public bool FailAfterEffect { get; set; }

    public IEnumerable<string> EventReasons => Stored("/registry/events/").Select(item => (string)item["reason"]!);

    public T Get<T>(ResourceType<T> type, string? ns, string name)
        where T : class, IKubeObject =>
        Find(type.Plural, ns, name)?.Deserialize(type.Json) ?? throw new KeyNotFoundException(type.Path(ns, name));

    /// <summary>All that is stored, as text.</summary>
    public string Everything() => string.Join('\n', Stored("/").Select(item => item.ToJsonString()));

    /// <summary>Stores an object as if another client had written it.</summary>
    public void Put<T>(ResourceType<T> type, T obj)
        where T : class, IKubeObject
    {
        Serve(type.Group, type.Kind, type.Plural, type.Namespaced);
        Put(type.Plural, JsonSerializer.SerializeToNode(obj, type.Json)!.AsObject());
    }

    /// <summary>Deletes the object that a manifest names, as if another client had done so.</summary>
    public void Delete(JsonObject manifest) =>
        Delete(
            Declarations.PluralOf($"{manifest["kind"]}"),
            (string?)manifest["metadata"]!["namespace"],
            $"{manifest["metadata"]!["name"]}"
        );

    public Task<T?> TryGetAsync<T>(ResourceType<T> type, string? ns, string name, CancellationToken cancellationToken)
        where T : class, IKubeObject => Ask("get", type.Path(ns, name)).TryGetAsync(type, ns, name, cancellationToken);

    public Task<ResourceList<T>> ListAsync<T>(ResourceType<T> type, string? ns, ListOptions? options, CancellationToken cancellationToken)
        where T : class, IKubeObject => Ask("list", type.Path(ns)).ListAsync(type, ns, options, cancellationToken);

    public IAsyncEnumerable<WatchEvent<T>> WatchAsync<T>(
        ResourceType<T> type,
        string? ns,
        WatchOptions options,
        CancellationToken cancellationToken
    )
        where T : class, IKubeObject => _client.WatchAsync(type, ns, options, cancellationToken);

    public async Task<T> CreateAsync<T>(ResourceType<T> type, T obj, CancellationToken cancellationToken)
        where T : class, IKubeObject
    {
        var json = JsonSerializer.SerializeToNode(obj, type.Json)!.AsObject();
        OnCreate?.Invoke(json);
        var given = json.Deserialize(type.Json)!;
        if (given.Metadata.Name is null)
            return given;

        var created = await Ask("create", PathOf(type, given)).CreateAsync(type, given, cancellationToken);
        await (Created?.Invoke(ObjectKey.Of(created)) ?? Task.CompletedTask);
        return created;
    }

    public Task<T> ReplaceAsync<T>(ResourceType<T> type, T obj, CancellationToken cancellationToken)
        where T : class, IKubeObject => Ask("replace", PathOf(type, obj)).ReplaceAsync(type, obj, cancellationToken);

    public Task<T> ReplaceStatusAsync<T>(ResourceType<T> type, T obj, CancellationToken cancellationToken)
        where T : class, IKubeObject => ReplaceSubresourceAsync(type, obj, "status", cancellationToken);

    public Task<T> ReplaceSubresourceAsync<T>(ResourceType<T> type, T obj, string subresource, CancellationToken cancellationToken)
        where T : class, IKubeObject =>
        Ask("replace", PathOf(type, obj)).ReplaceSubresourceAsync(type, obj, subresource, cancellationToken);

    public Task<T> MergePatchAsync<T>(ResourceType<T> type, string? ns, string name, JsonObject patch, CancellationToken cancellationToken)
        where T : class, IKubeObject =>
        PatchAsync(type.Path(ns, name), client => client.MergePatchAsync(type, ns, name, patch, cancellationToken));

    public Task<T> MergePatchStatusAsync<T>(
        ResourceType<T> type,
        string? ns,
        string name,
        JsonObject patch,
        CancellationToken cancellationToken
    )
        where T : class, IKubeObject =>
        PatchAsync(type.Path(ns, name), client => client.MergePatchStatusAsync(type, ns, name, patch, cancellationToken));

    public Task<JsonObject> ApplyAsync(JsonObject obj, string fieldManager, CancellationToken cancellationToken) =>
        _client.ApplyAsync(obj, fieldManager, cancellationToken);

    public Task<bool> DeleteAsync<T>(ResourceType<T> type, string? ns, string name, CancellationToken cancellationToken)
        where T : class, IKubeObject => Ask("delete", type.Path(ns, name)).DeleteAsync(type, ns, name, cancellationToken);

    public Task<bool> DeleteAsync<T>(ResourceType<T> type, T obj, CancellationToken cancellationToken)
        where T : class, IKubeObject => Ask("delete", PathOf(type, obj)).DeleteAsync(type, obj, cancellationToken);

    public Task<string> GetRawAsync(string path, CancellationToken cancellationToken)
    {
        var client = Ask("get", path);
        return Raw.TryGetValue(path, out var raw) ? Task.FromResult(raw) : client.GetRawAsync(path, cancellationToken);
    }

    protected override bool Delivers(byte[] line) => !HasSilentWatches;

    protected override HttpResponseMessage Answer(ApiCall call)
    {
        if (call.Verb is "get" or "list" or "watch")
            return base.Answer(call);

        var verb =
            call.Query["force"] is not null ? "apply"
            : call.Verb == "update" ? "replace"
            : call.Verb;
        if (verb == "apply")
        {
            Ask(verb, call.Path);
            Applied.Add(StrictJson.ParseObject(call.Body));
        }

        // There is no authentication, so the sender of a CSR is whom the test has written into it.
        if (call is { Verb: "create", Plural: "certificatesigningrequests" } && StrictJson.ParseObject(call.Body)["spec"] is { } spec)
            call.User = new($"{spec["username"]}", [.. spec["groups"]?.AsArray().GetValues<string>() ?? []]);

        var breaks = Writes.Count + 1 == FailAtWrite;
        if (breaks && !FailAfterEffect)
            call.Query["dryRun"] = "All";

        var answer = Write(call);
        var path =
            verb == "create" ? $"{call.Path}/{Uri.EscapeDataString(call.Name!)}"
            : call.Subresource is null ? call.Path
            : call.Path[..call.Path.LastIndexOf('/')];
        Writes.Add($"{verb} {path}");
        return breaks ? throw new KubernetesTransportException("killed here", new IOException("killed here")) : answer;
    }

    private static string PathOf<T>(ResourceType<T> type, T obj)
        where T : class, IKubeObject => type.Path(obj.Metadata.Namespace, obj.Metadata.Name);

    private HttpResponseMessage Write(ApiCall call)
    {
        try
        {
            // An evicted pod and a deleted namespace stay, because no kubelet or controller runs here to remove them.
            return call switch
            {
                { Subresource: "eviction" } => Evict(call),
                { Verb: "delete", Plural: "namespaces" } => ApiCall.Answer(ApiCall.Status(null)),
                _ => base.Answer(call),
            };
        }
        catch (KubernetesApiException e) when (e.IsNotFound && call.Verb == "delete")
        {
            // A needless deletion counts as a write, because its caller sees no error.
            return ApiCall.Answer(ApiCall.Status(e), e.Status);
        }
    }

    private HttpResponseMessage Evict(ApiCall call)
    {
        var pod = Find("pods", call.Namespace, call.Name!) ?? throw ApiCall.Refusal(HttpStatusCode.NotFound, $"{call.Name} not found");
        pod["metadata"]!["deletionTimestamp"] ??= "2000-01-01T00:00:00Z";
        if (!call.IsDryRun)
            Put("pods", pod);
        return ApiCall.Answer(ApiCall.Status(null));
    }

    private KubernetesClient Ask(string verb, string path) => Refuse(verb, path) is { } refusal ? throw refusal : _client;

    private async Task<T> PatchAsync<T>(string path, Func<KubernetesClient, Task<T>> patch)
    {
        var patched = await patch(Ask("patch", path));
        lock (Gate)
            AfterPatch?.Invoke(path);
        return patched;
    }

    /// <summary>Returns objects in the order of their creation.</summary>
    private List<JsonObject> Stored(string prefix)
    {
        lock (Gate)
            return [.. Store.Range(prefix).OrderBy(value => value.CreateRevision).Select(value => StoredObject.Of(value).Item)];
    }
}
