using System.Text.Json;
using Cpctl.Api.Contract.Resources;
using Cpctl.Machines.Configuration;
using Cpctl.NodeLocal;

namespace Cpctl.Machines.Service;

/// <summary>Reads the files of the machine service, and repairs those that are missing or damaged.</summary>
public static class MachineServiceStateStore
{
    /// <summary>
    /// The <see cref="MachineServiceRequest.VerifyTimeout"/> to use when the service rebuilds a lost request file. It applies until the
    /// agent writes the request again.
    /// </summary>
    private static readonly TimeSpan VerifyTimeout = TimeSpan.FromMinutes(10);

    /// <summary>
    /// Reads the agent's request file for the machine service; null if nothing is requested. A lost file is rebuilt to ask for the
    /// machine's current configuration and no reboot, so that the loss changes nothing.
    /// </summary>
    public static MachineServiceRequest? Request(NodePaths paths, FileRepair repair)
    {
        repair.SetAsideIfDamaged(paths.MachineRequestFile, () => LoadRequest(paths));
        if (
            !File.Exists(paths.MachineRequestFile)
            && FileRepair.TryLoad(() => LoadState(paths)) is { Target.Id: not AssignedMachineConfig.NoneId } state
        )
        {
            var request = new MachineServiceRequest { Configuration = state.Target, VerifyTimeout = VerifyTimeout };
            MachineJson.Save(paths.MachineRequestFile, request, MachineJson.Default.MachineServiceRequest);
        }

        return LoadRequest(paths);
    }

    /// <summary>Reads the machine service's state file, and repairs it and the ledger of the machine's original settings.</summary>
    internal static MachineState State(NodePaths paths, FileRepair repair)
    {
        if (repair.Keep(at => at.MachineLedgerFile, LoadLedger) == FileRepairResult.Damaged)
            repair.SetAside(paths.MachineLedgerFile);

        var condition = repair.Keep(at => at.MachineStateFile, LoadState);
        var state = FileRepair.TryLoad(() => LoadState(paths)) ?? new();
        if (condition is FileRepairResult.Sound or FileRepairResult.Missing)
            return state;

        if (FileRepair.TryLoad(() => LoadRequest(paths))?.Reboot is { } reboot && reboot != state.Rebooted && reboot != state.Rebooting)
            state = state with { Doubted = reboot };

        Rewrite(paths, repair, state);
        Save(paths, state);
        return state;
    }

    /// <summary>Rewrites the machine service's state file from memory if the file is unusable.</summary>
    internal static void Rewrite(NodePaths paths, FileRepair repair, MachineState state)
    {
        if (FileRepair.TryLoad(() => LoadState(paths)) is null)
            repair.Restore(paths.MachineStateFile, JsonSerializer.SerializeToUtf8Bytes(state, MachineServiceJson.Default.MachineState));
    }

    /// <summary>
    /// Updates the backup copies of the machine service's state and ledger files. A damaged file never overwrites its copy.
    /// </summary>
    /// <returns>Why a copy could not be written; null if both are current.</returns>
    internal static string? UpdateSpares(NodePaths paths)
    {
        var ofState = Update(at => at.MachineStateFile, LoadState);
        return Update(at => at.MachineLedgerFile, LoadLedger) ?? ofState;

        string? Update(Func<NodePaths, string> file, Func<NodePaths, object?> load) =>
            FileRepair.TryLoad(() => load(paths)) is not null && FileRepair.UpdateSpare(paths, file) is { } problem
                ? $"can't write the spare copy of {paths.OnNode(file(paths))}: {problem}"
                : null;
    }

    internal static void Save(NodePaths paths, MachineState state)
    {
        MachineJson.Save(paths.MachineStateFile, state, MachineServiceJson.Default.MachineState);
        FileRepair.UpdateSpare(paths, at => at.MachineStateFile);
    }

    internal static MachineChangeLogEntries? LoadLedger(NodePaths paths) =>
        MachineJson.Load(paths.MachineLedgerFile, MachineServiceJson.Default.MachineChangeLogEntries);

    private static MachineServiceRequest? LoadRequest(NodePaths paths) =>
        MachineJson.Load(paths.MachineRequestFile, MachineJson.Default.MachineServiceRequest);

    private static MachineState? LoadState(NodePaths paths) =>
        MachineJson.Load(paths.MachineStateFile, MachineServiceJson.Default.MachineState);
}
