namespace Cpctl.DevCluster.Nodes;

/// <summary>The operating system of a node, and how its owner has set it up. tools/images/node/set-up.sh applies the differences.</summary>
/// <param name="Name">The name that `--system` accepts.</param>
/// <param name="Suite">Debian's name of the release.</param>
public sealed record NodeSystem(string Name, string Suite)
{
    /// <summary>Debian 12 with containerd 1.6, whose configuration the owner has edited: systemd's cgroup driver, and registries.</summary>
    public static NodeSystem Default { get; } = new("debian-12-edited", "bookworm") { HasEditedContainerd = true };

    /// <summary>containerd 1.6 as Debian 12 configures it.</summary>
    public static NodeSystem Debian12 { get; } = new("debian-12", "bookworm");

    /// <summary>containerd 1.7 as Debian 13 configures it. glibc, OpenSSL and nft are newer than those of cpctl's image.</summary>
    public static NodeSystem Debian13 { get; } = new("debian-13", "trixie") { HasFirewall = true };

    /// <summary>Debian 13 with the containerd 2 of Debian testing, whose own systemd does not run on control groups v1.</summary>
    public static NodeSystem Containerd2 { get; } = Debian13 with { Name = "debian-13-containerd-2", ContainerdSuite = "testing" };

    /// <summary>One system for each node of a mixed cluster, covering containerd 1.6, 1.7 and 2.</summary>
    public static IReadOnlyList<NodeSystem> Mixed { get; } = [Debian12, Debian13, Containerd2];

    public static IReadOnlyList<NodeSystem> All { get; } = [Default, .. Mixed];

    private bool HasEditedContainerd { get; init; }

    private bool HasFirewall { get; init; }

    /// <summary>A later suite whose containerd and runc replace the system's own.</summary>
    internal string? ContainerdSuite { get; private init; }

    internal IReadOnlyDictionary<string, string> BuildArguments =>
        new Dictionary<string, string>
        {
            ["SUITE"] = Suite,
            ["CONTAINERD_CONFIG"] = HasEditedContainerd ? "edited" : "packaged",
            ["FIREWALL"] = HasFirewall ? "on" : "off",
        };
}
