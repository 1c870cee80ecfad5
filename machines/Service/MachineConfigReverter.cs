using Cpctl.Api.Contract;
using Cpctl.NodeLocal;

namespace Cpctl.Machines.Service;

/// <summary>
/// Returns a machine to its state before its pool configured it, for <c>cpctl reset</c>. The files that it removes are saved in the machine
/// service's directory, which the reset archives afterwards. The service must have stopped. Safe to repeat.
/// </summary>
public static class MachineConfigReverter
{
    /// <returns>What the user should know about the machine, as a sentence; null when there is nothing to say.</returns>
    /// <exception cref="CpctlException">Failed (exit code 1): the ledger is damaged, or a file or unit was not reverted.</exception>
    public static Task<string?> RunAsync(NodePaths paths, Action<string> report, CancellationToken cancellationToken) =>
        RunAsync(paths, new HostCommandRunner(ProgramRunResult.RunAsync), report, cancellationToken);

    internal static async Task<string?> RunAsync(
        NodePaths paths,
        HostCommandRunner programs,
        Action<string> report,
        CancellationToken cancellationToken
    )
    {
        var ledger = new MachineChangeLog(paths);
        var settings = new MachineReconciler(paths, ledger, programs, report);
        try
        {
            var problem = await settings.ReleaseAllAsync(cancellationToken);
            if (ledger.Entries.Files.Count + ledger.Entries.Units.Count > 0)
                throw Failed(paths, problem ?? "its ledger still lists files or units");
            return problem is not null ? $"The pool's files are removed, but {problem}."
                : settings.NeedsReboot ? "Reboot the machine: some of its pool's files stay in effect until then."
                : null;
        }
        catch (InvalidDataException e)
        {
            throw Failed(paths, e.Message);
        }
    }

    private static CpctlException Failed(NodePaths paths, string why) =>
        new(
            ExitCode.Failed,
            "can't undo the configuration that this machine has from its NodePool",
            why,
            $"Correct the cause and run the same command again. To leave the configuration on the machine, move {paths.MachineDirectory} "
                + "away first; the machine's own files are in its folder original."
        );
}
