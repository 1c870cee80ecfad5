using System.Text;

namespace Cpctl.Etcd.Database;

/// <summary>
/// The resource type and namespace of an API server's key, /registry/[GROUP/]TYPE[/NAMESPACE]/NAME. The group is present for types that
/// extend the API.
/// </summary>
/// <param name="Type">The resource as the API calls it, "pods" or "widgets.example.com"; "(other)" for keys of anything else.</param>
/// <param name="Namespace">Null for a cluster-scoped object.</param>
public readonly record struct ResourceKey(string Type, string? Namespace)
{
    public const string Other = "(other)";

    /// <summary>An upper bound on the length of an API server's etcd key: names and namespaces have at most 253 characters.</summary>
    private const int LongestKey = 1024;

    /// <summary>
    /// Whether the key's resource type and namespace follow from the path before its last slash, so that they can be cached by that path.
    /// The key needs at least three segments, or four under "services", whose third segment ("specs" or "endpoints") names the type.
    /// </summary>
    public static bool IsDecidedByParent(ReadOnlySpan<byte> key) =>
        key.Length <= LongestKey
        && key.Count((byte)'/') is var depth
        && (depth > 3 || (depth == 3 && key.IndexOf("/services/"u8) < 0))
        && System.Text.Unicode.Utf8.IsValid(key);

    public static ResourceKey Parse(ReadOnlySpan<byte> key)
    {
        if (key.Length is < 2 or > LongestKey || key[0] != '/' || !System.Text.Unicode.Utf8.IsValid(key))
            return new ResourceKey(Other, null);

        var parts = Encoding.UTF8.GetString(key[1..]).Split('/');

        // Parse keys like "/registry/services/specs/default/web" and "/registry/example.com/widgets/default/one". The prefix may differ.
        return parts switch
        {
            [_, "services", "specs", .. var rest] => new("services", NamespaceOf(rest)),
            [_, "services", "endpoints", .. var rest] => new("endpoints", NamespaceOf(rest)),
            [_, "minions", .. var rest] => new("nodes", NamespaceOf(rest)),
            [_, "ranges", _] => new("ranges", null),
            [_, var group, var type, .. { Length: > 0 } rest] when group.Contains('.', StringComparison.Ordinal) => new(
                $"{type}.{group}",
                NamespaceOf(rest)
            ),
            [_, var type, .. { Length: > 0 } rest] when type.Length > 0 => new(type, NamespaceOf(rest)),
            _ => new(Other, null),
        };
    }

    private static string? NamespaceOf(string[] rest) => rest.Length > 1 && rest[0].Length > 0 ? rest[0] : null;
}
