using Cpctl.Api.Contract;
using Cpctl.Cli.Services;
using Cpctl.Cli.Terminal;
using Cpctl.Recovery.Inspection;

namespace Cpctl.Cli.Backup;

/// <summary><c>cpctl etcd inspect</c>, <c>cpctl backup inspect</c> and <c>verify</c>: examine files without a running cluster.</summary>
internal sealed class OfflineInspectHandler(CliServices services)
{
    /// <param name="directory">The --data-dir of a stopped etcd member.</param>
    /// <returns>The exit code: 1 when the data directory is damaged.</returns>
    public async Task<int> DataDirectoryAsync(string directory, OutputFormat format, CancellationToken cancellationToken)
    {
        var found = await InspectedDataDirectory.ReadAsync(directory, cancellationToken);
        services.Console.WriteResult(format, found, OfflineInspectionFormatter.Write, OfflineInspectionFormatter.ToJson);
        return Exit(found.Content.IsIntact);
    }

    /// <param name="identities">Key files, any of which may open a bundle.</param>
    /// <returns>The exit code: 1 when the backup is damaged or can't be opened.</returns>
    public async Task<int> BackupAsync(
        string backup,
        IReadOnlyList<string> identities,
        OutputFormat format,
        CancellationToken cancellationToken
    )
    {
        var found = await InspectedBackup.ReadAsync(services.Backups, backup, identities, cancellationToken);
        services.Console.WriteResult(format, found, OfflineInspectionFormatter.Write, OfflineInspectionFormatter.ToJson);
        return Exit(found.IsGood);
    }

    /// <returns>The exit code: 1 when the backup is damaged or can't be opened.</returns>
    public async Task<int> VerifyAsync(string backup, IReadOnlyList<string> identities, CancellationToken cancellationToken)
    {
        var found = await InspectedBackup.ReadAsync(services.Backups, backup, identities, cancellationToken);
        OfflineInspectionFormatter.WriteVerdict(services.Console.Out, backup, found);
        return Exit(found.IsGood);
    }

    private static int Exit(bool isGood) => (int)(isGood ? ExitCode.Done : ExitCode.Failed);
}
