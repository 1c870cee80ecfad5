using System.Text.Json.Nodes;

namespace Cpctl.KubeClient;

/// <summary>
/// A dynamic client for objects of any kind, at the paths from API discovery. It throws like <see cref="IKubernetesClient"/>.
/// </summary>
public interface IDynamicClient
{
    /// <summary>Gets the object at a path; null if it does not exist.</summary>
    Task<JsonObject?> TryGetAsync(string path, CancellationToken cancellationToken);

    /// <summary>Server-side apply. Returns what the server stored.</summary>
    /// <param name="obj">With apiVersion, kind and metadata.name.</param>
    /// <param name="force">Whether to take over other managers' fields. If false, changing such a field fails with Conflict.</param>
    Task<JsonObject> ApplyAsync(string path, JsonObject obj, string fieldManager, bool force, CancellationToken cancellationToken);

    /// <summary>
    /// Deletes one object, and its dependents in the background. Returns false if it does not exist; fails with Conflict if the name now
    /// belongs to an object with another UID.
    /// </summary>
    Task<bool> DeleteAsync(string path, string uid, CancellationToken cancellationToken);
}
