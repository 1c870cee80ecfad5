using Cpctl.Api.Contract.Resources;
using Cpctl.NodeLocal.Host;
using Cpctl.StaticPods.Rendering;

namespace Cpctl.Recovery.Rehearsal;

/// <summary>The input of <see cref="UpgradeRehearsal"/>.</summary>
/// <param name="Services">The control-plane node on which the copies run, as root. Its current settings are the baseline.</param>
/// <param name="Version">The Kubernetes release to rehearse, such as v1.34.3.</param>
public sealed record RehearsalRequest(NodeServices Services, string Version)
{
    /// <summary>The spec to rehearse, with defaults applied; null to use the cluster's spec. Ignored in a kubeadm cluster.</summary>
    public ControlPlaneSpec? Spec { get; init; }

    /// <summary>The new release's component files from Secrets and ConfigMaps; null to use those that the node already has.</summary>
    public IReadOnlyList<RevisionFile>? SourcedFiles { get; init; }
}
