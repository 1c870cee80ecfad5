using Cpctl.Api.Contract.Resources;
using Cpctl.NodeLocal.Host;
using Cpctl.StaticPods.Rendering;

namespace Cpctl.Recovery.Rehearsal;

/// <summary>The input of <see cref="UpgradeRehearsal"/>.</summary>
/// <param name="Services">The control-plane node on which the copies run, as root. The control has the settings that it runs with.</param>
/// <param name="Version">The candidate's Kubernetes release, such as v1.34.3.</param>
public sealed record RehearsalRequest(NodeServices Services, string Version)
{
    /// <summary>The candidate's settings, with defaults applied; null for the cluster's. A cluster of kubeadm ignores them.</summary>
    public ControlPlaneSpec? Spec { get; init; }

    /// <summary>The candidate's files from Secrets and ConfigMaps; null for those that the node has.</summary>
    public IReadOnlyList<RevisionFile>? SourcedFiles { get; init; }
}
