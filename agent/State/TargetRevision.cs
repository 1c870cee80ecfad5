using Cpctl.Api.Contract.Configuration;
using Cpctl.Api.Contract.Resources;
using Cpctl.StaticPods.Rendering;
using Cpctl.StaticPods.Rendering.Components;

namespace Cpctl.Agent.State;

/// <summary>A revision as staged on this node: placeholders filled, API server port chosen.</summary>
/// <param name="Number">The revision.</param>
/// <param name="Slot">The port its API server was given when it was staged.</param>
/// <param name="Pods">Its static pods.</param>
/// <param name="Files">The other files: configuration that pods mount, and the kubelet's files. Paths are absolute, as on the node.</param>
internal sealed record TargetRevision(long Number, int Slot, IReadOnlyList<DesiredStaticPod> Pods, IReadOnlyList<RevisionFile> Files)
{
    private ControlPlaneSpec? Settings { get; } =
        Files.FirstOrDefault(file => file.Component == ComponentNames.Settings) is { } settings ? NodeSettings.Read(settings.Text) : null;

    /// <summary>The id of the kubelet settings that this node's NodePool overrides; null if it overrides none.</summary>
    public string? PoolKubeletId { get; } = PoolKubelet.IdIn(Files);

    /// <summary>The kubelet that the node extracts from an image; null for the one installed on the machine.</summary>
    public KubeletBinary? KubeletBinary { get; } = KubeletBinary.In(Files);

    /// <summary>The endpoints of the KMS plugins that the API server needs to become ready.</summary>
    public IReadOnlyList<string> KmsEndpoints { get; } = RevisionKeys.KmsEndpoints(Files);

    /// <summary>The KMS plugin that the spec names; null for none.</summary>
    public KmsSpec? Kms => Settings?.Encryption.Kms;

    /// <summary>
    /// The KMS plugin endpoints to probe: those that the API server needs now, plus the endpoint that the spec names. A newly named plugin
    /// is probed ahead of use, because encryption switches to it only after it answers on every node. Empty on a worker.
    /// </summary>
    public IReadOnlyList<string> KnownKmsEndpoints =>
        Pod(ComponentNames.ApiServer) is null ? []
        : Kms is { } kms ? [.. KmsEndpoints.Union([kms.Endpoint], StringComparer.Ordinal)]
        : KmsEndpoints;

    /// <summary>The revision's spec.virtualIP; null for none.</summary>
    public VirtualIPSpec? VirtualIP => Settings?.VirtualIP;

    /// <summary>The revision's spec.rollout.</summary>
    public RolloutSpec Rollout => Settings?.Rollout ?? new RolloutSpec();

    /// <summary>How long this revision's API server keeps serving after SIGTERM.</summary>
    public TimeSpan ShutdownDelay =>
        Pod(ComponentNames.ApiServer) is { } server ? NodeSettings.ShutdownDelay(server.Manifest) : TimeSpan.Zero;

    /// <summary>The revision's Kubernetes version; null for a revision without settings.</summary>
    public ReleaseVersion? Version => Settings is { } settings ? ReleaseVersion.TryParse(settings.Version) : null;

    /// <summary>The revision's etcd version; null for a revision without settings.</summary>
    public ReleaseVersion? EtcdVersion => ReleaseVersion.TryParse(Settings?.EtcdVersion);

    /// <summary>The pod of a component, or null for one that this revision does not run.</summary>
    public DesiredStaticPod? Pod(string component) => Pods.FirstOrDefault(pod => pod.Component == component);

    /// <summary>A test pod that proves that the kubelet starts pods. It uses the agent's image, which every node has.</summary>
    /// <param name="revision">Distinguishes the pod from earlier ones of the same name.</param>
    /// <param name="paths">Host paths without which the pod must not start.</param>
    public DesiredStaticPod ProofPod(string podName, long revision, IReadOnlyList<HostPath>? paths = null)
    {
        var image = Pod(ComponentNames.Agent)!.Images[0];
        return new DesiredStaticPod(podName, podName, revision, KubeletTestPodManifest.Render(image, revision, podName, paths), [image]);
    }

    public IEnumerable<RevisionFile> FilesOf(string component) => Files.Where(file => file.Component == component);

    public IEnumerable<RevisionFile> KubeletFiles => FilesOf(ComponentNames.Kubelet);
}

/// <summary>A static pod as a revision wants it on this node.</summary>
/// <param name="Component">One of <see cref="ComponentNames"/>.</param>
/// <param name="PodName">The pod's name, which is also its manifest's file name.</param>
/// <param name="Revision">The revision in which the component last changed: the pod's label cpctl.dev/revision.</param>
/// <param name="Images">Every image it names.</param>
/// <param name="User">The uid that the container runs as; 0 is root.</param>
internal sealed record DesiredStaticPod(
    string Component,
    string PodName,
    long Revision,
    string Manifest,
    IReadOnlyList<string> Images,
    int User = 0
)
{
    /// <inheritdoc cref="PodStartRequirements.ExtraPaths"/>
    public IReadOnlyList<HostPath> ExtraPaths { get; init; } = [];
}
