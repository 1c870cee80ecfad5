using System.Globalization;
using System.Runtime.CompilerServices;
using System.Text.Json.Nodes;
using Cpctl.Api.Contract;
using Cpctl.Api.Contract.Configuration;

namespace Cpctl.StaticPods.Rendering;

/// <summary>The fields of a static pod's manifest that the agent needs before it starts the pod.</summary>
/// <param name="Images">The images of all the pod's containers.</param>
/// <param name="User">The uid that its first container runs as; 0 when it names none.</param>
public sealed record PodStartRequirements(IReadOnlyList<string> Images, int User)
{
    /// <summary>A cache of parsed manifests, which are read at every reconcile. An entry lives as long as its manifest string.</summary>
    private static readonly ConditionalWeakTable<string, PodStartRequirements> Parsed = [];

    /// <summary>The host paths of the user's extraVolumes that must exist before the pod can start.</summary>
    public IReadOnlyList<HostPath> ExtraPaths { get; init; } = [];

    /// <exception cref="InvalidDataException">The text is not a pod manifest.</exception>
    public static PodStartRequirements Read(string manifest) => Parsed.GetValue(manifest, text => PureCalls.Current.Call(text, Parse));

    private static PodStartRequirements Parse(string manifest)
    {
        try
        {
            var spec = Yaml.Read(manifest)?["spec"] ?? throw new InvalidDataException("a manifest has no spec");
            var containers = new[] { "initContainers", "containers" }.SelectMany(list => spec[list] as JsonArray ?? []).ToList();
            return new(
                [
                    .. containers
                        .Select(container => container?["image"]?.GetValue<string>())
                        .OfType<string>()
                        .Distinct(StringComparer.Ordinal),
                ],
                int.TryParse(
                    containers.FirstOrDefault()?["securityContext"]?["runAsUser"]?.ToString(),
                    NumberStyles.None,
                    CultureInfo.InvariantCulture,
                    out var user
                )
                    ? user
                    : 0
            )
            {
                ExtraPaths =
                [
                    .. (spec["volumes"] as JsonArray ?? [])
                        .Where(volume =>
                            volume?["name"]?.ToString().StartsWith(ComponentExtrasRenderer.VolumePrefix, StringComparison.Ordinal) == true
                        )
                        .Select(volume => new HostPath($"{volume!["hostPath"]?["path"]}", $"{volume["hostPath"]?["type"]}"))
                        .Where(path => path.Type is not ("" or "DirectoryOrCreate")),
                ],
            };
        }
        catch (Exception e) when (e is YamlFormatException or InvalidOperationException)
        {
            throw new InvalidDataException($"a manifest is none: {e.Message}", e);
        }
    }
}

/// <param name="Type">A hostPath type such as Directory or File.</param>
public sealed record HostPath(string Path, string Type);
