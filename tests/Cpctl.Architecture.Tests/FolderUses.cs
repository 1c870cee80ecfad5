using System.Text.RegularExpressions;

namespace Cpctl.Architecture.Tests;

/// <summary>
/// Finds which feature folders of one project use which. A file uses a folder when it imports one of its namespaces, or names one of its
/// types relative to the project's namespace: <c>Rendering.Revision</c>, or the bare name of a type at the root.
/// </summary>
internal sealed partial class FolderUses
{
    private readonly ILookup<string, Use> _uses;

    /// <param name="rootNamespace">The namespace of the files at the project's root.</param>
    /// <param name="files">The text of each source file, by its path in the project.</param>
    public FolderUses(string rootNamespace, IReadOnlyDictionary<string, string> files)
    {
        var types = files
            .SelectMany(file => Declaration().Matches(file.Value).Select(type => (FolderOf(file.Key), type.Groups["name"].Value)))
            .ToHashSet();
        var folders = files.Keys.Select(FolderOf).ToHashSet(StringComparer.Ordinal);

        string? FolderNamedBy(string name)
        {
            var isQualified = name.StartsWith($"{rootNamespace}.", StringComparison.Ordinal);
            var parts = name[(isQualified ? rootNamespace.Length + 1 : 0)..].Split('.');
            if (types.Contains(("", parts[0])))
                return "";

            var isType = parts[1..].Any(part => types.Contains((parts[0], part)));
            return folders.Contains(parts[0]) && (isQualified || isType) ? parts[0] : null;
        }

        var uses =
            from file in files
            from name in DottedName().Matches(CommentOrText().Replace(file.Value, " ")).Select(match => match.Value).Distinct()
            let folder = FolderNamedBy(name)
            where folder is not null && folder != FolderOf(file.Key)
            select new Use(file.Key, name, folder);
        _uses = uses.DistinctBy(use => (FolderOf(use.File), use.Folder)).ToLookup(use => FolderOf(use.File), StringComparer.Ordinal);
    }

    /// <summary>One use for each step of a cycle; empty when there is no cycle.</summary>
    public IReadOnlyList<string> Cycle()
    {
        var visited = new HashSet<string>(StringComparer.Ordinal);

        Use[]? Follow(string folder, Use[] path)
        {
            var start = Array.FindIndex(path, use => FolderOf(use.File) == folder);
            if (start >= 0)
                return path[start..];

            return visited.Add(folder)
                ? _uses[folder].Select(use => Follow(use.Folder, [.. path, use])).FirstOrDefault(cycle => cycle is not null)
                : null;
        }

        var found = _uses.Select(uses => Follow(uses.Key, [])).FirstOrDefault(cycle => cycle is not null) ?? [];
        return [.. found.Select(use => $"{use.File} uses {use.Name}")];
    }

    /// <summary>The feature folder of a file; empty for a file at the root.</summary>
    private static string FolderOf(string file) => file.Split('/') is [var folder, _, ..] ? folder : "";

    [GeneratedRegex(
        @"^(public|internal) (\w+ )*(class|record|struct|interface|enum) (?<name>[A-Z]\w*)",
        RegexOptions.Multiline | RegexOptions.ExplicitCapture,
        matchTimeoutMilliseconds: 5000
    )]
    private static partial Regex Declaration();

    /// <summary>Matches comments and string literals. It skips strings with braces, which may contain code.</summary>
    [GeneratedRegex(@"""[^""{\n]*""|(?<!:)//.*", RegexOptions.ExplicitCapture, matchTimeoutMilliseconds: 5000)]
    private static partial Regex CommentOrText();

    /// <summary>
    /// Matches a qualified name that starts with a capital. It skips member accesses after one dot, but not spreads after two.
    /// </summary>
    [GeneratedRegex(@"(?<!\w|[^.]\.)[A-Z]\w*(\.\w+)*", RegexOptions.ExplicitCapture, matchTimeoutMilliseconds: 5000)]
    private static partial Regex DottedName();

    private sealed record Use(string File, string Name, string Folder);
}
