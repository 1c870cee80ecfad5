using Cpctl.Api.Contract.Checks;
using Cpctl.NodeLocal;

namespace Cpctl.Bootstrap.Preflight.Checks;

/// <summary>
/// Finds the CNI configuration of an earlier cluster, which `kubeadm reset` leaves behind. containerd would use it, and pods would wait for
/// a plugin that is gone.
/// </summary>
internal static class StaleCniConfigCheck
{
    public const string Folder = "etc/cni/net.d";

    /// <summary>
    /// The names of the CNI configuration files that network plugins generate in a running cluster; users do not write these.
    /// </summary>
    private static readonly string[] Written =
    [
        "10-flannel.conflist",
        "10-calico.conflist",
        "10-canal.conflist",
        "05-cilium.conflist",
        "05-cilium.conf",
        "10-weave.conflist",
        "10-antrea.conflist",
        "10-kuberouter.conflist",
        "00-multus.conf",
    ];

    public static PreflightCheck Definition { get; } =
        new(
            "network-leftovers",
            Severity.Warning,
            "`/etc/cni/net.d` has no configuration that a network plugin of an earlier cluster wrote",
            Run
        )
        {
            Fix = "moves it to `/var/lib/cpctl/archive`",
        };

    private static IEnumerable<Finding> Run(PreflightInput subject, PreflightMachine machine) =>
        Find(subject) is { Count: > 0 } files
            ?
            [
                Finding.Warning(
                    $"/{Folder} contains the network configuration of an earlier cluster: "
                        + $"{string.Join(", ", files.Select(Path.GetFileName))}",
                    "Remove it. The new cluster's network plugin writes its own."
                ),
            ]
            : [];

    /// <summary>
    /// Returns the CNI configuration files left by an earlier cluster. Empty on a machine that is already a node, where the files belong to
    /// the current network plugin.
    /// </summary>
    public static IReadOnlyList<string> Find(PreflightInput subject) =>
        subject.IsResumed || NodeIdentity.TryLoad(subject.Paths) is not null
            ? []
            : [.. Written.Select(name => Path.Combine(subject.Paths.At(Folder), name)).Where(File.Exists)];
}
