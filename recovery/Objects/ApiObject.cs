using System.Text;
using System.Text.Json.Nodes;
using Cpctl.Api.Contract.Resources;

namespace Cpctl.Recovery.Objects;

/// <summary>A Kubernetes object of any kind, as JSON from an API server.</summary>
internal sealed record ApiObject(ObjectKind Kind, JsonObject Json)
{
    public JsonObject Metadata => Json["metadata"]!.AsObject();

    public ObjectName Name => new(Kind.Id, (string?)Metadata["namespace"], (string)Metadata["name"]!);

    public string Path => Kind.Path(Name.Namespace, Name.Name);

    public bool IsBeingDeleted => Metadata["deletionTimestamp"] is not null;

    public bool IsAccountToken => Kind.Id == ObjectKind.Secrets && Text("type") == "kubernetes.io/service-account-token";

    public IEnumerable<JsonObject> Owners => ObjectJson.Items(Metadata["ownerReferences"]);

    /// <summary>The value of a field as text; null if the field is absent.</summary>
    public string? Text(params ReadOnlySpan<string> path) =>
        ObjectJson.At(Json, path) is not { } node ? null
        : node is JsonValue ? node.ToString()
        : Encoding.UTF8.GetString(StrictJson.ToUtf8(node));

    /// <summary>Whether this field manager owns any of the object's fields.</summary>
    public bool IsWrittenBy(string manager) =>
        ObjectJson.Items(Metadata["managedFields"]).Any(entry => (string?)entry["manager"] == manager);

    public ApiObject Copy() => new(Kind, Json.DeepClone().AsObject());
}

/// <summary>Identifies a Kubernetes object independently of cluster and API version.</summary>
/// <param name="Kind">An <see cref="ObjectKind.Id"/>.</param>
/// <param name="Namespace">Null for a cluster-scoped object.</param>
public readonly record struct ObjectName(string Kind, string? Namespace, string Name)
{
    public override string ToString() => Namespace is null ? $"{Kind} {Name}" : $"{Kind} {Namespace}/{Name}";
}
