using System.Text.Json;
using System.Text.Json.Nodes;
using Cpctl.Api.Contract.Configuration;
using Cpctl.Api.Contract.Resources;

namespace Cpctl.StaticPods.Rendering;

/// <summary>
/// The part of the spec that decides what a worker runs: its agent's image, its kubelet's settings and the pod network. A worker stores
/// these settings and keeps using them until the operator assigns new ones, so a spec change reaches workers in batches.
/// </summary>
public static class WorkerSettings
{
    /// <summary>The prefix of the comment line in settings.yaml that records from which settings a worker's files were rendered.</summary>
    internal const string Mark = "# Settings of this worker: ";

    /// <summary>Serializes the spec fields that affect workers. Equal settings give equal text.</summary>
    /// <param name="cpctlImage">The agent's image, if the spec names none.</param>
    public static string Write(ControlPlaneSpec spec, string cpctlImage)
    {
        var all = JsonSerializer.SerializeToNode(spec, ApiJson.Default.ControlPlaneSpec)!;

        // Leave out the kubelet's source image, because a worker gets it with its pool's settings.
        var kubelet = all["kubelet"]?.DeepClone().AsObject() ?? [];
        kubelet.Remove("source");
        var settings = new JsonObject
        {
            ["version"] = spec.Version,
            ["networking"] = all["networking"]?.DeepClone(),
            ["kubelet"] = kubelet,
            ["images"] = new JsonObject { ["cpctl"] = spec.Images.Cpctl ?? cpctlImage, ["pause"] = spec.Images.Pause },
            ["apiServer"] = new JsonObject { ["featureGates"] = all["apiServer"]?["featureGates"]?.DeepClone() },
        };

        // Omit podNetwork if it is unset, so that the hash that identifies the settings of existing workers does not change.
        if (all["podNetwork"] is { } podNetwork)
            settings["podNetwork"] = podNetwork.DeepClone();
        return JsonTree.Canonical(settings).ToJsonString();
    }

    /// <summary>
    /// Returns the spec with its worker settings replaced by those that <see cref="Write"/> serialized; null if the text is malformed.
    /// </summary>
    public static ControlPlaneSpec? Over(ControlPlaneSpec spec, string text) =>
        JsonRecordReader.TryRead(text, ApiJson.Default.ControlPlaneSpec) is { Images.Cpctl: not null } given
        && ReleaseVersion.TryParse(given.Version) is not null
        && !text.Contains('\n', StringComparison.Ordinal)
            ? spec with
            {
                Version = given.Version,
                Networking = given.Networking,
                PodNetwork = given.PodNetwork,
                Kubelet = given.Kubelet,
                Images = given.Images,
                ApiServer = spec.ApiServer with { FeatureGates = given.ApiServer.FeatureGates },
            }
            : null;

    /// <summary>
    /// The spec for a worker that has no settings yet. It has none to fall back to, so it gets the kubelet settings that last worked.
    /// </summary>
    public static ControlPlaneSpec First(ControlPlane cluster) =>
        cluster.Status?.ProvenGeneration < cluster.Metadata.Generation && PoolKubelet.Read(cluster.Status.ProvenKubelet) is { } proven
            ? cluster.Spec with
            {
                Kubelet = proven.Settings,
            }
            : cluster.Spec;

    /// <summary>
    /// Extracts the serialized settings from which a worker's files were rendered. Null if the files are not a worker's, or were rendered
    /// by an earlier cpctl release.
    /// </summary>
    public static string? In(IEnumerable<RevisionFile> files) =>
        files.FirstOrDefault(file => file.Component == ComponentNames.Settings)?.ValueAfter(Mark);

    /// <summary>The id of serialized worker settings, by which a worker reports which settings it runs; null if there is no text.</summary>
    public static string? IdOf(string? text) => PoolKubelet.IdOf(text);
}
