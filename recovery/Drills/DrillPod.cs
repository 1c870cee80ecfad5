using System.Text.Json.Nodes;
using Cpctl.Api.Contract.Configuration;
using Cpctl.StaticPods.Rendering.Components;

namespace Cpctl.Recovery.Drills;

/// <summary>A static pod of a test restore, derived from a component's rendered manifest, with another name and command line.</summary>
/// <param name="Name">The pod name, unique to each drill so that the kubelet does not mistake it for a terminated pod.</param>
/// <param name="Container">The container name, by which the leftovers of a killed drill are found.</param>
/// <param name="Directories">Host directories and their mount paths in the container.</param>
/// <param name="User">The read-only user, whose access time extends the pod's deadline; null if the backup is only tested.</param>
internal sealed record DrillPod(string Name, string Container, (string OnNode, string Seen)[] Directories, ReadOnlyApiUser? User)
{
    public const string Label = "cpctl.dev/drill";

    /// <summary>
    /// The time after which the kubelet stops the pod, in case the test restore's process dies. A test restore takes minutes.
    /// </summary>
    private const int DeadlineSeconds = 1800;

    /// <param name="program">The word in the command after which the component's flags begin.</param>
    /// <param name="kept">The names of the flags to copy from the manifest.</param>
    /// <param name="own">The flags that the drill sets.</param>
    /// <exception cref="InvalidDataException">The manifest does not run the program.</exception>
    public string Manifest(string manifest, string program, IReadOnlyCollection<string> kept, IEnumerable<string> own)
    {
        var container = Yaml.Read(manifest)?["spec"]?["containers"]?[0];
        var command = Strings(container?["command"]);
        var start = command.LastIndexOf(program);
        if (start < 0)
            throw new InvalidDataException($"the manifest of {program} does not run it");
        var text = new TemporaryPod
        {
            Name = Name,
            Container = Container,
            Labels = new Dictionary<string, string>(StringComparer.Ordinal) { [Label] = Container },
            Image = (string)container!["image"]!,
            Command = [program, .. own, .. command.Skip(start + 1).Where(flag => kept.Contains(NameOf(flag), StringComparer.Ordinal))],
            Capabilities = Strings(container["securityContext"]?["capabilities"]?["add"]),
            Directories = Directories,
            DeadlineSeconds = DeadlineSeconds + (int)(User?.ServesFor.TotalSeconds ?? 0),
        }.Manifest();
        if (User?.Live.Hosts is not { Count: > 0 } hosts)
            return text;
        var pod = Yaml.Read(text)!;
        pod["spec"]!["hostAliases"] = new JsonArray([
            .. hosts.Select(host => new JsonObject { ["ip"] = host.Value, ["hostnames"] = new JsonArray((JsonNode)host.Key) }),
        ]);
        return Yaml.Write(pod);
    }

    private static List<string> Strings(JsonNode? array) => [.. (array?.AsArray() ?? []).Select(value => (string)value!)];

    private static string NameOf(string flag) => flag.Split('=', 2)[0].TrimStart('-');
}
