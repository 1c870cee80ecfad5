using System.Text.Json.Nodes;
using Cpctl.Api.Contract;
using Cpctl.Api.Contract.Text;
using Cpctl.Cli.Terminal;
using Cpctl.Etcd.Client;
using Cpctl.Etcd.Database;
using Cpctl.Etcd.Launch;
using Cpctl.Recovery.Bundles;

namespace Cpctl.Cli.Backup;

/// <summary><c>cpctl etcd inspect</c>, <c>cpctl backup inspect</c> and <c>verify</c>: files, without any cluster.</summary>
internal sealed class InspectHandler(CliServices services)
{
    /// <param name="directory">etcd's --data-dir, of a member that does not run.</param>
    /// <returns>1 when it is damaged.</returns>
    public async Task<int> DataDirectoryAsync(string directory, OutputFormat format, CancellationToken cancellationToken)
    {
        var data = new DataDirectory(directory);
        if (!File.Exists(data.Database))
        {
            throw new CpctlException(
                ExitCode.BadInput,
                $"{directory} is not an etcd data directory",
                $"{data.Database} is missing",
                "Specify etcd's --data-dir; on a cpctl node it is /var/lib/etcd."
            );
        }

        if (IsInUse(data))
        {
            throw new CpctlException(
                ExitCode.Refused,
                $"{directory} can't be inspected now",
                "etcd is running on it, and its database changes while it is read",
                "Use `cpctl etcd status` for a running member. To inspect the data, stop the member first, or use a snapshot."
            );
        }

        var report = await ReadAsync(data.Database, cancellationToken);
        var owner = LogMetadata.TryRead(directory);
        return Write(
            format,
            report,
            new JsonObject
            {
                ["kind"] = "etcd data directory",
                ["memberId"] = owner is null ? null : MemberId.ToText(owner.MemberId),
                ["clusterId"] = owner is null ? null : MemberId.ToText(owner.ClusterId),
                ["log"] = LogOf(directory),
            }
        );
    }

    /// <summary>How far the log goes, by which the members that are left compare; null when it does not say.</summary>
    private static JsonObject? LogOf(string directory)
    {
        try
        {
            var tail = LogTail.Read(directory);
            return new JsonObject
            {
                ["lastTerm"] = tail.LastTerm,
                ["lastIndex"] = tail.LastIndex,
                ["recordedCommit"] = tail.RecordedCommit,
            };
        }
        catch (Exception e) when (e is IOException or UnauthorizedAccessException or InvalidDataException)
        {
            return null;
        }
    }

    /// <param name="identities">Key files, any of which may open a bundle.</param>
    /// <returns>1 when it is damaged, or can't be opened.</returns>
    public async Task<int> BackupAsync(
        string backup,
        IReadOnlyList<string> identities,
        OutputFormat format,
        CancellationToken cancellationToken
    )
    {
        using var local = await LocalBundle.OpenAsync(services.Backups, backup, cancellationToken);
        var path = local.Path;
        if (!await ReadableBackup.IsBundleAsync(path, identities))
            return Write(format, await ReadAsync(path, cancellationToken), new JsonObject { ["kind"] = "etcd snapshot" });
        var report = await ReadBundleAsync(path, identities, cancellationToken);
        if (format == OutputFormat.Table)
        {
            WriteBundle(report);
        }
        else
        {
            ResultWriter.Write(
                services.Console.Out,
                format,
                report.Snapshot is { } snapshot ? DatabaseJson.Of(BundleText.About(report), snapshot) : BundleText.About(report)
            );
        }
        return (int)(report.IsGood ? ExitCode.Done : ExitCode.Failed);
    }

    /// <returns>1 when it is damaged, or can't be opened.</returns>
    public async Task<int> VerifyAsync(string backup, IReadOnlyList<string> identities, CancellationToken cancellationToken)
    {
        using var local = await LocalBundle.OpenAsync(services.Backups, backup, cancellationToken);
        var path = local.Path;
        var (isGood, problems, database, origin) = await ReadableBackup.IsBundleAsync(path, identities)
            ? Judge(await ReadBundleAsync(path, identities, cancellationToken))
            : Judge(await ReadAsync(path, cancellationToken));
        var held = database is null
            ? ""
            : TerminalLine.Of($": revision {database.Revision}, {database.Keys} keys, hash {database.HashText ?? "-"}");
        await services.Console.Out.WriteLineAsync($"{backup} is {(isGood ? "good" : "NOT good")}{held}");
        foreach (var problem in problems)
            await services.Console.Out.WriteLineAsync($"  {problem}");
        if (origin is not null)
            await services.Console.Out.WriteLineAsync($"  authority {OriginText.Of(origin)}");
        foreach (var note in database?.Notes ?? [])
            await services.Console.Out.WriteLineAsync($"  note: {note}");
        return (int)(isGood ? ExitCode.Done : ExitCode.Failed);
    }

    private static (bool IsGood, IEnumerable<string> Problems, DatabaseReport? Database, BundleOrigin? Origin) Judge(
        SnapshotReport report
    ) => (report.IsIntact, report.Damage.Select(damage => damage.What), report.Database, null);

    private static (bool IsGood, IEnumerable<string> Problems, DatabaseReport? Database, BundleOrigin? Origin) Judge(BundleReport report) =>
        (
            report.IsGood,
            report.Problems.Concat(report.Snapshot?.Damage.Select(damage => damage.What) ?? []),
            report.Snapshot?.Database,
            report.Origin
        );

    private static Task<BundleReport> ReadBundleAsync(string path, IReadOnlyList<string> identities, CancellationToken cancellationToken)
    {
        var keys = IdentityFiles.Read(identities);
        return BackupErrors.ExplainAsync(path, () => BackupFile.ReadBundleAsync(path, keys, cancellationToken));
    }

    private void WriteBundle(BundleReport report)
    {
        BundleText.Write(services.Console.Out, report);
        if (report.Snapshot is null)
            return;
        services.Console.Out.WriteLine();
        DatabaseText.Write(services.Console.Out, new JsonObject { ["kind"] = "etcd snapshot" }, report.Snapshot);
    }

    // Who may not write the file, or nobody can, does not compete with an etcd.
    private static bool IsInUse(DataDirectory data)
    {
        try
        {
            return data.IsInUse;
        }
        catch (IOException)
        {
            return false;
        }
    }

    private static async Task<SnapshotReport> ReadAsync(string path, CancellationToken cancellationToken)
    {
        try
        {
            return await SnapshotFile.InspectAsync(path, cancellationToken);
        }
        catch (Exception e) when (e is InvalidDataException or IOException)
        {
            throw new CpctlException(
                ExitCode.BadInput,
                $"{path} can't be inspected",
                e.Message,
                "Specify an etcd snapshot, as `etcdctl snapshot save` writes it.",
                e
            );
        }
    }

    private int Write(OutputFormat format, SnapshotReport report, JsonObject about)
    {
        if (format == OutputFormat.Table)
            DatabaseText.Write(services.Console.Out, about, report);
        else
            ResultWriter.Write(services.Console.Out, format, DatabaseJson.Of(about, report));
        return (int)(report.IsIntact ? ExitCode.Done : ExitCode.Failed);
    }
}
