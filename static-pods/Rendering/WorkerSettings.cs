using System.Text.Json;
using System.Text.Json.Nodes;
using Cpctl.Api.Contract.Configuration;
using Cpctl.Api.Contract.Resources;

namespace Cpctl.StaticPods.Rendering;

/// <summary>
/// The part of the spec that decides what a worker runs: its agent's image and its kubelet's settings. A worker records the text in its
/// revision and keeps rendering from it until the operator assigns another, so a changed spec reaches workers only in turns.
/// </summary>
public static class WorkerSettings
{
    /// <summary>The prefix of the line that records the settings in the revision's settings file.</summary>
    internal const string Mark = "# Settings of this worker: ";

    /// <summary>Serializes the settings. Equal settings give equal text.</summary>
    /// <param name="cpctlImage">The agent's image, if the spec names none.</param>
    public static string Write(ControlPlaneSpec spec, string cpctlImage)
    {
        var all = JsonSerializer.SerializeToNode(spec, ApiJson.Default.ControlPlaneSpec)!;

        // The kubelet's program comes with the pool's settings.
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
        return JsonTree.Canonical(settings).ToJsonString();
    }

    /// <summary>The spec with the settings of <see cref="Write"/> in place of its own; null if the text is malformed.</summary>
    public static ControlPlaneSpec? Over(ControlPlaneSpec spec, string text)
    {
        try
        {
            return
                JsonSerializer.Deserialize(text, ApiJson.Default.ControlPlaneSpec) is { Images.Cpctl: not null } given
                && ReleaseVersion.TryParse(given.Version) is not null
                && !text.Contains('\n', StringComparison.Ordinal)
                ? spec with
                {
                    Version = given.Version,
                    Networking = given.Networking,
                    Kubelet = given.Kubelet,
                    Images = given.Images,
                    ApiServer = spec.ApiServer with { FeatureGates = given.ApiServer.FeatureGates },
                }
                : null;
        }
        catch (JsonException)
        {
            return null;
        }
    }

    /// <summary>The settings that a worker's files were rendered from; null for other files, and those of an earlier release.</summary>
    public static string? In(IEnumerable<RevisionFile> files) =>
        files
            .FirstOrDefault(file => file.Component == ComponentNames.Settings)
            ?.Text.Split('\n')
            .FirstOrDefault(line => line.StartsWith(Mark, StringComparison.Ordinal))
            ?[Mark.Length..];

    /// <summary>The id by which a worker reports settings; null if there is no text.</summary>
    public static string? IdOf(string? text) => PoolKubelet.IdOf(text);
}
