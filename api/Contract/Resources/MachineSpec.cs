namespace Cpctl.Api.Contract.Resources;

/// <summary>The configuration of a node's operating system. cpctl leaves everything else on the machine unchanged.</summary>
public sealed record MachineSpec
{
    public IReadOnlyDictionary<string, string> Sysctls { get; set; } = new Dictionary<string, string>(StringComparer.Ordinal);

    public IReadOnlyList<string> KernelModules { get; set; } = [];

    public IReadOnlyList<MachineFileSpec> Files { get; set; } = [];

    public IReadOnlyList<SystemdUnitSpec> Units { get; set; } = [];

    public IReadOnlyList<string> TimeServers { get; set; } = [];

    public ContainerdSpec? Containerd { get; set; }

    /// <summary>How the machine gets its OS updates; null if cpctl does not check for updates.</summary>
    public MachineUpdatesSpec? Updates { get; set; }
}

/// <summary>Which OS updates the machines install, and when.</summary>
public sealed record MachineUpdatesSpec
{
    public const string None = "None";
    public const string Security = "Security";
    public const string All = "All";

    /// <summary>Which updates are installed: None, Security or All. With None, the machines only report what is pending.</summary>
    public string Automatic { get; set; } = None;

    /// <summary>The maintenance windows in which a node may start an update; empty for any time.</summary>
    public IReadOnlyList<UpdateWindow> Windows { get; set; } = [];

    public bool Installs() => Automatic is Security or All;
}

/// <summary>A file on the machine, with either <see cref="Content"/> or <see cref="Secret"/>.</summary>
public sealed record MachineFileSpec
{
    public string Path { get; set; } = "";

    public string? Content { get; set; }

    public SecretKeyReference? Secret { get; set; }

    /// <summary>The file's permissions, in octal. Null means 0600 for a file from a Secret, and 0644 for others.</summary>
    public string? Mode { get; set; }

    /// <summary>The file's owner as user:group, as names or numbers. Null means root.</summary>
    public string? Owner { get; set; }

    /// <summary>The systemd units that are restarted when the file changes, if they are running.</summary>
    public IReadOnlyList<string> Restart { get; set; } = [];

    /// <summary>Whether a change of the file requires a reboot.</summary>
    public bool Reboot { get; set; }
}

/// <summary>A key of a Secret in namespace cpctl-system.</summary>
public sealed record SecretKeyReference
{
    public string Name { get; set; } = "";

    public string Key { get; set; } = "";
}

/// <summary>A systemd unit to create, or changes to a unit that the machine already has.</summary>
public sealed record SystemdUnitSpec
{
    public const string Running = "Running";
    public const string Stopped = "Stopped";
    public const string Unmanaged = "Unmanaged";

    public string Name { get; set; } = "";

    public string? Content { get; set; }

    /// <summary>The unit's drop-in files: their content by file name.</summary>
    public IReadOnlyDictionary<string, string> DropIns { get; set; } = new Dictionary<string, string>(StringComparer.Ordinal);

    public string? State { get; set; }

    /// <summary>
    /// Returns the unit's desired <see cref="State"/>. If that is unset, a unit with <see cref="Content"/> is to run, and any other unit's
    /// state is left unmanaged.
    /// </summary>
    public string WantedState() => State ?? (Content is null ? Unmanaged : Running);
}

/// <summary>Settings that are merged over the machine's existing /etc/containerd/config.toml.</summary>
public sealed record ContainerdSpec
{
    public string? SandboxImage { get; set; }

    /// <summary>containerd's cgroup driver: systemd or cgroupfs.</summary>
    public string? CgroupDriver { get; set; }

    /// <summary>Additional containerd settings, as TOML.</summary>
    public string? Config { get; set; }
}

/// <summary>The operating system configuration that the operator assigns to one node.</summary>
public sealed record AssignedMachineConfig
{
    /// <summary>The id of the empty machine configuration, which changes nothing.</summary>
    public const string NoneId = "none";

    /// <summary>Identifies the machine configuration; it changes with the content.</summary>
    public string Id { get; set; } = "";

    /// <summary>
    /// The configuration as JSON, without the content of Secrets. It is a string so that every patch replaces it as a whole.
    /// </summary>
    public string Configuration { get; set; } = "";

    /// <summary>The content of the machine's files that come from Secrets, encrypted for this node; null for none.</summary>
    public string? Secrets { get; set; }

    /// <summary>The node's public key (<see cref="MachineStatus.SealingKey"/>) with which the files from Secrets were encrypted.</summary>
    public string? SealedTo { get; set; }
}

/// <summary>A machine's progress in applying its configuration.</summary>
public sealed record MachineStatus
{
    /// <summary>The id of the configuration that <see cref="Phase"/> refers to.</summary>
    public string Id { get; set; } = "";

    public string Phase { get; set; } = "";

    /// <summary>Why the machine's OS configuration failed, or what applying it waits for.</summary>
    public string? Message { get; set; }

    /// <summary>How the machine differs from its configuration now.</summary>
    public IReadOnlyList<string> Drift { get; set; } = [];

    /// <summary>When the machine's drift from its configuration was last corrected, and what had differed.</summary>
    public string? Corrected { get; set; }

    /// <summary>The id of the last <see cref="RebootRequest"/> that is complete: the machine rebooted and became healthy again.</summary>
    public string? Rebooted { get; set; }

    /// <summary>The public key to which the operator encrypts files from Secrets.</summary>
    public string? SealingKey { get; set; }

    /// <summary>The state of OS updates; null unless the machine's configuration has update settings.</summary>
    public MachineUpdatesStatus? Updates { get; set; }
}

/// <summary>The result of a machine's last check for OS updates.</summary>
public sealed record MachineUpdatesStatus
{
    /// <summary>An id for the set of pending package updates, versions included; null until the updates are known and downloaded.</summary>
    public string? Id { get; set; }

    /// <summary>The release of the running kernel.</summary>
    public string? Kernel { get; set; }

    /// <summary>The number of packages that have an update; null until it is known.</summary>
    public int? Pending { get; set; }

    /// <summary>The names of the first few packages that have a pending update.</summary>
    public string? Packages { get; set; }

    public bool RebootPending { get; set; }

    /// <summary>Why the check for OS updates failed or is incomplete.</summary>
    public string? Problem { get; set; }

    /// <summary>Why the last installation of OS updates failed. Cleared once the node is healthy after a later installation.</summary>
    public string? Failure { get; set; }
}
