namespace Cpctl.StaticPods.Machines.Service;

/// <summary>The content of the <see cref="MachineLedger"/>.</summary>
internal sealed class LedgerEntries
{
    /// <summary>The files that cpctl manages, with what their removal needs.</summary>
    public Dictionary<string, FileEffects> Files { get; set; } = new(StringComparer.Ordinal);

    /// <summary>Values from before, by name.</summary>
    public Dictionary<string, string> Sysctls { get; set; } = new(StringComparer.Ordinal);

    /// <summary>States from before, by name.</summary>
    public Dictionary<string, UnitState> Units { get; set; } = new(StringComparer.Ordinal);

    /// <summary>Units whose files have changed since they started.</summary>
    public HashSet<string> Restarts { get; set; } = new(StringComparer.Ordinal);

    /// <summary>Of changed files that take effect at a boot: what the machine booted with, by path.</summary>
    public Dictionary<string, string> AtBoot { get; set; } = new(StringComparer.Ordinal);

    /// <summary>It was cpctl that held the package kubelet.</summary>
    public bool HoldsKubelet { get; set; }

    /// <summary>The package's version before the configuration that is on trial changed it.</summary>
    public string? KubeletBefore { get; set; }
}
