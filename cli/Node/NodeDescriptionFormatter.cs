using System.Text.Json.Nodes;
using Cpctl.Api.Contract.Text;
using Cpctl.Cli.Terminal;
using Cpctl.Machines.Pools;

namespace Cpctl.Cli.Node;

/// <summary>Formats a node's settings, and the source of each, as text or JSON.</summary>
internal static class NodeDescriptionFormatter
{
    public static void Write(TerminalWriter output, NodeDescription description)
    {
        var node = description.Node;
        var pool = node.Spec.Pool is { } named ? $"NodePool {named}" : "no NodePool";
        output.WriteLine($"{node.Metadata.Name}: {node.Spec.Role}, {pool}, {node.Status?.Phase ?? "not reported yet"}");
        if (node.Status?.Kubelet is { } kubelet)
        {
            output.WriteLine(
                $"its kubelet is {kubelet.Version ?? "of an unknown version"}, from {kubelet.Image ?? "the machine's own packages"}"
            );
        }

        foreach (var note in description.Notes)
            output.WriteLine(EscapedText.OfLine(note));
        if (description.Kubelet.Count == 0)
            output.WriteLine("its kubelet has only the settings that cpctl gives every kubelet");
        else
            Table("KUBELET SETTING", description.Kubelet).Write(output);
        if (description.Machine.Count > 0)
            Table("MACHINE SETTING", description.Machine).WriteSection(output);
        if (description.Registries.Count > 0)
            Table(description.Registries).WriteSection(output);
        if (node.Status?.RegistryProblem is { } problem)
            output.WriteLine($"warning: {problem}");
    }

    public static JsonObject ToJson(NodeDescription description)
    {
        var node = description.Node;
        return new JsonObject
        {
            ["name"] = node.Metadata.Name,
            ["role"] = node.Spec.Role,
            ["pool"] = node.Spec.Pool,
            ["phase"] = node.Status?.Phase,
            ["kubeletVersion"] = node.Status?.Kubelet?.Version,
            ["kubeletImage"] = node.Status?.Kubelet?.Image,
            ["kubelet"] = new JsonArray([.. description.Kubelet.Select(ToJson)]),
            ["registries"] = new JsonArray([.. description.Registries.Select(ToJson)]),
            ["registryProblem"] = node.Status?.RegistryProblem,
            ["machine"] = new JsonArray([.. description.Machine.Select(ToJson)]),
            ["machineNotes"] = new JsonArray([.. description.Notes.Select(note => (JsonNode)note)]),
        };
    }

    private static TextTable Table(string heading, IReadOnlyList<SettingOrigin> settings)
    {
        var table = new TextTable(heading, "VALUE", "FROM");
        foreach (var setting in settings)
            table.Add(setting.Name, setting.Value, setting.From);
        return table;
    }

    private static TextTable Table(IReadOnlyList<RegistrySettingOrigin> registries)
    {
        var table = new TextTable("REGISTRY", "MIRRORS", "CA", "FROM");
        foreach (var (registry, origin) in registries)
            table.Add(registry.Host, string.Join(", ", registry.Mirrors.DefaultIfEmpty("none")), registry.Ca is null ? "" : "yes", origin);
        return table;
    }

    private static JsonNode ToJson(SettingOrigin setting) =>
        new JsonObject
        {
            ["name"] = setting.Name,
            ["value"] = setting.Value,
            ["from"] = setting.From,
        };

    private static JsonNode ToJson(RegistrySettingOrigin origin) =>
        new JsonObject
        {
            ["host"] = origin.Registry.Host,
            ["mirrors"] = new JsonArray([.. origin.Registry.Mirrors.Select(mirror => (JsonNode)mirror)]),
            ["ca"] = origin.Registry.Ca,
            ["from"] = origin.From,
        };
}
