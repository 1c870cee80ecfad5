using Cpctl.Machines.Configuration;
using Cpctl.NodeLocal;

namespace Cpctl.Machines.Service;

/// <summary>
/// Manages the running kernel's modules and sysctls. A module that is no longer configured stays loaded until the next boot.
/// </summary>
internal sealed class KernelParameterReconciler(NodePaths paths, MachineChangeLog ledger, HostCommandRunner programs)
{
    public async Task<IReadOnlyList<MachineConfigDifference>> ModulesAsync(MachineConfiguration wanted, CancellationToken cancellationToken)
    {
        var changes = new List<MachineConfigDifference>();
        foreach (var module in wanted.Spec.KernelModules.Where(name => !Directory.Exists(paths.At($"sys/module/{name.Replace('-', '_')}"))))
        {
            // Ask modprobe too: aliases and some built-in modules are not in /sys/module. Its dry run prints nothing for a loaded module.
            var dryRun = await programs.TryAsync(["modprobe", "--dry-run", "--verbose", module], cancellationToken);
            if (dryRun is not { ExitCode: 0, Output: "" })
                changes.Add(new($"module {module} is not loaded", () => programs.RunAsync(["modprobe", module], cancellationToken)));
        }

        return changes;
    }

    public async Task<IReadOnlyList<MachineConfigDifference>> SysctlsAsync(MachineConfiguration wanted, CancellationToken cancellationToken)
    {
        var changes = ledger
            .Entries.Sysctls.Keys.Except(wanted.Spec.Sysctls.Keys, StringComparer.Ordinal)
            .Select(name => new MachineConfigDifference($"sysctl {name} is no longer configured", () =>
                ReleaseAsync(name, cancellationToken)
            ))
            .ToList();
        foreach (var (name, value) in wanted.Spec.Sysctls)
        {
            var present = await ReadAsync(name, cancellationToken);
            if (present != Words(value))
                changes.Add(new($"sysctl {name} is {present ?? "unknown"}", () => SetAsync(name, present, value, cancellationToken)));
        }

        return changes;
    }

    /// <summary>Normalizes whitespace, because the kernel prints tabs between the numbers of a value.</summary>
    private static string Words(string value) => string.Join(' ', value.Split([' ', '\t', '\n'], StringSplitOptions.RemoveEmptyEntries));

    private string FileOf(string name) => paths.At($"proc/sys/{string.Join('/', name.Split('.').Select(part => part.Replace('/', '.')))}");

    private async Task<string?> ReadAsync(string name, CancellationToken cancellationToken) =>
        File.Exists(FileOf(name)) ? Words(await File.ReadAllTextAsync(FileOf(name), cancellationToken)) : null;

    private async Task SetAsync(string name, string? present, string value, CancellationToken cancellationToken)
    {
        if (present is null)
            throw new MachineException($"the kernel has no parameter {name}; check the name, or add its module to kernelModules");

        ledger.Update(entries => entries.Sysctls.TryAdd(name, present));
        await WriteAsync(name, value, cancellationToken);
        if (await ReadAsync(name, cancellationToken) is var taken && taken != Words(value))
            throw new MachineException($"the kernel makes \"{taken}\" of \"{value}\" for {name}; write the value as the kernel does");
    }

    private async Task ReleaseAsync(string name, CancellationToken cancellationToken)
    {
        // Ignore failures: some parameters can't be reverted, and some vanish with their interface. The next boot resets them.
        if (File.Exists(FileOf(name)))
            await MachineException.ProblemOfAsync(() => WriteAsync(name, ledger.Entries.Sysctls[name], cancellationToken));
        ledger.Update(entries => entries.Sysctls.Remove(name));
    }

    private async Task WriteAsync(string name, string value, CancellationToken cancellationToken)
    {
        try
        {
            await File.WriteAllTextAsync(FileOf(name), value + "\n", cancellationToken);
        }
        catch (IOException e)
        {
            throw new MachineException($"the kernel rejects \"{value}\" for {name}: {e.Message}");
        }
    }
}
