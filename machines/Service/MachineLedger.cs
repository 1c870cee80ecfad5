using Cpctl.Api.Node;
using Cpctl.Machines.Configuration;

namespace Cpctl.Machines.Service;

/// <summary>Records the machine's original state and the pending follow-ups of changes. Written before each change.</summary>
internal sealed class MachineLedger(NodePaths paths)
{
    private readonly string _file = Path.Combine(paths.MachineDirectory, "ledger.json");

    /// <summary>The ledger's content. Change it only through <see cref="Update"/>.</summary>
    public LedgerEntries Entries => field ??= MachineJson.Load(_file, MachineServiceJson.Default.LedgerEntries) ?? new();

    public void Update(Action<LedgerEntries> change)
    {
        change(Entries);
        MachineJson.Save(_file, Entries, MachineServiceJson.Default.LedgerEntries);
    }
}
