using Cpctl.Api.Contract;
using Cpctl.NodeLocal;
using Cpctl.NodeLocal.Host;
using Cpctl.NodeLocal.Phases;

namespace Cpctl.Bootstrap.Install;

/// <summary>
/// The first phase of a bootstrap or restore. Nothing is changed before its checks pass; once they do, it saves the installation's
/// settings, so that an interrupted run can resume.
/// </summary>
public static class InstallPreflightPhase
{
    /// <summary>
    /// The name that earlier builds gave their temporary API server pod. This build can't resume an unfinished installation that has this
    /// pod, because it would neither redirect port 6443 to that pod nor stop it.
    /// </summary>
    private const string EarlierApiServer = "bootstrap-kube-apiserver";

    /// <param name="record">The installation's settings, saved once the checks pass.</param>
    /// <param name="check">Runs the checks and throws when one fails.</param>
    /// <returns>The journal of all further phases.</returns>
    /// <exception cref="CpctlException">Exit code 3: an older version of cpctl started the installation. Exceptions from
    /// <paramref name="check"/> are rethrown.</exception>
    public static async Task<PhaseJournal> PassAsync(
        SavedBootstrapSettings record,
        NodeServices services,
        IPhaseProgress progress,
        Func<Task> check
    )
    {
        progress.Begin(PhaseNames.Preflight);
        try
        {
            RefuseEarlierBuild(services.Paths);
            await check();
        }
        catch
        {
            progress.Fail(PhaseNames.Preflight);
            throw;
        }

        // Save the installation's settings before any other change, so that the same command can resume after any interruption.
        record.Save(services.Paths);
        var journal = new PhaseJournal(services.Paths.BootstrapJournal, services.Time);
        journal.Append(PhaseNames.Preflight, null, PhaseJournalState.Done);
        progress.End(PhaseNames.Preflight);
        return journal;
    }

    private static void RefuseEarlierBuild(NodePaths paths)
    {
        if (!File.Exists(paths.Manifest(EarlierApiServer)))
            return;
        throw new CpctlException(
            ExitCode.Refused,
            "an earlier build of cpctl began this installation",
            $"its API server, {EarlierApiServer}, is still there, and this build does not use one",
            "Finish the installation with the build that began it. Or run `cpctl reset`, and then this command again."
        );
    }
}
