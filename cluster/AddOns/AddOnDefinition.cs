using System.Text.Json.Nodes;
using Cpctl.Api.Contract.Resources;
using Cpctl.Cluster.KubeProxy;

namespace Cpctl.Cluster.AddOns;

/// <summary>Describes an add-on (kube-proxy or CoreDNS): a workload that cpctl renders from the spec and rolls out.</summary>
/// <param name="Name">The name of its line in <c>cpctl rollout status</c>.</param>
/// <param name="Set">The name of its manifest set.</param>
/// <param name="Workload">The workload's name.</param>
/// <param name="ConfigMap">The ConfigMap with a copy of its configuration. Pods from kubeadm or older cpctl releases mount it.</param>
/// <param name="Selector">Selects its pods.</param>
internal sealed record AddOnDefinition(string Name, string Set, string Kind, string Workload, string ConfigMap, string Selector)
{
    public const string Namespace = KubeProxyManifests.Namespace;

    public static AddOnDefinition KubeProxy { get; } =
        new(BatchRolloutSummary.KubeProxy, ManifestsReference.KubeProxy, "DaemonSet", "kube-proxy", "kube-proxy", "k8s-app=kube-proxy");

    public static AddOnDefinition Dns { get; } =
        new(BatchRolloutSummary.Dns, ManifestsReference.Dns, "Deployment", "coredns", "cpctl-coredns", "k8s-app=kube-dns");

    /// <summary>
    /// Whether the add-on is a DaemonSet, whose pods the operator replaces during a rollout. A Deployment needs no such help, because it
    /// starts a new pod before it stops an old one.
    /// </summary>
    public bool IsDaemonSet => Kind == "DaemonSet";

    /// <summary>A manifest that only identifies the workload.</summary>
    public JsonObject Reference => ObjectManifestBuilder.Of("apps/v1", Kind, Workload, Namespace);
}
