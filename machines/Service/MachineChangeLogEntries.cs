namespace Cpctl.Machines.Service;

/// <summary>The machine's original settings and the pending restarts, as stored by <see cref="MachineChangeLog"/>.</summary>
internal sealed class MachineChangeLogEntries
{
    /// <summary>The files that cpctl manages, with the restarts or reboot that their removal requires.</summary>
    public Dictionary<string, FileChangeRestartPolicy> Files { get; set; } = new(StringComparer.Ordinal);

    /// <summary>The sysctl values from before cpctl changed them, by name.</summary>
    public Dictionary<string, string> Sysctls { get; set; } = new(StringComparer.Ordinal);

    /// <summary>The units' states from before cpctl changed them, by name.</summary>
    public Dictionary<string, UnitState> Units { get; set; } = new(StringComparer.Ordinal);

    /// <summary>Units whose files have changed since they started.</summary>
    public HashSet<string> Restarts { get; set; } = new(StringComparer.Ordinal);

    /// <summary>For changed files that take effect at boot: the content with which the machine booted, by path.</summary>
    public Dictionary<string, string> AtBoot { get; set; } = new(StringComparer.Ordinal);

    /// <summary>Whether cpctl placed the hold on the kubelet package.</summary>
    public bool HoldsKubelet { get; set; }

    /// <summary>The kubelet package's version before a new, still unconfirmed machine configuration changed it.</summary>
    public string? KubeletBefore { get; set; }
}
