using System.Text;
using System.Text.Json;
using System.Text.Json.Nodes;
using Cpctl.Api.Contract.Resources;

namespace Cpctl.KubeClient;

/// <summary>Helpers that combine calls of the Kubernetes client, such as listing all pages.</summary>
public static class KubernetesClientExtensions
{
    private const int PageSize = 500;

    /// <exception cref="KubernetesApiException">404 when the object does not exist.</exception>
    public static async Task<T> GetAsync<T>(
        this IKubernetesClient client,
        ResourceType<T> type,
        string? ns,
        string name,
        CancellationToken cancellationToken
    )
        where T : class, IKubeObject =>
        await client.TryGetAsync(type, ns, name, cancellationToken)
        ?? throw new KubernetesApiException(System.Net.HttpStatusCode.NotFound, "NotFound", $"{type.Plural} \"{name}\" not found");

    /// <summary>Gets the live object that a manifest names; null if it does not exist.</summary>
    /// <exception cref="ArgumentException">The manifest's kind is not in <see cref="ApiPathsByKind"/>.</exception>
    public static async Task<JsonObject?> TryGetAsync(
        this IKubernetesClient client,
        JsonObject manifest,
        CancellationToken cancellationToken
    )
    {
        try
        {
            return await client.GetObjectAsync(ApiPathsByKind.PathOf(manifest), cancellationToken);
        }
        catch (KubernetesApiException ex) when (ex.IsNotFound)
        {
            return null;
        }
    }

    /// <summary>
    /// When the CRD of one of cpctl's kinds was created, by the API server's clock; null if it is missing or being deleted.
    /// </summary>
    public static async Task<DateTimeOffset?> DefinedAtAsync<T>(
        this IKubernetesClient client,
        ResourceType<T> type,
        CancellationToken cancellationToken
    )
        where T : class, IKubeObject =>
        await client.TryGetAsync(ResourceTypes.Definitions, null, $"{type.Plural}.{type.Group}", cancellationToken)
            is { Metadata: { DeletionTimestamp: null } metadata }
            ? metadata.CreationTimestamp
            : null;

    /// <summary>Gets the object at a path as JSON, for kinds that have no record type.</summary>
    /// <exception cref="KubernetesTransportException">The response is not a JSON object.</exception>
    public static async Task<JsonObject> GetObjectAsync(this IKubernetesClient client, string path, CancellationToken cancellationToken) =>
        ParseAnswer(path, await client.GetRawAsync(path, cancellationToken));

    /// <summary>Parses the response to a GET of an object or a list.</summary>
    /// <exception cref="KubernetesTransportException">The response is not a JSON object.</exception>
    public static JsonObject ParseAnswer(string path, string answer)
    {
        try
        {
            return StrictJson.ParseObject(Encoding.UTF8.GetBytes(answer));
        }
        catch (JsonException ex)
        {
            throw new KubernetesTransportException($"The answer to GET {path} is not what it should be: {ex.Message}", ex);
        }
    }

    /// <summary>Lists all matching objects, fetching every page.</summary>
    /// <exception cref="KubernetesTransportException">The server repeats a continue token.</exception>
    public static Task<IReadOnlyList<T>> ListAllAsync<T>(
        this IKubernetesClient client,
        ResourceType<T> type,
        string? ns,
        string? labelSelector,
        CancellationToken cancellationToken
    )
        where T : class, IKubeObject =>
        client.ListSelectedAsync(type, ns, new ListOptions { LabelSelector = labelSelector }, cancellationToken);

    /// <summary>Lists all pages of the objects that match the selectors of <paramref name="selection"/>.</summary>
    /// <exception cref="KubernetesTransportException">The server repeats a continue token.</exception>
    public static async Task<IReadOnlyList<T>> ListSelectedAsync<T>(
        this IKubernetesClient client,
        ResourceType<T> type,
        string? ns,
        ListOptions selection,
        CancellationToken cancellationToken
    )
        where T : class, IKubeObject
    {
        var all = new List<T>();
        string? page = null;
        do
        {
            var options = selection with { Limit = PageSize, Continue = page };
            var list = await client.ListAsync(type, ns, options, cancellationToken);
            all.AddRange(list.Items);
            page = NextPage(list.Metadata.Continue, page);
        } while (!string.IsNullOrEmpty(page));

        return all;
    }

    /// <summary>Returns the continue token of the next page.</summary>
    /// <param name="next">The token that the server returned; null or empty at the end.</param>
    /// <param name="current">The token of the page that was just read.</param>
    /// <exception cref="KubernetesTransportException">The tokens are equal, so the list would never end.</exception>
    public static string? NextPage(string? next, string? current) =>
        string.IsNullOrEmpty(next) || next != current
            ? next
            : throw new KubernetesTransportException("The server answers a list with the same page again and again.", null);

    /// <summary>Applies a JSON merge patch to an object that was read before.</summary>
    public static Task<T> MergePatchAsync<T>(
        this IKubernetesClient client,
        ResourceType<T> type,
        T obj,
        JsonObject patch,
        CancellationToken cancellationToken
    )
        where T : class, IKubeObject => client.MergePatchAsync(type, obj.Metadata.Namespace, obj.Metadata.Name!, patch, cancellationToken);

    /// <summary>Merges the given fields into the ControlPlane's status.</summary>
    public static Task PatchControlPlaneStatusAsync(this IKubernetesClient client, JsonObject status, CancellationToken cancellationToken)
    {
        var patch = new JsonObject { ["status"] = status };
        return client.MergePatchStatusAsync(ResourceTypes.ControlPlanes, null, ControlPlane.OnlyName, patch, cancellationToken);
    }

    /// <summary>Creates an object; returns false if it already exists.</summary>
    public static async Task<bool> TryCreateAsync<T>(
        this IKubernetesClient client,
        ResourceType<T> type,
        T obj,
        CancellationToken cancellationToken
    )
        where T : class, IKubeObject
    {
        try
        {
            await client.CreateAsync(type, obj, cancellationToken);
            return true;
        }
        catch (KubernetesApiException ex) when (ex.IsAlreadyExists)
        {
            return false;
        }
    }
}
