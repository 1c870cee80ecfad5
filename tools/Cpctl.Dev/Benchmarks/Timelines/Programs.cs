namespace Cpctl.Dev.Benchmarks.Timelines;

/// <summary>Whom processor time is counted for.</summary>
internal static class Programs
{
    public const string Containerd = "containerd";

    /// <summary>What the node's control group counted beyond the named programs: runc, systemd, iptables, the measurement itself.</summary>
    public const string Other = "other programs";

    /// <summary>They run whoever installs them: their time is the floor.</summary>
    public static IReadOnlyList<string> Components { get; } =
    ["etcd", "API server", "controller manager", "scheduler", "kubelet", Containerd];

    public static IReadOnlyList<string> Installers { get; } = ["cpctl", "kubeadm"];

    /// <param name="command">As the kernel has it: the first 15 characters of the program's name.</param>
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
