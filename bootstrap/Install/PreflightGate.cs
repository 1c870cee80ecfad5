using Cpctl.Api.Contract;
using Cpctl.Api.Node;
using Cpctl.Bootstrap.Host;
using Cpctl.Bootstrap.Sequence;

namespace Cpctl.Bootstrap.Install;

/// <summary>
/// The first phase of what makes a machine the first node: nothing has been changed before it is passed, and afterwards the machine knows
/// what was begun.
/// </summary>
public static class PreflightGate
{
    /// <summary>What earlier builds began a cluster with; this one would neither lead port 6443 to it nor end it.</summary>
    private const string EarlierApiServer = "bootstrap-kube-apiserver";

    /// <param name="record">What is going to be done.</param>
    /// <param name="services">Paths and clock.</param>
    /// <param name="progress">Told of the phase.</param>
    /// <param name="check">Throws when the machine is not fit.</param>
    /// <returns>The journal of all further phases.</returns>
    /// <exception cref="CpctlException">Refused (3): an earlier build began; else what the check throws.</exception>
    public static async Task<Journal> PassAsync(BootstrapRecord record, NodeServices services, IPhaseProgress progress, Func<Task> check)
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

        // From here on the machine is changed: the record first, so that whatever happens the same command knows what it was about.
        record.Save(services.Paths);
        var journal = new Journal(services.Paths.BootstrapJournal, services.Time);
        journal.Append(PhaseNames.Preflight, null, JournalState.Done);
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
