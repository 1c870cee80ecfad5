using System.Text.Json.Nodes;
using Cpctl.Recovery.Kinds;

namespace Cpctl.Recovery.Objects;

/// <summary>A kind of object, in the version in which cpctl reads it.</summary>
/// <param name="Group">Empty for the core group.</param>
internal sealed record ObjectKind(string Group, string Version, string Kind, string Plural, bool IsNamespaced)
{
    public const string Namespaces = "namespaces";
    public const string Definitions = "customresourcedefinitions.apiextensions.k8s.io";
    public const string ApiServices = "apiservices.apiregistration.k8s.io";
    public const string Secrets = "secrets";
    public const string Services = "services";
    public const string Volumes = "persistentvolumes";
    public const string Claims = "persistentvolumeclaims";

    /// <summary>Whether the kind has a status subresource. Otherwise status is an ordinary field of the object.</summary>
    public bool HasStatus { get; init; }

    public bool IsCustom { get; init; }

    /// <summary>The singular and the short names.</summary>
    public IReadOnlyList<string> ShortNames { get; init; } = [];

    public IReadOnlyList<string> Categories { get; init; } = [];

    /// <summary>All kinds of the same API server, used to resolve a name that the user typed; null to use the built-in kinds.</summary>
    public IReadOnlyList<KindNames>? Peers { get; init; }

    public KindNames Names => new(Plural, Group, [Kind, .. ShortNames]) { IsBuiltIn = !IsCustom, Categories = Categories };

    /// <summary>The name that kubectl accepts and that a CustomResourceDefinition has, such as deployments.apps.</summary>
    public string Id => Group.Length == 0 ? Plural : $"{Plural}.{Group}";

    public string ApiVersion => Group.Length == 0 ? Version : $"{Group}/{Version}";

    /// <summary>The API path of the kind's objects in one namespace, or in all.</summary>
    public string Path(string? ns) =>
        $"/{(Group.Length == 0 ? "api" : "apis")}/{ApiVersion}"
        + $"{(IsNamespaced && ns is not null ? $"/namespaces/{Uri.EscapeDataString(ns)}" : "")}/{Plural}";

    public string Path(string? ns, string name) => $"{Path(ns)}/{Uri.EscapeDataString(name)}";

    /// <inheritdoc cref="KindNames.IsMeant"/>
    public bool IsCalled(string text) => Names.IsMeant(text, Peers);

    /// <summary>Returns those kinds of an APIResourceList whose objects are stored in etcd.</summary>
    public static IEnumerable<ObjectKind> OfResources(string apiGroup, string version, JsonObject list)
    {
        var resources = ObjectJson.Items(list["resources"]).ToList();
        return from resource in resources
            let name = (string)resource["name"]!
            where
                !name.Contains('/', StringComparison.Ordinal)
                && ObjectJson.Texts(resource["verbs"]).Count(verb => verb is "list" or "create") == 2
            select new ObjectKind(apiGroup, version, (string)resource["kind"]!, name, (bool?)resource["namespaced"] == true)
            {
                HasStatus = resources.Exists(other => (string?)other["name"] == $"{name}/status"),
                ShortNames = ObjectJson.Texts(resource["shortNames"]),
                Categories = ObjectJson.Texts(resource["categories"]),
            };
    }

    /// <summary>
    /// Returns the kind that a CustomResourceDefinition defines. Prefers the storage version if it is served, because reading and writing
    /// that version calls no conversion webhook.
    /// </summary>
    /// <param name="preferred">The versions that the running cluster serves, which go before all others; null if unknown.</param>
    /// <returns>Null if no version is served.</returns>
    public static ObjectKind? OfDefinition(JsonObject definition, IReadOnlyList<string>? preferred = null)
    {
        var (spec, names) = (definition["spec"]!, definition["spec"]!["names"]!);
        var served = ObjectJson.Items(spec["versions"]).Where(version => (bool?)version["served"] == true);
        var best = served.MaxBy(version =>
            (preferred?.Contains((string)version["name"]!, StringComparer.Ordinal) == true, (bool?)version["storage"] == true)
        );
        return best is { } chosen
            ? new(
                (string)spec["group"]!,
                (string)chosen["name"]!,
                (string)names["kind"]!,
                (string)names["plural"]!,
                (string?)spec["scope"] == "Namespaced"
            )
            {
                IsCustom = true,
                HasStatus = chosen["subresources"]?["status"] is not null,
                ShortNames = [(string?)names["singular"] ?? (string)names["plural"]!, .. ObjectJson.Texts(names["shortNames"])],
                Categories = ObjectJson.Texts(names["categories"]),
            }
            : null;
    }
}
