using Cpctl.Api.Contract;
using Cpctl.Api.Contract.Text;
using Cpctl.KubeClient;
using Cpctl.KubeClient.Http;
using Cpctl.NodeLocal.Phases;
using Cpctl.Recovery.Browsing;
using Cpctl.Recovery.Objects;
using Cpctl.Recovery.PointsInTime;

namespace Cpctl.Recovery.ObjectRestore;

/// <summary><c>cpctl restore objects</c>: creates objects of a backup in the running cluster, through its API.</summary>
/// <param name="results">Receives the plan and the result.</param>
public sealed class ObjectRestoreRunner(
    BackupApiServer past,
    Func<KubernetesClient> connect,
    IUserDialog dialog,
    TextWriter results,
    TimeProvider time
)
{
    /// <exception cref="CpctlException">
    /// As <see cref="BackupApiServer.OpenAsync"/>. Also exit code 1 if objects were not restored, 4 if the cluster does not answer,
    /// and 5 if a restored object differs from the backup.
    /// </exception>
    public async Task RunAsync(ObjectRestoreArguments arguments, CancellationToken cancellationToken)
    {
        if (arguments.Objection() is { } objection)
            throw objection;

        // Read the objects and stop the backup's temporary API server before prompting, because the user may take long to answer.
        await RestoreAsync(
            await past.ReadAsync(arguments.Source, served => ReadAsync(served, arguments, cancellationToken), cancellationToken),
            arguments,
            cancellationToken
        );
    }

    /// <summary>Restores from a backup that is already served, which needs no node.</summary>
    internal async Task RunAsync(BackupApiConnection served, ObjectRestoreArguments arguments, CancellationToken cancellationToken) =>
        await RestoreAsync(await ReadAsync(served, arguments, cancellationToken), arguments, cancellationToken);

    private static async Task<(BackupApiConnection, SelectedBackupObjects)> ReadAsync(
        BackupApiConnection served,
        ObjectRestoreArguments arguments,
        CancellationToken cancellationToken
    ) => (served, await SelectedBackupObjects.ReadAsync(served, arguments.Selection, arguments.Into, cancellationToken));

    private async Task RestoreAsync(
        (BackupApiConnection, SelectedBackupObjects) read,
        ObjectRestoreArguments arguments,
        CancellationToken cancellationToken
    )
    {
        var (moment, objects) = read;
        using var client = connect();
        var writer = new RestoredObjectWriter(client, objects.Kinds, time) { KeepsStatus = arguments.KeepStatus, Report = dialog.Note };
        var observed = await ApiErrorTranslator.ExplainAsync(() => writer.ObserveAsync(objects.Candidates, cancellationToken));
        var undeletes = arguments.Deletion is not null;
        var steps = ObjectRestorePlanner.Of(observed, arguments.Overwrite, undeletes, arguments.WithDependencies, arguments.AllowDataLoss);
        List<string> unreadable = [.. objects.Unreadable.Union(undeletes || arguments.WithDependencies ? objects.UnreadableRelated : [])];
        var plan =
            (arguments.Deletion is { } deletion ? $"{EscapedText.OfLine(deletion)}\n" : "")
            + ObjectRestorePlanText.Diffs(steps, arguments.ShowCreated, arguments.ShowSecrets)
            + ObjectRestorePlanText.Plan(moment.Display, moment.OtherCluster, steps, unreadable)
            + (objects.Unmatched is { } unmatched ? $"In the backup, {unmatched}.\n" : "");
        IReadOnlyList<string> differences = [];
        if (arguments.DryRun || !steps.Any(step => step.Writes))
        {
            await results.WriteAsync($"{plan}Nothing was changed.\n", CancellationToken.None);
        }
        else
        {
            if (arguments.Yes)
                await results.WriteAsync(plan, CancellationToken.None);
            else
                dialog.Confirm(plan);
            var done = await ApiErrorTranslator.ExplainAsync(() => writer.RunAsync(steps, cancellationToken));
            var outcome = await ApiErrorTranslator.ExplainAsync(() =>
                new RestoreVerifier(client, time).VerifyAsync(steps, done, arguments.KeepStatus, cancellationToken)
            );
            await results.WriteAsync(outcome.Text, CancellationToken.None);
            (steps, differences) = (done, outcome.Differences);
        }

        var found = observed.Where(one => one.IsNamed).Select(one => one.Past.Name.Name);
        var names = arguments.Selection.Names.Where(name => arguments.Into is null || name != arguments.Selection.Namespaces[0]);
        var missing = steps
            .Where(step => step.Action == ObjectRestoreAction.Refuse)
            .Select(step => step.Past.Name.ToString())
            .Concat(unreadable)
            .Concat(names.Except(found, StringComparer.Ordinal).Select(name => $"--name {name}, which matches nothing"))
            .ToList();
        if (missing.Count > 0 && !arguments.DryRun)
        {
            throw new CpctlException(
                ExitCode.Failed,
                "not every object was restored",
                NameList.Of(missing),
                "Correct the causes that are listed above, and repeat the command: it leaves restored objects as they are."
            );
        }

        // Fail if a different live object, such as one that a GitOps tool created, was kept in place of an undeleted or named object.
        var mustMatch = !arguments.DryRun && (undeletes || arguments.Selection.Names.Count > 0);
        var kept = steps.Where(step => mustMatch && step is { Action: ObjectRestoreAction.Keep, Live: not null });
        differences = [.. differences, .. kept.Select(step => $"{step.Past.Name}: {step.Note}")];
        if (differences.Count > 0)
        {
            throw new CpctlException(
                ExitCode.Differs,
                "every object exists, but the result differs from the backup",
                EscapedText.OfLine(differences[0]) + (differences.Count > 1 ? "; the other differences are listed above" : ""),
                steps.Any(step => step.Note == RestoreChoice.Missing)
                && differences.Any(what => what.Contains("its pods are not created", StringComparison.Ordinal))
                    ? "Repeat the command with --with-dependencies, which adds what the plan lists as missing."
                    : "If a difference matters, correct its cause, and repeat the command with --overwrite."
            );
        }
    }
}

/// <param name="Into">The namespace that receives the objects of the one selected namespace; null to keep their namespaces.</param>
/// <param name="Overwrite">Whether existing objects that differ are replaced.</param>
/// <param name="Yes">Skips the confirmation prompt.</param>
public sealed record ObjectRestoreArguments(
    BackupSource Source,
    ObjectSelection Selection,
    string? Into,
    bool Overwrite,
    bool Yes,
    bool DryRun
)
{
    /// <summary>Whether the diff includes the objects that are created.</summary>
    public bool ShowCreated { get; init; }

    public bool ShowSecrets { get; init; }

    /// <summary>Whether the missing objects that the selected ones need or own are restored too.</summary>
    public bool WithDependencies { get; init; }

    public bool AllowDataLoss { get; init; }

    /// <summary>Whether custom resources get their status back.</summary>
    public bool KeepStatus { get; init; }

    /// <summary>Describes the deletion of the one selected object. If set, the objects that it cascaded to are restored too.</summary>
    public string? Deletion { get; init; }

    /// <returns>Why the arguments conflict; null if they are valid.</returns>
    internal CpctlException? Objection() =>
        Selection.IsEverything
            ? new(
                ExitCode.BadInput,
                "no objects are chosen",
                "none of --namespace, --kind, --name and --selector is given",
                "Add one of them. To return the whole cluster to the backup, use `cpctl restore --in-place`."
            )
        : Into is not null && (Selection.Namespaces is not [var only] || only == Into || !IsNamespaceName(Into))
            ? new(
                ExitCode.BadInput,
                $"--into {Into} can't be used",
                "it needs exactly one --namespace, and another name of at most 63 lower-case letters, digits and dashes",
                "For example: --namespace shop --into shop-copy"
            )
        : null;

    private static bool IsNamespaceName(string name) =>
        name is [not '-', ..] and [.., not '-'] and { Length: <= 63 }
        && name.All(c => char.IsAsciiLetterLower(c) || char.IsAsciiDigit(c) || c == '-');
}
