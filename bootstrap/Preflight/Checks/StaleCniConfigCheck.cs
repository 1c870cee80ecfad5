using Cpctl.Agent.PodNetwork;
using Cpctl.Api.Contract.Checks;
using Cpctl.NodeLocal;

namespace Cpctl.Bootstrap.Preflight.Checks;

/// <summary>
/// Finds the CNI configuration of an earlier cluster, which `kubeadm reset` leaves behind. containerd would use it, and pods would wait for
/// a plugin that is gone. The check needs no runtime, so it can refuse a bare host before anything is installed.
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
            Severity.Error,
            "`/etc/cni/net.d` has no configuration that a network plugin of an earlier cluster wrote (a warning), "
                + "and none that containerd prefers to `spec.podNetwork`",
            Run
        )
        {
            Fix = "moves the former to `/var/lib/cpctl/archive`",
        };

    private static IEnumerable<Finding> Run(PreflightInput subject, PreflightMachine machine)
    {
        var stale = Find(subject);
        var preferred = subject.Spec?.PodNetwork is not null || subject.HasVxlan ? CniConfiguration.Preferred(subject.Paths).ToList() : [];
        foreach (var file in preferred)
        {
            var what = $"containerd would use {subject.Paths.OnNode(file)} instead of spec.podNetwork";
            yield return Finding.Error(what, "Remove that file.") with
            {
                IsManual = !stale.Contains(file, StringComparer.Ordinal),
            };
        }

        if (stale.Count > 0 && preferred.Count == 0)
        {
            yield return Finding.Warning(
                $"/{Folder} contains the network configuration of an earlier cluster: {string.Join(", ", stale.Select(Path.GetFileName))}",
                "Remove it. The new cluster's network plugin writes its own."
            );
        }
    }

    /// <summary>
    /// Returns the CNI configuration files left by an earlier cluster. Empty on a machine that is already a node, where the files belong to
    /// the current network plugin.
    /// </summary>
    public static IReadOnlyList<string> Find(PreflightInput subject) =>
        subject.IsResumed || NodeIdentity.TryLoad(subject.Paths) is not null
            ? []
            : [.. Written.Select(name => Path.Combine(subject.Paths.At(Folder), name)).Where(File.Exists)];
}
