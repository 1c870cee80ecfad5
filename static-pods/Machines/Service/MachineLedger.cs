using Cpctl.Api.Node;

namespace Cpctl.StaticPods.Machines.Service;

/// <summary>What the machine had before cpctl changed it, and what a change still needs. Written before each change.</summary>
internal sealed class MachineLedger(NodePaths paths)
{
    private readonly string _file = Path.Combine(paths.MachineDirectory, "ledger.json");

    /// <summary>Change them only through <see cref="Update"/>.</summary>
    public LedgerEntries Entries => field ??= MachineJson.Load(_file, MachineJson.Default.LedgerEntries) ?? new();

    public void Update(Action<LedgerEntries> change)
    {
        change(Entries);
        MachineJson.Save(_file, Entries, MachineJson.Default.LedgerEntries);
    }
}
