using Cpctl.Api.Contract;
using Cpctl.Recovery.Browsing;
using Cpctl.Recovery.Objects;

namespace Cpctl.Recovery.ObjectRestore;

/// <summary>The objects that a restore takes from a backup.</summary>
/// <param name="Unreadable">The kinds that the backup's API server can't list, each with the reason.</param>
internal sealed record SelectedBackupObjects(
    IReadOnlyList<RestoreCandidate> Candidates,
    IReadOnlyList<ObjectKind> Kinds,
    IReadOnlyList<string> Unreadable
)
{
    /// <summary>Names the selected namespaces and objects that the backup lacks (<see cref="ObjectSelection.Unmatched"/>).</summary>
    public string? Unmatched { get; private init; }

    /// <summary>Reads the selected objects and those that they need.</summary>
    /// <param name="into">The namespace to restore into; null for each object's own.</param>
    /// <exception cref="CpctlException">Exit code 2: the selection is invalid or matches nothing.</exception>
    public static async Task<SelectedBackupObjects> ReadAsync(
        ServedBackup pointInTime,
        ObjectSelection selection,
        string? into,
        CancellationToken cancellationToken
    )
    {
        var reader = await ObjectReader.OpenAsync(pointInTime.Client, pointInTime.Snapshot, cancellationToken);
        selection.RequireKnown(reader.Kinds);
        var found = new Dictionary<ObjectName, RestoreCandidate>();
        await reader.VisitAsync(selection, obj => found[obj.Name] = Of(obj, isSelected: true), cancellationToken);
        if (found.Count + reader.Unreadable.Count == 0)
        {
            throw new CpctlException(
                ExitCode.BadInput,
                "nothing to restore",
                $"no object matches the selection in {pointInTime.Display}",
                "Choose a moment before the deletion with --at. `cpctl backup log` shows when objects were deleted."
            );
        }

        var unmatched = selection.Unmatched(found.Keys);
        var needed = found
            .Values.Where(one => one.LeftBecause is null)
            .SelectMany(one => RestoreOrder.Needs(one.Past))
            .Select(name => into is not null && name.Kind == ObjectKind.Namespaces ? name with { Name = selection.Namespaces[0] } : name);
        foreach (var name in needed.Except(found.Keys).ToList())
        {
            if (await reader.TryGetAsync(name, cancellationToken) is { } obj)
                found[name] = Of(obj, isSelected: false);
        }

        return new([.. found.Values], reader.Kinds, [.. reader.Unreadable.Select(kind => $"{kind.Key}: {kind.Value}")])
        {
            Unmatched = unmatched,
        };

        RestoreCandidate Of(ApiObject obj, bool isSelected)
        {
            var target = into is null ? obj : RestoreRequestBody.Into(obj, into);
            return new(target, isSelected, RestoreExclusions.Why(obj, into is not null) ?? RestoreExclusions.Why(target, into is not null));
        }
    }
}
