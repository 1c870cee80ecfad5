using Cpctl.Bootstrap.Preflight.Checks;
using Cpctl.Bootstrap.Preflight.Firewalls;
using Cpctl.NodeLocal.Host;

namespace Cpctl.Bootstrap.Preflight.Fixes;

/// <summary>
/// Plans the changes of <c>cpctl preflight --fix</c>. The plan is empty on a machine that passes, so a second run changes nothing.
/// </summary>
internal static class FixPlan
{
    /// <param name="subject">The node to be installed. Findings of the checks named in --ignore are not fixed.</param>
    /// <param name="host">The machine to inspect.</param>
    public static async Task<IReadOnlyList<FixStep>> OfAsync(PreflightInput subject, IHost host, CancellationToken cancellationToken) =>
        [
            .. Modules(subject)
                .Concat(Sysctls(subject))
                .Concat(Swap(subject, host.HasSwap))
                .Concat(FirewallSteps(await FirewallChange.FindAsync(subject, host, cancellationToken)))
                .Concat(NetworkManager(subject, host))
                .Concat(Network(subject))
                .Where(step => subject.Selects(step.Check) && !subject.Ignored.Contains(step.Check, StringComparer.Ordinal)),
        ];

    private static IEnumerable<FixStep> Modules(PreflightInput subject)
    {
        if (!KernelSettings.LacksBridgeFilter(subject.Paths))
            yield break;
        var check = KernelModulesCheck.Definition.Name;
        yield return new FixStep.Run(
            check,
            $"load the kernel module {KernelSettings.BridgeFilter}",
            "modprobe",
            KernelSettings.BridgeFilter
        );
        yield return new FixStep.WriteFile(
            check,
            $"load it at every boot ({KernelSettings.ModulesFile})",
            KernelSettings.ModulesFile,
            $"{KernelSettings.BridgeFilter}\n"
        );
    }

    private static IEnumerable<FixStep> Sysctls(PreflightInput subject)
    {
        var wrong = KernelSettings.Wrong(subject);
        if (wrong.Count == 0)
            yield break;
        var check = SysctlsCheck.Definition.Name;
        foreach (var setting in wrong)
            yield return new FixStep.SetSysctl(check, setting);
        var lines = string.Concat(KernelSettings.Wanted(subject).Select(setting => $"{setting.Line}\n"));
        yield return new FixStep.WriteFile(
            check,
            $"set this at every boot ({KernelSettings.SysctlFile})",
            KernelSettings.SysctlFile,
            lines
        );
    }

    private static IEnumerable<FixStep> Swap(PreflightInput subject, bool hasSwap)
    {
        if (subject.KubeletFailsOnSwap == false)
            yield break;
        var check = SwapCheck.Definition.Name;
        if (hasSwap)
        {
            yield return new FixStep.Run(check, "turn swap off", "swapoff", "-a");

            // Also mask swap.target, because systemd activates swap partitions and zram devices that have no line in fstab.
            yield return new FixStep.Run(check, "keep systemd from turning it on at boot", "systemctl", "mask", "swap.target");
        }

        var path = subject.Paths.At(FstabSwap.Path);
        if (!File.Exists(path) || File.ReadAllText(path) is not { } text || !FstabSwap.TurnsSwapOn(text))
            yield break;
        yield return new FixStep.WriteFile(check, $"copy {FstabSwap.Path} to {FstabSwap.CopyPath}", FstabSwap.CopyPath, text);
        yield return new FixStep.WriteFile(check, $"comment out swap in {FstabSwap.Path}", FstabSwap.Path, FstabSwap.WithoutSwap(text));
    }

    /// <summary>The firewall commands to run. Of a repeated command (the firewall's reload), only the last occurrence is kept.</summary>
    private static IEnumerable<FixStep> FirewallSteps(IEnumerable<FirewallChange> changes) =>
        changes
            .Where(change => !change.Finding.IsManual)
            .SelectMany(change => change.Commands)
            .Select(words => new FixStep.Run(FirewallCheck.Definition.Name, $"run {FirewallChange.Text(words)}", words[0], words[1..]))
            .Reverse()
            .DistinctBy(step => step.Text, StringComparer.Ordinal)
            .Reverse();

    private static IEnumerable<FixStep> NetworkManager(PreflightInput subject, IHost host)
    {
        if (!NetworkManagerConfig.IsMissing(subject.Paths, host))
            yield break;
        var check = NetworkManagerCheck.Definition.Name;
        yield return new FixStep.WriteFile(
            check,
            $"keep NetworkManager from the interfaces of pods ({NetworkManagerConfig.Path})",
            NetworkManagerConfig.Path,
            NetworkManagerConfig.Text
        );
        yield return new FixStep.Run(check, "have NetworkManager read that", "systemctl", "reload", "NetworkManager");
    }

    private static IEnumerable<FixStep> Network(PreflightInput subject) =>
        StaleCniConfigCheck
            .Find(subject)
            .Select(file => new FixStep.MoveFileToArchive(StaleCniConfigCheck.Definition.Name, subject.Paths.OnNode(file)));
}

/// <summary>One change that <c>cpctl preflight --fix</c> makes.</summary>
/// <param name="Check">The check whose finding it corrects.</param>
/// <param name="Text">What it does, as in "turn swap off".</param>
internal closed record FixStep(string Check, string Text)
{
    /// <summary>Runs a program and waits for it to exit.</summary>
    public sealed record Run(string Check, string Text, string Program, params string[] Arguments) : FixStep(Check, Text);

    /// <summary>Writes a whole file at <paramref name="Path"/> on the machine.</summary>
    public sealed record WriteFile(string Check, string Text, string Path, string Content) : FixStep(Check, Text);

    /// <summary>Sets a sysctl in the running kernel.</summary>
    public sealed record SetSysctl(string Check, SysctlSetting Setting) : FixStep(Check, $"set {Setting.Line} (was {Setting.Now})");

    /// <summary>Moves a file into the node's archive directory.</summary>
    public sealed record MoveFileToArchive(string Check, string Path) : FixStep(Check, $"move {Path} to the archive");
}
