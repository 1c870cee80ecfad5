using System.Runtime.CompilerServices;
using System.Text.Json;
using System.Text.Json.Nodes;
using Cpctl.Api.Contract.Resources;
using Cpctl.KubeClient.Access;
using Microsoft.Extensions.Logging;

namespace Cpctl.KubeClient.Http;

/// <summary>
/// The Kubernetes API over HTTP/2 or 1.1, with failover between endpoints and credentials that reload when their files change.
/// </summary>
public sealed class KubernetesClient : IKubernetesClient, IDynamicClient, IDisposable
{
    private const string MergePatch = "application/merge-patch+json";
    private const string ServerSideApply = "application/apply-patch+yaml";

    // How long a watch may outlast its server-side timeout before the client treats the connection as dead.
    private static readonly TimeSpan WatchGrace = TimeSpan.FromSeconds(10);

    private readonly KubernetesClientOptions _options;
    private readonly TimeProvider _time;
    private readonly ApiConnection _connection;
    private readonly ApiRequestSender _calls;

    public KubernetesClient(ClusterConnectionConfig access, TimeProvider time, ILogger logger, KubernetesClientOptions? options = null)
    {
        if (access.Endpoints.Count == 0)
            throw new ArgumentException("A cluster needs at least one endpoint.", nameof(access));

        _options = options ?? new KubernetesClientOptions();
        _time = time;
        _connection = new ApiConnection(access, _options, time, logger);
        _calls = new ApiRequestSender(_connection, _options.RequestTimeout, time) { IsDryRun = _options.IsDryRun };
    }

    public async Task<T?> TryGetAsync<T>(ResourceType<T> type, string? ns, string name, CancellationToken cancellationToken)
        where T : class, IKubeObject
    {
        try
        {
            return await _calls.GetAsync<T>(One(type, ns, name), type.Serializers, cancellationToken);
        }
        catch (KubernetesApiException ex) when (ex.IsNotFound)
        {
            return null;
        }
    }

    public async Task<ResourceList<T>> ListAsync<T>(
        ResourceType<T> type,
        string? ns,
        ListOptions? options,
        CancellationToken cancellationToken
    )
        where T : class, IKubeObject
    {
        var path = type.Path(ns) + QueryStringBuilder.For(options);
        var list = await _calls.GetAsync<ResourceList<T>>(path, type.Serializers, cancellationToken);
        return list is { Metadata: not null, Items: not null } && list.Items.All(item => item is { Metadata: not null })
            ? list
            : throw new KubernetesTransportException($"The answer to GET {path} holds something that is no object.", null);
    }

    public async IAsyncEnumerable<WatchEvent<T>> WatchAsync<T>(
        ResourceType<T> type,
        string? ns,
        WatchOptions options,
        [EnumeratorCancellation] CancellationToken cancellationToken
    )
        where T : class, IKubeObject
    {
        using var overall = new TimeoutToken(options.Timeout + WatchGrace, _time, cancellationToken);
        using var response = await _calls.OpenAsync(type.Path(ns) + QueryStringBuilder.For(options), cancellationToken);
        await using var body = await response.Content.ReadAsStreamAsync(cancellationToken);
        var stream = new WatchStream<T>(type, _options.WatchIdleTimeout, _time);
        await foreach (var change in stream.ReadAsync(body, overall, cancellationToken))
            yield return change;
    }

    public Task<T> CreateAsync<T>(ResourceType<T> type, T obj, CancellationToken cancellationToken)
        where T : class, IKubeObject => StoreAsync(HttpMethod.Post, type.Path(obj.Metadata.Namespace), type, obj, cancellationToken);

    public Task<T> ReplaceAsync<T>(ResourceType<T> type, T obj, CancellationToken cancellationToken)
        where T : class, IKubeObject => StoreAsync(HttpMethod.Put, PathOf(type, obj, null), type, obj, cancellationToken);

    public Task<T> ReplaceStatusAsync<T>(ResourceType<T> type, T obj, CancellationToken cancellationToken)
        where T : class, IKubeObject => ReplaceSubresourceAsync(type, obj, "status", cancellationToken);

    public Task<T> ReplaceSubresourceAsync<T>(ResourceType<T> type, T obj, string subresource, CancellationToken cancellationToken)
        where T : class, IKubeObject => StoreAsync(HttpMethod.Put, PathOf(type, obj, subresource), type, obj, cancellationToken);

    public Task<T> MergePatchAsync<T>(ResourceType<T> type, string? ns, string name, JsonObject patch, CancellationToken cancellationToken)
        where T : class, IKubeObject =>
        _calls.SendAsync<T>(HttpMethod.Patch, One(type, ns, name), Body(patch), MergePatch, type.Serializers, cancellationToken);

    public Task<T> MergePatchStatusAsync<T>(
        ResourceType<T> type,
        string? ns,
        string name,
        JsonObject patch,
        CancellationToken cancellationToken
    )
        where T : class, IKubeObject =>
        _calls.SendAsync<T>(HttpMethod.Patch, One(type, ns, name, "status"), Body(patch), MergePatch, type.Serializers, cancellationToken);

    public Task<JsonObject> ApplyAsync(JsonObject obj, string fieldManager, CancellationToken cancellationToken) =>
        ApplyAsync(ApiPathsByKind.PathOf(obj), obj, fieldManager, force: true, cancellationToken);

    public Task<JsonObject> ApplyAsync(string path, JsonObject obj, string fieldManager, bool force, CancellationToken cancellationToken) =>
        _calls.SendAsync<JsonObject>(
            HttpMethod.Patch,
            $"{path}?fieldManager={Uri.EscapeDataString(fieldManager)}&force={(force ? "true" : "false")}",
            Body(obj),
            ServerSideApply,
            ApiJson.Default,
            cancellationToken
        );

    /// <summary>Creates (POST), replaces (PUT) or merge-patches (PATCH) an object of any kind. Returns what the server stored.</summary>
    public Task<JsonObject> WriteAsync(
        HttpMethod method,
        string path,
        JsonObject body,
        string fieldManager,
        CancellationToken cancellationToken
    ) =>
        _calls.SendAsync<JsonObject>(
            method,
            $"{path}{(path.Contains('?', StringComparison.Ordinal) ? '&' : '?')}fieldManager={Uri.EscapeDataString(fieldManager)}",
            GoCompatibleJsonWriter.ToUtf8(body),
            method == HttpMethod.Patch ? MergePatch : ApiRequestSender.Json,
            ApiJson.Default,
            cancellationToken
        );

    public async Task<JsonObject?> TryGetAsync(string path, CancellationToken cancellationToken)
    {
        try
        {
            return await _calls.GetAsync<JsonObject>(path, ApiJson.Default, cancellationToken);
        }
        catch (KubernetesApiException ex) when (ex.IsNotFound)
        {
            return null;
        }
    }

    public Task<bool> DeleteAsync<T>(ResourceType<T> type, string? ns, string name, CancellationToken cancellationToken)
        where T : class, IKubeObject => DeleteAsync(One(type, ns, name), body: null, cancellationToken);

    public Task<bool> DeleteAsync<T>(ResourceType<T> type, T obj, CancellationToken cancellationToken)
        where T : class, IKubeObject =>
        DeleteAsync(One(type, obj.Metadata.Namespace, obj.Metadata.Name!), obj.Metadata.Uid!, cancellationToken);

    public Task<bool> DeleteAsync(string path, string uid, CancellationToken cancellationToken)
    {
        // Set the propagation policy, because some kinds (Job in batch/v1) orphan their dependents by default.
        var options = new JsonObject
        {
            ["propagationPolicy"] = "Background",
            ["preconditions"] = new JsonObject { ["uid"] = uid },
        };

        // Put dryRun in the body, because the API server ignores the query string of a DELETE that has a body.
        if (_options.IsDryRun)
            options["dryRun"] = new JsonArray((JsonNode)"All");
        return DeleteAsync(path, Body(options), cancellationToken);
    }

    private async Task<bool> DeleteAsync(string path, byte[]? body, CancellationToken cancellationToken)
    {
        try
        {
            await _calls.SendAsync<JsonObject>(HttpMethod.Delete, path, body, ApiRequestSender.Json, ApiJson.Default, cancellationToken);
            return true;
        }
        catch (KubernetesApiException ex) when (ex.IsNotFound)
        {
            return false;
        }
    }

    public Task<string> GetRawAsync(string path, CancellationToken cancellationToken) =>
        _calls.GetTextAsync(path, "*/*", cancellationToken);

    public Task<string> ListMetadataAsync(string path, CancellationToken cancellationToken) =>
        _calls.GetTextAsync(path, "application/json;as=PartialObjectMetadataList;g=meta.k8s.io;v=v1,application/json", cancellationToken);

    /// <summary>
    /// Runs a program in a container of a pod, as <c>kubectl exec</c> does, and copies what it writes. Not part of
    /// <see cref="IKubernetesClient"/>: no controller runs programs in pods.
    /// </summary>
    /// <param name="command">Program and arguments.</param>
    /// <param name="output">Receives the program's stdout.</param>
    /// <param name="cancellationToken">Ends the wait; the program may run on.</param>
    /// <exception cref="KubernetesTransportException">The stream could not be opened, or broke off.</exception>
    public Task<PodExecResult> ExecAsync(
        string ns,
        string pod,
        string container,
        IReadOnlyList<string> command,
        Stream output,
        CancellationToken cancellationToken
    ) => ExecWithInputAsync(ns, pod, container, command, input: null, output, cancellationToken);

    /// <summary>
    /// Like <see cref="ExecAsync"/>, and copies a stream to the program's stdin. The program never sees the end of that input.
    /// </summary>
    /// <exception cref="KubernetesTransportException">The stream could not be opened, or broke off.</exception>
    public async Task<PodExecResult> ExecWithInputAsync(
        string ns,
        string pod,
        string container,
        IReadOnlyList<string> command,
        Stream? input,
        Stream output,
        CancellationToken cancellationToken
    )
    {
        var arguments = string.Concat(command.Select(argument => $"&command={Uri.EscapeDataString(argument)}"));
        var streams = input is null ? "stdout=true&stderr=true" : "stdin=true&stdout=true&stderr=true";
        var path = $"{ResourceTypes.Pods.Path(ns, pod, "exec")}?container={Uri.EscapeDataString(container)}&{streams}{arguments}";
        using var socket = await _connection.ConnectAsync(path, PodExecStream.Protocol, cancellationToken);
        using var ended = CancellationTokenSource.CreateLinkedTokenSource(cancellationToken);
        var writing = input is null ? Task.CompletedTask : PodExecStream.WriteAsync(socket, input, ended.Token);
        try
        {
            return await PodExecStream.ReadAsync(socket, output, cancellationToken);
        }
        finally
        {
            await ended.CancelAsync();
            await writing;
        }
    }

    public void Dispose() => _connection.Dispose();

    private Task<T> StoreAsync<T>(HttpMethod method, string path, ResourceType<T> type, T obj, CancellationToken cancellationToken)
        where T : class, IKubeObject =>
        _calls.SendAsync<T>(method, path, Body(type, obj), ApiRequestSender.Json, type.Serializers, cancellationToken);

    private static string One<T>(ResourceType<T> type, string? ns, string name, string? subresource = null)
        where T : class, IKubeObject
    {
        ArgumentException.ThrowIfNullOrEmpty(name);
        return type.Namespaced && string.IsNullOrEmpty(ns)
            ? throw new ArgumentException($"{type.Plural} \"{name}\" needs a namespace.", nameof(ns))
            : type.Path(ns, name, subresource);
    }

    private static string PathOf<T>(ResourceType<T> type, T obj, string? subresource)
        where T : class, IKubeObject => One(type, obj.Metadata.Namespace, obj.Metadata.Name ?? "", subresource);

    private static byte[] Body<T>(ResourceType<T> type, T obj)
        where T : class, IKubeObject => JsonSerializer.SerializeToUtf8Bytes(obj, type.Json);

    private static byte[] Body(JsonObject node) => StrictJson.ToUtf8(node);
}
