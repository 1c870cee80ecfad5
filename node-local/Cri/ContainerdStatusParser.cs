using System.Text.Json.Nodes;
using Cpctl.Api.Contract.Resources;
using Cpctl.NodeLocal.Cri.Protocol;

namespace Cpctl.NodeLocal.Cri;

/// <summary>Reads the JSON configuration in containerd's verbose status. Supports 1.6, 1.7 and 2, which renames some fields.</summary>
internal static class ContainerdStatusParser
{
    private const string Runc = "io.containerd.runc.v2";

    public static ReportedRuntimeConfig Read(StatusResponse status)
    {
        if (!status.Info.TryGetValue("config", out var text) || StrictJson.TryParse(text) is not JsonObject config)
            return new ReportedRuntimeConfig();
        var network = config["cni"] as JsonObject;
        var (name, runtime) = DefaultRuntime(config["containerd"] as JsonObject);
        return new ReportedRuntimeConfig
        {
            SandboxImage = Text(config["sandboxImage"]),
            UsesSystemdCgroups = UsesSystemdCgroups(runtime),
            RuntimeWithoutType =
                runtime is not null && Text(runtime["runtimeType"]) is null && Text(runtime["runtimePath"]) is null ? name : null,
            UsesSELinux = config["enableSelinux"] is JsonValue value && value.TryGetValue<bool>(out var enabled) && enabled,
            ReadsRegistryHosts = config["registry"] is JsonObject registry
                ? Text(registry["configPath"])?.Split(':').Contains(NodePaths.RegistryHostsFolder, StringComparer.Ordinal) ?? false
                : null,
            NetworkPluginDirectories =
            [
                .. ((network?["binDirs"] as JsonArray) ?? [])
                    .Append(network?["binDir"])
                    .Select(Text)
                    .OfType<string>()
                    .Distinct(StringComparer.Ordinal),
            ],
        };
    }

    /// <summary>
    /// Reads the pause image from a sandbox's verbose status, as containerd and CRI-O report it; null if absent. containerd starts
    /// sandboxes only by the configured name. Version 2 has that name in an annotation, and any name of the image in its field "image".
    /// </summary>
    public static string? ImageOf(PodSandboxStatusResponse status)
    {
        if (!status.Info.TryGetValue("info", out var text) || StrictJson.TryParse(text) is not JsonObject info)
            return null;
        var annotations = (info["runtimeSpec"] as JsonObject)?["annotations"] as JsonObject;
        return Text(annotations?["io.kubernetes.cri.podsandbox.image-name"]) ?? Text(info["image"]);
    }

    /// <summary>The runtime that pods use by default; its settings are null if not reported.</summary>
    private static (string Name, JsonObject? Runtime) DefaultRuntime(JsonObject? containerd)
    {
        var name = Text(containerd?["defaultRuntimeName"]) ?? "runc";
        return (name, (containerd?["runtimes"] as JsonObject)?[name] as JsonObject);
    }

    /// <summary>
    /// Whether a runtime uses the systemd cgroup driver; null if unknown. Only the runc runtime type has this option, and it is omitted
    /// when false.
    /// </summary>
    private static bool? UsesSystemdCgroups(JsonObject? runtime) =>
        Text(runtime?["runtimeType"]) != Runc
            ? null
            : (runtime!["options"] as JsonObject)?["SystemdCgroup"] is JsonValue value
                && value.TryGetValue<bool>(out var systemd)
                && systemd;

    private static string? Text(JsonNode? node) =>
        node is JsonValue value && value.TryGetValue<string>(out var text) && text.Length > 0 ? text : null;
}
