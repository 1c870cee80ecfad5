using Cpctl.Machines.Configuration;
using Cpctl.NodeLocal;

namespace Cpctl.Machines.Service;

/// <summary>
/// Records the machine's original state and the unit restarts and reboots that changes still need. Written before each change.
/// </summary>
internal sealed class MachineChangeLog(NodePaths paths)
{
    /// <summary>The ledger's content. Change it only through <see cref="Update"/>.</summary>
    public MachineChangeLogEntries Entries => field ??= MachineServiceStateStore.LoadLedger(paths) ?? new();

    public void Update(Action<MachineChangeLogEntries> change)
    {
        change(Entries);
        MachineJson.Save(paths.MachineLedgerFile, Entries, MachineServiceJson.Default.MachineChangeLogEntries);
        FileRepair.UpdateSpare(paths, at => at.MachineLedgerFile);
    }
}
