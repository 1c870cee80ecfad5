using System.Text.Json.Nodes;

namespace Cpctl.Cluster.Manifests;

/// <summary>Objects that the operator keeps applied in the cluster.</summary>
/// <param name="Name">The set's name. It becomes a label value on the objects, so it has at most 63 characters.</param>
/// <param name="Objects">
/// The objects in apply order, each with apiVersion, kind and metadata.name. Namespaces and CRDs need not come first.
/// </param>
public sealed record ManifestSet(string Name, IReadOnlyList<JsonObject> Objects);
