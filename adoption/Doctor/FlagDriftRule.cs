using System.Text.RegularExpressions;
using Cpctl.Api.Contract.Checks;
using Cpctl.Api.Contract.Text;
using Cpctl.Bootstrap.Kubeadm;
using Cpctl.StaticPods.Revisions.History;

namespace Cpctl.Adoption.Doctor;

/// <summary>Finds the flags of a component that differ between nodes, as their mirror pods show them. Pure.</summary>
internal static partial class FlagDriftRule
{
    /// <summary>Flags that may differ between nodes: kubeadm or cpctl sets them per node, or they depend on the join order.</summary>
    private static readonly string[] OfOneNode =
    [
        "advertise-address",
        "secure-port",
        "name",
        "advertise-client-urls",
        "initial-advertise-peer-urls",
        "initial-cluster",
        "initial-cluster-state",
        "listen-client-urls",
        "listen-peer-urls",
    ];

    public static DoctorCheck Flags { get; } =
        new(
            "flags",
            "Flags that differ between nodes, apart from names, addresses and ports. Values that look like passwords are hidden",
            Run
        );

    private static IEnumerable<Finding> Run(DoctorObservations facts) =>
        facts.Api.Pods.Judge(all =>
            from pod in all.OrderBy(pod => pod.Node, StringComparer.Ordinal)
            group pod by pod.Component into pods
            where pods.Any(pod => pod.Node != pods.First().Node)
            from flag in pods.SelectMany(pod => pod.Flags.Select(given => given.Key)).Except(OfOneNode, StringComparer.Ordinal)
            where Differ(pods.Select(pod => Value(pod, flag))) && Differ(pods.Select(pod => Comparable(pod, flag)))
            select Finding.Warning(
                $"--{flag} of {pods.Key} differs between nodes: {Values(pods, flag)}",
                facts.Remedy(
                    "Make the manifests agree, one node at a time. Put the value into extraArgs in the ConfigMap kubeadm-config, "
                        + "or `kubeadm upgrade` drops it.",
                    "`cpctl rollout status` shows whether a rollout is under way, paused or has failed."
                )
            )
        );

    private static bool Differ(IEnumerable<string?> values) => values.Distinct(StringComparer.Ordinal).Skip(1).Any();

    private static string? Value(ComponentPod pod, string flag) => pod.Flags.Contains(flag) ? string.Join(' ', pod.Flags[flag]) : null;

    /// <summary>
    /// Returns a flag's value without the parts that differ by node: its address, its name, the API server's port (in the name of the
    /// audit log), and the revision in cpctl's file paths.
    /// </summary>
    private static string? Comparable(ComponentPod pod, string flag) =>
        Value(pod, flag) is { } value
            ? new[] { pod.HostIp, pod.Node, pod.Flag("secure-port") ?? "" }
                .Where(own => own.Length > 0)
                .Aggregate(Revision().Replace(value, "/"), (text, own) => text.Replace(own, "<node>", StringComparison.Ordinal))
            : null;

    private static string Values(IEnumerable<ComponentPod> pods, string flag) =>
        string.Join(
            "; ",
            from pod in pods
            group pod.Node by Value(pod, flag) into nodes
            let shown = nodes.Key is null ? "not set"
            : SensitiveValues.Is(flag, nodes.Key) ? SensitiveValues.Hidden
            : $"\"{nodes.Key}\""
            select $"{shown} on {NameList.Of(nodes)}"
        );

    [GeneratedRegex(@"(?<=^/var/lib/cpctl/config/[a-z-]+)-r[0-9]+/", RegexOptions.ExplicitCapture, RegexTimeout.Milliseconds)]
    private static partial Regex Revision();
}
