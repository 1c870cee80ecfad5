using Cpctl.Api.Contract.Resources;

namespace Cpctl.Cluster.Manifests;

/// <summary>The result of one reconciliation of all manifest sets.</summary>
/// <param name="Sets">The number of sets.</param>
/// <param name="Applied">How many objects were applied.</param>
/// <param name="Problems">One message for each failure, naming the object, its manifest set, the cause and the remedy.</param>
/// <param name="Kept">Objects that were removed from the manifests, and that a user has to delete by hand.</param>
public sealed record ManifestReconcileResult(int Sets, int Applied, IReadOnlyList<string> Problems, IReadOnlyList<string> Kept)
{
    /// <summary>A status message for each applied workload that has no available pod.</summary>
    public IReadOnlyList<string> Stopped { get; init; } = [];

    /// <summary>
    /// The manifest sets that were removed from the spec. Their objects stay in the cluster until the user also deletes the sets'
    /// ConfigMaps.
    /// </summary>
    public IReadOnlyList<RetainedManifestSet> KeptSets { get; init; } = [];

    /// <summary>
    /// Objects that were removed from the manifests, but are not pruned until the problems of the manifest sets are solved.
    /// </summary>
    public IReadOnlyList<string> Waiting { get; init; } = [];

    /// <summary>Objects whose creation, change or deletion is on hold, because the spec is invalid or the rollout is paused.</summary>
    public IReadOnlyList<string> Held { get; init; } = [];

    /// <summary>The number of applied objects and the problems, for the user's manifest sets only, not kube-proxy and DNS.</summary>
    internal (int Applied, IReadOnlyList<string> Problems) OfUser { get; init; } = (Applied, Problems);
}

/// <summary>A manifest set that was removed from the spec, and whose objects are kept because its ConfigMap still exists.</summary>
/// <param name="Command">The command that deletes the set's objects for good.</param>
public sealed record RetainedManifestSet(string Name, string Command)
{
    /// <summary>The notice's text, which says that the manifest set has left the spec and that its objects are kept.</summary>
    public string What =>
        $"set {Name} has left the spec; its objects are kept, but no longer updated or repaired"
        + (Name == ManifestsReference.Dns ? ", so CoreDNS loses the API when the cluster's authority is rotated" : "");

    /// <summary>The notice's advice: add the manifest set again, or delete its objects.</summary>
    public string Remedy => $"add it again, or delete its objects with `{Command}`";
}
