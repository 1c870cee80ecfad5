using Cpctl.Api.Contract;
using Cpctl.Api.Contract.Text;
using Cpctl.Recovery.Kinds;

namespace Cpctl.Recovery.Objects;

/// <summary>The objects that the user selected. An object must match every criterion that is set.</summary>
/// <param name="Selector">A label selector, which the API server evaluates.</param>
public sealed record ObjectSelection(
    IReadOnlyList<string> Namespaces,
    IReadOnlyList<string> Kinds,
    IReadOnlyList<string> Names,
    string? Selector
)
{
    public bool IsEverything => Namespaces.Count + Kinds.Count + Names.Count == 0 && string.IsNullOrEmpty(Selector);

    /// <summary>
    /// The namespaces in which to list a kind; a null entry means all. Selecting namespaces skips cluster-scoped kinds, except Namespace
    /// and those the user named. A label selector skips APIServices: they come from the snapshot, with no API server to evaluate it.
    /// </summary>
    internal IReadOnlyList<string?> Scopes(ObjectKind kind) =>
        Kinds.Count > 0 && !Kinds.Any(kind.IsCalled) ? []
        : Selector is not null && kind.Id == ObjectKind.ApiServices ? []
        : Namespaces.Count > 0 && kind.IsNamespaced ? [.. Namespaces.Distinct(StringComparer.Ordinal)]
        : Namespaces.Count == 0 || Kinds.Count > 0 || kind.Id == ObjectKind.Namespaces ? [null]
        : [];

    /// <summary>Whether the user's selection includes an object that was listed in one of the <see cref="Scopes"/>.</summary>
    internal bool Includes(ObjectName name) =>
        (Names.Count == 0 || Names.Contains(name.Name, StringComparer.Ordinal))
        && (name.Kind != ObjectKind.Namespaces || Namespaces.Count == 0 || Namespaces.Contains(name.Name, StringComparer.Ordinal));

    /// <summary>Describes the requested namespaces and names that match no object, so that a typo is not reported as success.</summary>
    /// <returns>Null if each has an object.</returns>
    internal string? Unmatched(IReadOnlyCollection<ObjectName> found)
    {
        var namespaces = Namespaces.Except(
            found.Select(one => one.Kind == ObjectKind.Namespaces ? one.Name : one.Namespace),
            StringComparer.Ordinal
        );
        var names = Names.Except(found.Select(one => one.Name), StringComparer.Ordinal);
        List<string> options = [.. namespaces.Select(ns => $"--namespace {ns}"), .. names.Select(name => $"--name {name}")];
        return options.Count == 0 ? null : EscapedText.OfLine($"no chosen object matches {string.Join(", ", options)}");
    }

    /// <exception cref="CpctlException">Exit code 2: a kind that the user names is not a known kind.</exception>
    internal void RequireKnown(IReadOnlyList<ObjectKind> known) => KindNames.Resolve(Kinds, [.. known.Select(kind => kind.Names)]);
}
