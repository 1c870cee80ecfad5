namespace Cpctl.Dev.Benchmarks.Timelines;

/// <summary>The programs to which timelines attribute CPU time.</summary>
internal static class Programs
{
    public const string Containerd = "containerd";

    /// <summary>What the node's control group counted beyond the named programs: runc, systemd, iptables, the measurement itself.</summary>
    public const string Other = "other programs";

    /// <summary>The components that run under every installer. Their CPU time is the floor for an install.</summary>
    public static IReadOnlyList<string> Components { get; } =
    ["etcd", "API server", "controller manager", "scheduler", "kubelet", Containerd];

    public static IReadOnlyList<string> Installers { get; } = ["cpctl", "kubeadm"];

    /// <param name="command">The kernel's command name: the first 15 characters of the program's name.</param>
    public static string Of(string command) =>
        command switch
        {
            "kube-apiserver" => "API server",
            "kube-controller" => "controller manager",
            "kube-scheduler" => "scheduler",
            "containerd-shim" => Containerd,
            "etcd" or "kubelet" or Containerd or "cpctl" or "kubeadm" => command,
            _ => Other,
        };
}
