using System.Text.Json.Nodes;
using Cpctl.Api.Contract.Configuration;
using Cpctl.Api.Contract.Resources;
using Cpctl.StaticPods.Rendering;

namespace Cpctl.Bootstrap.Kubeadm;

/// <summary>
/// A control-plane static pod, from its manifest or its mirror pod. Only the component's container is read, not sidecars.
/// </summary>
public sealed record ComponentPod
{
    /// <summary>The components for which kubeadm writes a manifest.</summary>
    public static IReadOnlyList<string> Components { get; } =
    [ComponentNames.Etcd, ComponentNames.ApiServer, ComponentNames.ControllerManager, ComponentNames.Scheduler];

    /// <summary>The pod's "component" label, which kubeadm and cpctl set; null unless it is in <see cref="Components"/>.</summary>
    public string? Component { get; init; }

    /// <summary>The node of a mirror pod; empty in a manifest.</summary>
    public string Node { get; init; } = "";

    /// <summary>The address of a mirror pod's node; empty in a manifest.</summary>
    public string HostIp { get; init; } = "";

    public bool IsReady { get; init; }

    /// <summary>Whether the component runs as a systemd service instead of a pod, and so sees the host's files without volumes.</summary>
    public bool IsOnHost { get; init; }

    public string Image { get; init; } = "";

    /// <summary>The values of each flag in their order, by the flag's name without dashes. A flag without a value has "true".</summary>
    public ILookup<string, string> Flags { get; init; } = FlagsOf([]);

    /// <summary>The container's hostPath volumes.</summary>
    public IReadOnlyList<ExtraVolume> Mounts { get; init; } = [];

    /// <summary>The container's environment variables that have a literal value.</summary>
    public IReadOnlyList<(string Name, string Value)> Environment { get; init; } = [];

    /// <summary>Describes what the user added to kubeadm's pod, apart from flags, volumes and literal environment variables.</summary>
    public IReadOnlyList<string> Additions { get; init; } = [];

    /// <returns>Null if the object is not a pod with a container.</returns>
    public static ComponentPod? Of(JsonNode? pod)
    {
        try
        {
            var label = (string?)pod?["metadata"]?["labels"]?["component"];
            var containers = Items(pod?["spec"]?["containers"]);
            if ((containers.Find(one => (string?)one["name"] == label) ?? containers.FirstOrDefault()) is not { } container)
                return null;

            return new ComponentPod
            {
                Component = Components.FirstOrDefault(component => component == label),
                Node = (string?)pod!["spec"]!["nodeName"] ?? "",
                HostIp = (string?)pod["status"]?["hostIP"] ?? "",
                IsReady = Items(pod["status"]?["conditions"])
                    .Exists(one => ((string?)one["type"], (string?)one["status"]) is ("Ready", "True")),
                Image = (string?)container["image"] ?? "",
                Flags = FlagsOf([.. Items(container["command"]).Concat(Items(container["args"])).Select(word => word.ToString())]),
                Environment =
                [
                    .. Items(container["env"]).Where(one => one["value"] is not null).Select(one => ($"{one["name"]}", $"{one["value"]}")),
                ],
                Additions =
                [
                    .. containers
                        .Concat(Items(pod["spec"]!["initContainers"]))
                        .Where(one => one != container)
                        .Select(one => $"the container {one["name"]}"),
                    .. Items(container["env"]).Where(one => one["valueFrom"] is not null).Select(one => $"the variable {one["name"]}"),
                    .. Items(pod["spec"]!["hostAliases"]).Take(1).Select(_ => "hostAliases"),
                    .. container["resources"]?["limits"] is JsonObject { Count: > 0 } ? ["the resource limits"] : Array.Empty<string>(),
                ],
                Mounts =
                [
                    .. from mount in Items(container["volumeMounts"])
                    join volume in Items(pod["spec"]!["volumes"]) on (string?)mount["name"] equals (string?)volume["name"]
                    let inside = (string?)mount["mountPath"]
                    let outside = (string?)volume["hostPath"]?["path"]
                    where inside is not null && outside is not null
                    select new ExtraVolume
                    {
                        Name = $"{mount["name"]}",
                        MountPath = inside.TrimEnd('/'),
                        HostPath = Path.Join(outside, (string?)mount["subPath"]).TrimEnd('/'),
                        ReadOnly = (bool?)mount["readOnly"] == true,
                        PathType = mount["subPath"] is null ? $"{volume["hostPath"]!["type"]}" : "",
                    },
                ],
            };
        }
        catch (InvalidOperationException)
        {
            // Treat a manifest with a field of the wrong type as having no pod, because the kubelet rejects it too.
            return null;
        }
    }

    /// <summary>Parses a command line with flags in the forms --name=value, --name value and --name.</summary>
    public static ILookup<string, string> FlagsOf(IReadOnlyList<string> words) =>
        (
            from word in words.Index()
            where word.Item.StartsWith('-') && word.Item != "--"
            let parts = word.Item.TrimStart('-').Split('=', 2)
            let next = words.ElementAtOrDefault(word.Index + 1)
            select (
                Name: FlagName.Normalised(parts[0]),
                Value: parts.Length > 1 ? parts[1]
                : next?.StartsWith('-') == false ? next
                : "true"
            )
        ).ToLookup(flag => flag.Name, flag => flag.Value, StringComparer.Ordinal);

    /// <summary>The effective value of a flag; null if the flag is absent or empty.</summary>
    public string? Flag(string name) => Flags[name].LastOrDefault() is { Length: > 0 } value ? value : null;

    /// <summary>The path on the node of the file that a flag names; null without the flag, or if no hostPath volume has the file.</summary>
    public string? HostFile(string flag) => Flag(flag) is { } file ? HostPath(file) : null;

    /// <summary>The path on the node of a file in the container; null if no hostPath volume has it.</summary>
    internal string? HostPath(string file) =>
        IsOnHost && file.StartsWith('/') ? file
        : MountOf(file) is { } mount ? mount.HostPath + file[mount.MountPath.Length..]
        : null;

    /// <summary>The volume in which the container finds a file; null if no hostPath volume has it.</summary>
    public ExtraVolume? MountOf(string file) =>
        Mounts
            .Where(mount => $"{file}/".StartsWith($"{mount.MountPath}/", StringComparison.Ordinal))
            .MaxBy(mount => mount.MountPath.Length);

    private static List<JsonNode> Items(JsonNode? list) => [.. (list?.AsArray() ?? []).OfType<JsonNode>()];
}
