using System.Collections.Concurrent;
using System.Text.Json.Nodes;
using Cpctl.Api.Contract.Resources;
using Cpctl.KubeClient;
using Cpctl.KubeClient.Runtime;

namespace Cpctl.FakeApi;

/// <summary>Passes requests on to another client, and throws for one that the calling controller has not declared.</summary>
/// <param name="caller">Returns the declaration of the calling controller; null for a caller that is no controller.</param>
internal sealed class DeclaredClient(IKubernetesClient inner, Func<ControllerAccessDeclaration?> caller) : IKubernetesClient
{
    /// <summary>The refused requests, for tests in which a controller's loop catches the exception.</summary>
    public ConcurrentQueue<string> Undeclared { get; } = [];

    public Task<T?> TryGetAsync<T>(ResourceType<T> type, string? ns, string name, CancellationToken cancellationToken)
        where T : class, IKubeObject => Reading(type.Plural).TryGetAsync(type, ns, name, cancellationToken);

    public Task<ResourceList<T>> ListAsync<T>(ResourceType<T> type, string? ns, ListOptions? options, CancellationToken cancellationToken)
        where T : class, IKubeObject => Reading(type.Plural).ListAsync(type, ns, options, cancellationToken);

    public IAsyncEnumerable<WatchEvent<T>> WatchAsync<T>(
        ResourceType<T> type,
        string? ns,
        WatchOptions options,
        CancellationToken cancellationToken
    )
        where T : class, IKubeObject => Reading(type.Plural).WatchAsync(type, ns, options, cancellationToken);

    public Task<string> GetRawAsync(string path, CancellationToken cancellationToken)
    {
        // Every controller may read paths that name no resource, such as /version and the API's discovery.
        var client = path.Split('?')[0].Split('/') switch
        {
            ["", "api", _, "namespaces", _, var plural, ..] => Reading(plural),
            ["", "api", _, var plural, ..] => Reading(plural),
            ["", "apis", _, _, "namespaces", _, var plural, ..] => Reading(plural),
            ["", "apis", _, _, var plural, ..] => Reading(plural),
            _ => inner,
        };
        return client.GetRawAsync(path, cancellationToken);
    }

    public Task<T> CreateAsync<T>(ResourceType<T> type, T obj, CancellationToken cancellationToken)
        where T : class, IKubeObject => Writing(type, obj, ControllerWriteScope.Existence).CreateAsync(type, obj, cancellationToken);

    public Task<T> ReplaceAsync<T>(ResourceType<T> type, T obj, CancellationToken cancellationToken)
        where T : class, IKubeObject => Writing(type, obj, "all fields").ReplaceAsync(type, obj, cancellationToken);

    public Task<T> ReplaceStatusAsync<T>(ResourceType<T> type, T obj, CancellationToken cancellationToken)
        where T : class, IKubeObject => Writing(type, obj, "status").ReplaceStatusAsync(type, obj, cancellationToken);

    public Task<T> ReplaceSubresourceAsync<T>(ResourceType<T> type, T obj, string subresource, CancellationToken cancellationToken)
        where T : class, IKubeObject => Writing(type, obj, subresource).ReplaceSubresourceAsync(type, obj, subresource, cancellationToken);

    public Task<T> MergePatchAsync<T>(ResourceType<T> type, string? ns, string name, JsonObject patch, CancellationToken cancellationToken)
        where T : class, IKubeObject =>
        Writing(type.Plural, ns, name, FieldsOf(patch)).MergePatchAsync(type, ns, name, patch, cancellationToken);

    public Task<T> MergePatchStatusAsync<T>(
        ResourceType<T> type,
        string? ns,
        string name,
        JsonObject patch,
        CancellationToken cancellationToken
    )
        where T : class, IKubeObject =>
        Writing(type.Plural, ns, name, FieldsOf(patch)).MergePatchStatusAsync(type, ns, name, patch, cancellationToken);

    public Task<JsonObject> ApplyAsync(JsonObject obj, string fieldManager, CancellationToken cancellationToken)
    {
        var (plural, metadata) = (Declarations.PluralOf((string)obj["kind"]!), obj["metadata"]!);
        var paths = obj.Select(entry => entry.Key).Where(key => key is not ("apiVersion" or "kind")).Append(ControllerWriteScope.Existence);
        return Writing(plural, (string?)metadata["namespace"], (string?)metadata["name"], paths)
            .ApplyAsync(obj, fieldManager, cancellationToken);
    }

    public Task<bool> DeleteAsync<T>(ResourceType<T> type, string? ns, string name, CancellationToken cancellationToken)
        where T : class, IKubeObject =>
        Writing(type.Plural, ns, name, [ControllerWriteScope.Existence]).DeleteAsync(type, ns, name, cancellationToken);

    public Task<bool> DeleteAsync<T>(ResourceType<T> type, T obj, CancellationToken cancellationToken)
        where T : class, IKubeObject => Writing(type, obj, ControllerWriteScope.Existence).DeleteAsync(type, obj, cancellationToken);

    /// <summary>Lists the paths that a merge patch changes. A resource version or uid in the patch is only a precondition.</summary>
    private static IEnumerable<string> FieldsOf(JsonObject patch, string prefix = "") =>
        patch
            .SelectMany(entry => entry.Value is JsonObject nested ? FieldsOf(nested, $"{prefix}{entry.Key}.") : [prefix + entry.Key])
            .Where(path => path is not ("metadata.resourceVersion" or "metadata.uid"));

    private IKubernetesClient Reading(string plural) =>
        caller() is { } controller && !controller.MayRead(plural) ? throw Refusal(controller, $"reads {plural}") : inner;

    /// <summary>Checks the write of one object. An eviction, whose resource is pods/NAME/eviction, counts as a write of the pod.</summary>
    private IKubernetesClient Writing<T>(ResourceType<T> type, T obj, string path)
        where T : class, IKubeObject => Writing(type.Plural.Split('/')[0], obj.Metadata.Namespace, obj.Metadata.Name, [path]);

    private IKubernetesClient Writing(string plural, string? ns, string? name, IEnumerable<string> paths)
    {
        var fullName = $"{ns}/{name}".TrimStart('/');
        return caller() is { } controller && paths.FirstOrDefault(path => !controller.MayWrite(plural, fullName, path)) is { } undeclared
            ? throw Refusal(controller, $"writes {undeclared} of {plural} {fullName}")
            : inner;
    }

    private InvalidOperationException Refusal(ControllerAccessDeclaration controller, string request)
    {
        var text = $"The controller {controller.Name} {request}, which its Declaration lacks.";
        Undeclared.Enqueue(text);
        return new InvalidOperationException(text);
    }
}
