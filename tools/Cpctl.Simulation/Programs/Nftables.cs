using System.Globalization;
using Cpctl.Agent.Failover;
using Cpctl.Agent.Slots;
using Cpctl.Api.Contract.Configuration;
using Cpctl.Simulation.Kernel;

namespace Cpctl.Simulation.Programs;

/// <summary>A machine's nft. It lists a table as the script that wrote it, and keeps <see cref="Machine.Redirects"/> in step.</summary>
internal sealed class Nftables
{
    private const string Missing = "Error: No such file or directory";

    private readonly Dictionary<(int Boot, string Name), string> _tables = [];

    public (int ExitCode, string Output, string Error) Run(SimulatedProcess process, IReadOnlyList<string> arguments, string? script)
    {
        var machine = process.Machine;
        if (!(script is null ? process.IsAlive : process.MayWrite()))
            return (SimulatedProcess.KilledExitCode, "", "killed");
        if (script is null)
        {
            return _tables.TryGetValue((machine.Boots, arguments[^1]), out var listing)
                ? (0, $"# handle 1\n{listing}", "")
                : (1, "", Missing);
        }

        // Every script ends with the name of its table.
        var table = script[(script.LastIndexOf(' ') + 1)..].Trim();
        if (script.StartsWith("delete table", StringComparison.Ordinal))
            Write(machine, table, script: null);
        else if (script.Contains("delete table", StringComparison.Ordinal))
            Write(machine, table, script);
        else if (!script.StartsWith(NftScript.DropRefusals, StringComparison.Ordinal))
            process.World.Violate("not modelled", $"nft {script}");
        return (0, "", "");
    }

    private static void Redirect(Machine machine, int port, int? target)
    {
        if (target is { } other)
            machine.Redirects[port] = other;
        else
            machine.Redirects.Remove(port);
    }

    private void Write(Machine machine, string table, string? script)
    {
        var key = (machine.Boots, table);
        if (script is null)
            _tables.Remove(key);
        else
            _tables[key] = script;

        if (table == NftScript.Table)
            Redirect(machine, ComponentPorts.ApiServer, NftScript.ReadSlot(script ?? "", ComponentPorts.ApiServer));
        if (table != EtcdFailoverNftScript.Table)
            return;

        var target = script?.Split("redirect to :") is [_, var rest] ? rest.Split('\n')[0] : null;
        Redirect(machine, ComponentPorts.EtcdClients, target is null ? null : int.Parse(target, CultureInfo.InvariantCulture));
        if (script?.Contains("flags timeout", StringComparison.Ordinal) == true)
            _ = ExpireAsync();

        // The kernel drops the rule's element, and leaves the table.
        async Task ExpireAsync()
        {
            await machine.World.DelayAsync(EtcdFailoverNftScript.Lifetime.TotalSeconds, CancellationToken.None);
            if (ReferenceEquals(_tables.GetValueOrDefault((machine.Boots, table)), script))
                machine.Redirects.Remove(ComponentPorts.EtcdClients);
        }
    }
}
