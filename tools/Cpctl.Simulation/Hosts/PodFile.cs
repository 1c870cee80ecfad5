using System.Text.Json.Nodes;
using Cpctl.Simulation.Kernel;

namespace Cpctl.Simulation.Hosts;

/// <summary>A static pod's manifest. cpctl's pods have one container, and only volumes from the host.</summary>
internal sealed class PodFile(JsonObject pod, string node)
{
    public JsonObject Pod => pod;

    public string Name { get; } = $"{pod.Name()}-{node}";

    public string Namespace { get; } = pod.Namespace() ?? "default";

    /// <summary>A hash of the manifest and the node, so a manifest that is put back is the same pod.</summary>
    public string Uid { get; } = Json.Hash(node + pod.ToJsonString());

    public JsonObject Main { get; } = pod["spec"]!["containers"]![0]!.AsObject();

    public string Image => Main["image"]!.ToString();

    public int GraceSeconds => Pod["spec"]!["terminationGracePeriodSeconds"].Number(30);

    public bool Restarts => Pod["spec"]!["restartPolicy"]?.ToString() != "Never";

    /// <summary>Creates the host paths that may be created, and returns the first one that is missing.</summary>
    public string? Mount(Machine machine)
    {
        foreach (var volume in Pod["spec"]!["volumes"].Items().Select(one => one["hostPath"]).OfType<JsonObject>())
        {
            var path = machine.Paths.At(volume["path"]!.ToString());
            if (volume["type"]?.ToString() is null or "" or "DirectoryOrCreate")
                Directory.CreateDirectory(path);
            else if (!Path.Exists(path))
                return volume["path"]!.ToString();
        }

        return null;
    }

    public Container ToContainer(Machine machine)
    {
        var mounts = (
            from mount in Main["volumeMounts"].Items()
            join volume in Pod["spec"]!["volumes"].Items() on mount["name"]!.ToString() equals volume["name"]!.ToString()
            let inside = mount["mountPath"]!.ToString().TrimEnd('/')
            orderby inside.Length descending
            select (Inside: inside, Outside: volume["hostPath"]?["path"]?.ToString())
        ).ToList();
        var variables = Main["env"].Items().ToDictionary(one => $"{one["name"]}", one => $"{one["value"]}", StringComparer.Ordinal);
        return new Container(Pod.Name(), Image, [.. Words("command"), .. Words("args")], variables, Resolve);

        IEnumerable<string> Words(string field) => (Main[field] as JsonArray ?? []).Select(word => $"{word}");

        // A path outside the mounts is in the image, which has none of the node's files.
        string Resolve(string path) =>
            mounts.Find(mount => $"{path}/".StartsWith($"{mount.Inside}/", StringComparison.Ordinal)) is { Outside: { } outside } found
                ? machine.Paths.At(outside + path[found.Inside.Length..])
                : machine.Paths.At($"run/containerd/rootfs/{Name}{path}");
    }
}
