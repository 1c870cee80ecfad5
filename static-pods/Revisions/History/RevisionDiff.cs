using Cpctl.StaticPods.Rendering;
using DiffPlex.Renderer;

namespace Cpctl.StaticPods.Revisions.History;

/// <summary>What <c>cpctl rollout diff</c> shows; also its JSON and YAML form.</summary>
/// <param name="From">The number of the base revision.</param>
/// <param name="To">The number of the revision compared with it.</param>
/// <param name="Files">The files that differ, ordered by path.</param>
public sealed record RevisionDiff(long From, long To, IReadOnlyList<FileDiff> Files)
{
    /// <summary>Compares two revisions with their {{…}} placeholders for node names and addresses still unfilled.</summary>
    public static RevisionDiff Between(Revision from, Revision to)
    {
        var (old, present) = (ByPath(from), ByPath(to));
        return new RevisionDiff(
            from.Number,
            to.Number,
            [
                .. old
                    .Keys.Union(present.Keys, StringComparer.Ordinal)
                    .Order(StringComparer.Ordinal)
                    .Where(path => old.GetValueOrDefault(path)?.Text != present.GetValueOrDefault(path)?.Text)
                    .Select(path => Of(path, old.GetValueOrDefault(path), present.GetValueOrDefault(path))),
            ]
        );
    }

    private static Dictionary<string, RevisionFile> ByPath(Revision revision) =>
        revision.Content.Files.ToDictionary(file => file.Path, StringComparer.Ordinal);

    private static FileDiff Of(string path, RevisionFile? from, RevisionFile? to)
    {
        // Hide a file from extraFiles entirely: it may hold secrets in any form, and even a hash would reveal a short secret.
        var (old, present) = ComponentExtrasRenderer.IsFile(path)
            ? (SensitiveValues.Hidden, from is null ? SensitiveValues.Hidden : SensitiveValues.HiddenAndChanged)
            : (
                SensitiveValues.Hide(from?.Text ?? ""),
                SensitiveValues.Hide(to?.Text ?? "", from is null ? null : SensitiveValues.In(from.Text))
            );
        return new(
            path,
            (to ?? from)!.Component,
            UnidiffRenderer
                .GenerateUnidiff(
                    from is null ? "" : Lines(old),
                    to is null ? "" : Lines(present),
                    from is null ? "/dev/null" : $"a{path}",
                    to is null ? "/dev/null" : $"b{path}"
                )
                .ReplaceLineEndings("\n")
        );
    }

    /// <summary>Drops the final newline, which the diff library would treat as the start of another line.</summary>
    private static string Lines(string text) => text.EndsWith('\n') ? text[..^1] : text;
}

/// <param name="Path">The file's path on the node.</param>
/// <param name="Component">The component that reads the file.</param>
/// <param name="Diff">The file's changes as a unified diff.</param>
public sealed record FileDiff(string Path, string Component, string Diff);
