using Cpctl.Etcd.Observation;
using Cpctl.KubeClient;
using Cpctl.NodeLocal.Cri;

namespace Cpctl.Bootstrap.Support;

/// <summary>Formatters for the structured data in a support archive, so that it reads like the output of the commands.</summary>
/// <param name="Containers">Formats the container runtime's containers.</param>
/// <param name="Etcd">Formats the etcd members as seen from the node.</param>
/// <param name="Overview">Renders overview.html, and calls the given function to redact each string read from the cluster.</param>
public sealed record SupportFormatters(
    Func<IEnumerable<CriContainer>, string> Containers,
    Func<ClusterView, string> Etcd,
    Func<IKubernetesClient, Func<string, string>, CancellationToken, Task<string>> Overview
);
