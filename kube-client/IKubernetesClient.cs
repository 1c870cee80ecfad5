using System.Text.Json.Nodes;
using Cpctl.Api.Contract.Resources;

namespace Cpctl.KubeClient;

/// <summary>
/// The Kubernetes API as cpctl uses it. Every call throws <see cref="KubernetesApiException"/> for an error response and
/// <see cref="KubernetesTransportException"/> if no server responds, and has its own timeout (watches: see <see cref="WatchOptions"/>). The
/// namespace argument is null for cluster-scoped kinds.
/// </summary>
public interface IKubernetesClient
{
    /// <summary>Gets an object; null if it does not exist.</summary>
    Task<T?> TryGetAsync<T>(ResourceType<T> type, string? ns, string name, CancellationToken cancellationToken)
        where T : class, IKubeObject;

    /// <summary>Lists one page of objects, or all of them when no limit is given. A null namespace lists all namespaces.</summary>
    Task<ResourceList<T>> ListAsync<T>(ResourceType<T> type, string? ns, ListOptions? options, CancellationToken cancellationToken)
        where T : class, IKubeObject;

    /// <summary>Streams changes until the server ends the watch. Throws with status 410 when the resource version is too old.</summary>
    IAsyncEnumerable<WatchEvent<T>> WatchAsync<T>(
        ResourceType<T> type,
        string? ns,
        WatchOptions options,
        CancellationToken cancellationToken
    )
        where T : class, IKubeObject;

    /// <summary>Creates the object in the namespace that its metadata names.</summary>
    Task<T> CreateAsync<T>(ResourceType<T> type, T obj, CancellationToken cancellationToken)
        where T : class, IKubeObject;

    /// <summary>
    /// Replaces the whole object; fails with Conflict if its resource version is outdated. Fields that cpctl's record lacks are lost, so
    /// use a patch for kinds that other programs write too.
    /// </summary>
    Task<T> ReplaceAsync<T>(ResourceType<T> type, T obj, CancellationToken cancellationToken)
        where T : class, IKubeObject;

    /// <summary>Replaces only the status.</summary>
    Task<T> ReplaceStatusAsync<T>(ResourceType<T> type, T obj, CancellationToken cancellationToken)
        where T : class, IKubeObject;

    /// <summary>Replaces a subresource, such as a CertificateSigningRequest's <c>approval</c>.</summary>
    Task<T> ReplaceSubresourceAsync<T>(ResourceType<T> type, T obj, string subresource, CancellationToken cancellationToken)
        where T : class, IKubeObject;

    /// <summary>JSON merge patch (RFC 7386): null removes a field, lists are replaced.</summary>
    Task<T> MergePatchAsync<T>(ResourceType<T> type, string? ns, string name, JsonObject patch, CancellationToken cancellationToken)
        where T : class, IKubeObject;

    /// <summary>JSON merge patch of the status; the patch starts at the object: <c>{"status": {…}}</c>.</summary>
    Task<T> MergePatchStatusAsync<T>(ResourceType<T> type, string? ns, string name, JsonObject patch, CancellationToken cancellationToken)
        where T : class, IKubeObject;

    /// <summary>
    /// Server-side apply of any object with apiVersion, kind and metadata.name; takes over conflicting fields. Returns what the server
    /// stored.
    /// </summary>
    Task<JsonObject> ApplyAsync(JsonObject obj, string fieldManager, CancellationToken cancellationToken);

    /// <summary>Deletes an object; returns false if it does not exist.</summary>
    Task<bool> DeleteAsync<T>(ResourceType<T> type, string? ns, string name, CancellationToken cancellationToken)
        where T : class, IKubeObject;

    /// <summary>Deletes exactly this object, by uid; returns false if it does not exist. Fails with Conflict if it was replaced.</summary>
    Task<bool> DeleteAsync<T>(ResourceType<T> type, T obj, CancellationToken cancellationToken)
        where T : class, IKubeObject;

    /// <summary>Returns the response body of a GET for a path such as <c>/readyz</c> or <c>/version</c>.</summary>
    Task<string> GetRawAsync(string path, CancellationToken cancellationToken);

    /// <summary>Like <see cref="GetRawAsync"/>, but for a list. The returned items may contain only their metadata.</summary>
    Task<string> ListMetadataAsync(string path, CancellationToken cancellationToken) => GetRawAsync(path, cancellationToken);
}
