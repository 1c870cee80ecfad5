using Cpctl.Agent.LostObjects;
using Cpctl.Agent.State;
using Cpctl.Api.Contract;
using Cpctl.Api.Contract.Configuration;
using Cpctl.Api.Contract.Resources;
using Cpctl.Bootstrap.Kubeadm;
using Cpctl.NodeLocal;
using Cpctl.StaticPods.ExtraFiles;
using Cpctl.StaticPods.Rendering;
using Cpctl.StaticPods.RevisionStorage;

namespace Cpctl.Recovery.Rehearsal;

/// <summary>The real settings of one control-plane copy in an upgrade rehearsal, before <see cref="CopyPods"/> isolates it.</summary>
/// <param name="Version">The release of the binaries, such as v1.34.3.</param>
/// <param name="Pods">The static pods, by component.</param>
/// <param name="Files">The configuration files that cpctl has rendered for the pods; none in a kubeadm cluster.</param>
internal sealed record CopySettings(string Version, IReadOnlyDictionary<string, ComponentPod> Pods, IReadOnlyList<RevisionFile> Files)
{
    /// <summary>Reads the current release's settings from kubeadm's manifests. The new release gets the same with other images.</summary>
    public static (CopySettings Control, CopySettings Candidate) OfKubeadm(KubeadmNode node, string version)
    {
        var control = Of(null, component => StaticPodManifestFile.PodOf(node.Manifests, component), []);
        return (control, (control with { Version = version }).After(control));
    }

    /// <summary>Reads the current release's settings from the node's applied revision, and renders those of the new release.</summary>
    public static (CopySettings Control, CopySettings Candidate) OfCpctl(RehearsalRequest request, NodeIdentity node, string version)
    {
        var paths = request.Services.Paths;
        if (
            AppliedRevisionReader.Of(paths) is not { } number
            || new RevisionsOnDisk(paths).TryRead(number) is not { } applied
            || (request.Spec ?? new ControlPlaneDiskCopy(paths, request.Services.Time).Last()?.Spec) is not { } spec
        )
        {
            throw Refusal("its agent has not applied the cluster's settings yet");
        }

        var inputs = new ClusterRenderInputs(node.ClusterId, node.Endpoint, "cpctl")
        {
            SourcedFiles = request.SourcedFiles ?? FileSourceReader.OfRevision(applied, spec),
        };
        var control = Of(null, applied.Content, node);

        // Render the new release without version emulation, to rehearse the finished upgrade rather than its reversible trial period.
        var content = RevisionRenderer.Render(spec.WithTrialVersion(null) with { Version = version }, inputs);
        return (control, Of(version, content, node).After(control));
    }

    /// <param name="version">Null to read it from the tag of the API server's image.</param>
    internal static CopySettings Of(string? version, RevisionContent content, NodeIdentity node)
    {
        var files = content
            .Files.Where(file => ComponentPod.Components.Contains(file.Component, StringComparer.Ordinal))
            .Select(file => NodePlaceholders.Fill(file, node, ComponentPorts.ApiServerFirstSlot, componentRevision: 1))
            .ToList();
        return Of(
            version,
            component => ComponentPod.Of(Yaml.Read(files.First(file => file.IsManifest && file.Component == component).Text)),
            [.. files.Where(file => !file.IsManifest)]
        );
    }

    /// <summary>
    /// Completes the new release's settings with the current etcd, encryption keys and KMS sockets, which belong to the data. An image that
    /// is still unchanged, because it is pinned or comes from kubeadm, gets the new release's tag.
    /// </summary>
    internal CopySettings After(CopySettings control) =>
        this with
        {
            Pods = Pods.ToDictionary(
                pod => pod.Key,
                pod =>
                    pod.Key == ComponentNames.Etcd ? control.Pods[pod.Key] : Completed(pod.Value, control.Pods[pod.Key], control.Version),
                StringComparer.Ordinal
            ),
        };

    private ComponentPod Completed(ComponentPod pod, ComponentPod present, string from) =>
        pod with
        {
            Image = pod.Image == present.Image && !EffectiveSpec.IsSame(from, Version) ? ImageTag.With(pod.Image, Version) : pod.Image,
            Mounts =
            [
                .. present
                    .Mounts.Where(mount => mount.Name == "encryption" || mount.Name.StartsWith("kms", StringComparison.Ordinal))
                    .Concat(pod.Mounts)
                    .DistinctBy(mount => mount.MountPath, StringComparer.Ordinal),
            ],
        };

    private static CopySettings Of(string? version, Func<string, ComponentPod?> podOf, IReadOnlyList<RevisionFile> files)
    {
        var pods = ComponentPod.Components.ToDictionary(
            component => component,
            component => podOf(component) ?? throw Refusal($"it does not run {component} as a static pod"),
            StringComparer.Ordinal
        );
        var image = pods[ComponentNames.ApiServer].Image;
        return new(version ?? $"v{ImageTag.Version(image) ?? throw Refusal($"the tag of {image} names no release")}", pods, files);
    }

    private static CpctlException Refusal(string why) =>
        new(ExitCode.Refused, "a rehearsal can't run on this node", why, "Correct this, or use another control-plane node.");
}
