using Cpctl.Api.Contract;
using Cpctl.KubeClient.Runtime;
using Cpctl.NodeLocal.Cri;
using Cpctl.Recovery.Bundles;
using Cpctl.Recovery.Destinations;
using Cpctl.Recovery.Drills;
using Microsoft.Extensions.Logging;

namespace Cpctl.Recovery.Agents;

/// <summary>Test-restores a backup bundle that this node has just created.</summary>
/// <param name="moments">Creates the step that restores to a later point in time; returns null without a continuous backup.</param>
internal sealed partial class NewBundleTestRestore(
    Drill drill,
    ReportDrill reportAsync,
    Func<PointInTimeTestRestore?> moments,
    ILogger logger
)
{
    /// <summary>
    /// Test-restores a new backup and reports the result. The backup is fetched from its destination, so that the stored copy is what is
    /// tested. It is decrypted with the key that this process kept from creating it.
    /// </summary>
    public async Task RunAsync(string backup, BundleStore store, CreatedBundle made, CancellationToken cancellationToken)
    {
        LogBegun(logger, backup);
        var moment = moments();
        try
        {
            var report = await drill.RunAsync(store, made.Record, made.FileKey, AdvanceAsync, cancellationToken);
            var text = moment?.Omission is { } why ? $"{report.Text}; no moment of the continuous backup was tested: {why}" : report.Text;
            LogPassed(logger, backup, text);
            await reportAsync(backup, passed: true, text, cancellationToken);
        }
        catch (Exception e) when (BackupFailureClassifier.Why(e) is { } why && !cancellationToken.IsCancellationRequested)
        {
            LogFailed(logger, backup, why);
            await reportAsync(backup, passed: false, why, cancellationToken);
        }

        Task AdvanceAsync(OpenedBundle bundle) => moment?.AdvanceAsync(bundle, store, made.Record, cancellationToken) ?? Task.CompletedTask;
    }

    /// <summary>Removes the leftovers of an interrupted test restore.</summary>
    public async Task ClearAsync(CancellationToken cancellationToken)
    {
        try
        {
            if (await drill.ClearAsync(cancellationToken))
                LogCleared(logger);
        }
        catch (Exception e) when (e is CriException or CpctlException or IOException or UnauthorizedAccessException)
        {
            // Only report the failed clean-up, because the agent retries it in a minute.
            LogNotCleared(logger, e.Message);
            FailureTracker.Current?.Notice("removing the leftovers of a drill", e);
        }
    }

    [LoggerMessage(5016, LogLevel.Information, "Drill of backup {Name} started.")]
    private static partial void LogBegun(ILogger logger, string name);

    [LoggerMessage(5017, LogLevel.Information, "Drill of backup {Name} passed: {Compared}.")]
    private static partial void LogPassed(ILogger logger, string name, string compared);

    [LoggerMessage(5018, LogLevel.Warning, "Drill of backup {Name} failed: {Why}.")]
    private static partial void LogFailed(ILogger logger, string name, string why);

    [LoggerMessage(5019, LogLevel.Information, "Removed the leftovers of an interrupted drill.")]
    private static partial void LogCleared(ILogger logger);

    [LoggerMessage(5020, LogLevel.Warning, "The leftovers of an interrupted drill could not be removed: {Why}.")]
    private static partial void LogNotCleared(ILogger logger, string why);
}

/// <summary>Writes the result of a test restore into the status of its EtcdBackup.</summary>
internal delegate Task ReportDrill(string backup, bool passed, string message, CancellationToken cancellationToken);
