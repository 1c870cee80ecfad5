namespace Cpctl.Cli.Help;

/// <summary>The groups in which <c>cpctl --help</c> lists the commands, the everyday ones first.</summary>
internal static class CommandGroups
{
    public static IReadOnlyList<(string Title, string[] Commands)> All { get; } =
    [
        ("Everyday commands", ["status", "ui", "diff", "apply", "rollout", "upgrade", "node", "backup", "undelete", "kubeconfig"]),
        ("Troubleshooting", ["doctor", "verify", "support"]),
        ("Recovery", ["recover", "restore", "archive"]),
        ("Maintenance", ["certs", "etcd", "endpoint", "images", "release"]),
        ("Setting up machines", ["config", "preflight", "bootstrap", "token", "join", "render", "reset"]),
        ("Moving from and to kubeadm", ["adopt", "eject"]),
        ("Other commands", ["version", "completion"]),
    ];
}
