using Cpctl.Api.Contract.Text;
using Cpctl.Recovery.Objects;

namespace Cpctl.Recovery.ObjectRestore;

/// <summary>The plan and the result of a restore of objects, as text for the user.</summary>
internal static class ObjectRestorePlanText
{
    /// <summary>If a plan creates more objects without a note than this, it prints one line per kind instead of one per object.</summary>
    private const int MostLines = 30;

    /// <summary>The changes that a restore makes or, without --overwrite, would make to the running cluster.</summary>
    public static string Diffs(IReadOnlyList<ObjectRestoreStep> steps, bool showsCreated, bool showsSecrets) =>
        string.Concat(
            from step in steps
            where
                step.Action is ObjectRestoreAction.Overwrite or ObjectRestoreAction.Keep
                || (showsCreated && step.Action == ObjectRestoreAction.Create)
            let body = step.Live is null ? RestoreRequestBody.ToCreate(step.Past) : RestoreRequestBody.ToReplace(step.Past, step.Live)
            let diff = ObjectDiff.Between(
                step.Past.Name,
                step.Live is null ? null : ObjectDiff.Content(step.Live),
                ObjectDiff.Content(body),
                showsSecrets
            )
            where diff.Length > 0
            select diff + "\n"
        );

    /// <param name="moment">Describes the backup and the point in time.</param>
    /// <param name="otherCluster">The cluster that the backup comes from; null if that is this cluster.</param>
    public static string Plan(string moment, string? otherCluster, IReadOnlyList<ObjectRestoreStep> steps, IReadOnlyList<string> unreadable)
    {
        List<string> lines = [$"Objects from {moment}"];
        if (otherCluster is not null)
            lines.Add($"The backup comes from ANOTHER cluster: {otherCluster}. Volumes that it names may still be in use there.");
        if (steps.FirstOrDefault(step => step is { Action: ObjectRestoreAction.Refuse, Past.IsBeingDeleted: true }) is { } going)
        {
            lines.Add(
                $"WARNING: {going.Past.Name} was being deleted at that moment, so other objects may be gone already. "
                    + "`cpctl undelete` finds the moment before the deletion began."
            );
        }

        var plain = steps.Where(step => step is { Action: ObjectRestoreAction.Create, Note: null }).ToList();
        var grouped = plain.Count > MostLines ? plain.Select(step => step.Past.Name).ToHashSet() : [];
        lines.AddRange(ByKind("create", plain.Where(step => grouped.Contains(step.Past.Name))));
        lines.AddRange(
            steps
                .Where(step => step.Action is not (ObjectRestoreAction.Leave or ObjectRestoreAction.Same))
                .Where(step => !grouped.Contains(step.Past.Name))
                .Select(step => Line(Words(step.Action).Planned, step))
        );
        lines.AddRange(unreadable.Select(kind => $"  {"unreadable", -10} {kind}"));
        var left = steps.Where(step => step is { Action: ObjectRestoreAction.Leave, Past.Name.Name: not "kube-root-ca.crt" });
        foreach (var reason in left.GroupBy(step => step.Note, StringComparer.Ordinal))
        {
            var counts = reason.CountBy(step => step.Past.Kind.Plural, StringComparer.Ordinal).Select(kind => $"{kind.Key} ({kind.Value})");
            lines.AddRange(
                reason.Key == RestoreChoice.Missing
                    ? ByKind("missing", reason).Prepend("The cluster lacks what these objects own or need; --with-dependencies adds it:")
                    : [$"Left out, because {reason.Key}: {string.Join(", ", counts)}"]
            );
        }

        if (steps.Count(step => step.Action == ObjectRestoreAction.Same) is > 0 and var same)
            lines.Add($"Already as in the backup: {same}");
        if (steps.Any(step => step.Past.Kind.Id is ObjectKind.Claims or ObjectKind.Volumes))
            lines.Add("The contents of volumes are not in a backup: a retained volume has the data that it has now.");
        return Joined(lines);
    }

    /// <summary>Lists the objects that were not restored or whose outcome differs from the plan, and counts all other objects.</summary>
    public static string Result(IReadOnlyList<ObjectRestoreStep> plan, IReadOnlyList<ObjectRestoreStep> done) =>
        Joined([
            .. done.Where((step, index) => step.Action == ObjectRestoreAction.Refuse || step.Note != plan[index].Note)
                .Select(step => Line(Words(step.Action).Done, step)),
            (done.Any(step => step.Action == ObjectRestoreAction.Refuse) && !done.Any(step => step.Writes) ? "Not done: " : "Done: ")
                + string.Join(
                    ", ",
                    done.Where(step => step.Action is not (ObjectRestoreAction.Leave or ObjectRestoreAction.Same))
                        .OrderBy(step => step.Action)
                        .CountBy(step => Words(step.Action).Done, StringComparer.Ordinal)
                        .Select(action => $"{action.Value} {action.Key}")
                )
                + ".",
        ]);

    private static IEnumerable<string> ByKind(string action, IEnumerable<ObjectRestoreStep> steps) =>
        steps
            .Select(step => step.Past.Name)
            .GroupBy(name => (name.Kind, name.Namespace), (_, names) => names.ToList())
            .Select(names =>
                names.Count == 1
                    ? $"  {action, -10} {names[0]}"
                    : $"  {action, -10} {names[0].Kind} ({names.Count}){(names[0].Namespace is { } ns ? $" in {ns}" : "")}: "
                        + string.Join(", ", names.Take(3).Select(name => name.Name))
                        + (names.Count > 3 ? ", ..." : "")
            );

    private static string Line(string action, ObjectRestoreStep step) =>
        $"  {action, -10} {step.Past.Name}{(step.Note is null ? "" : $": {step.Note}")}";

    private static (string Planned, string Done) Words(ObjectRestoreAction action) =>
        action switch
        {
            ObjectRestoreAction.Create => ("create", "created"),
            ObjectRestoreAction.Overwrite => ("overwrite", "overwritten"),
            ObjectRestoreAction.Bind => ("bind", "bound"),
            ObjectRestoreAction.Link => ("link", "linked"),
            ObjectRestoreAction.Keep => ("keep", "kept"),
            _ => ("refused", "refused"),
        };

    private static string Joined(IEnumerable<string> lines) => string.Concat(lines.Select(line => EscapedText.OfLine(line) + "\n"));
}
