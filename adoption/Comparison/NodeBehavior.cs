using System.Text.Json.Nodes;
using Cpctl.Api.Contract.Configuration;
using Cpctl.Bootstrap.Kubeadm;
using Cpctl.NodeLocal;

namespace Cpctl.Adoption.Comparison;

/// <summary>The flags, kubelet settings, certificate names and listening addresses of a node's components.</summary>
/// <param name="Values">The values by <see cref="Key"/>.</param>
/// <param name="Declared">The settings that the kubelet's files and flags set explicitly, by <see cref="Key"/>.</param>
/// <param name="HasConfigz">Whether the kubelet's settings come from its /configz, and so include its defaults.</param>
internal sealed record NodeBehavior(Dictionary<string, string> Values, Dictionary<string, string> Declared, bool HasConfigz)
{
    public const string Present = "present";

    /// <summary>
    /// The items that are not compared: the flags of cpctl's etcd launcher, flags that etcd ignores once it has data, the paths of the
    /// kubelet's files, settings that apply only when a Node registers, and logging.verbosity, which duplicates the kubelet's --v.
    /// </summary>
    private static readonly string[] Ignored =
    [
        .. Keys(ComponentNames.Etcd, NodeDifference.Flag, "library-path identity wait-ports name initial-advertise-peer-urls"),
        .. Keys(ComponentNames.Etcd, NodeDifference.Flag, "initial-cluster initial-cluster-state initial-cluster-token"),
        .. Keys(ComponentNames.Kubelet, NodeDifference.Flag, "config config-dir kubeconfig bootstrap-kubeconfig"),
        .. Keys(ComponentNames.Kubelet, NodeDifference.Flag, "node-labels register-with-taints"),
        .. Keys(ComponentNames.Kubelet, NodeDifference.Setting, "apiVersion kind registerWithTaints logging.verbosity"),
    ];

    public static string Key(string component, string kind, string name) => $"{component} {kind} {name}";

    /// <summary>Reads a kubelet's settings and flags. A flag with a config file equivalent counts only as a setting.</summary>
    /// <param name="configz">The kubelet's effective configuration; null to use what its files and flags set.</param>
    public static NodeBehavior Of(RunningKubelet kubelet, JsonObject? configz)
    {
        var node = new NodeBehavior(Settings(configz ?? kubelet.Configuration), Settings(kubelet.Configuration), configz is not null);
        node.AddFlags(ComponentNames.Kubelet, kubelet.Flags.Where(flag => !KubeletFlagFields.Has(flag.Key)));
        return node;
    }

    public void AddFlags(string component, IEnumerable<IGrouping<string, string>> flags)
    {
        foreach (var flag in flags.Where(flag => !Ignored.Contains(Key(component, NodeDifference.Flag, flag.Key), StringComparer.Ordinal)))
            Values[Key(component, NodeDifference.Flag, flag.Key)] = string.Join(' ', flag);
    }

    public void AddNames(string component, string kind, IEnumerable<string> names)
    {
        foreach (var name in names)
            Values[Key(component, kind, IpAddressRules.Normal(name) ?? name.ToLowerInvariant())] = Present;
    }

    /// <summary>Adds a listener. Go opens the same socket for 0.0.0.0 and for ::, so both are written as *.</summary>
    public void AddListener(string component, string host, string port)
    {
        var address = (IpAddressRules.Normal(host) ?? host) switch
        {
            "0.0.0.0" or "::" => "*",
            "localhost" => "127.0.0.1",
            var other => other.Contains(':', StringComparison.Ordinal) ? $"[{other}]" : other,
        };
        if (port != "0")
            AddNames(component, NodeDifference.Listener, [$"{address}:{port}"]);
    }

    private static IEnumerable<string> Keys(string component, string kind, string names) =>
        names.Split(' ').Select(name => Key(component, kind, name));

    private static Dictionary<string, string> Settings(JsonObject? configuration) =>
        (
            from field in Flattened("", configuration)
            let key = Key(ComponentNames.Kubelet, NodeDifference.Setting, field.Name)
            where !Ignored.Contains(key, StringComparer.Ordinal)
            select KeyValuePair.Create(key, field.Value)
        ).ToDictionary(StringComparer.Ordinal);

    /// <summary>
    /// Lists the fields that are set; kubeadm writes zeros for those that are not. evictionHard is one value, because the kubelet's
    /// defaults apply to it as a whole.
    /// </summary>
    private static IEnumerable<(string Name, string Value)> Flattened(string name, JsonNode? node)
    {
        if (node is JsonObject fields && name != "evictionHard")
            return fields.SelectMany(field => Flattened(name.Length == 0 ? field.Key : $"{name}.{field.Key}", field.Value));

        var text = Text(node);
        return text is "" or "0s" || (text == "0" && name.StartsWith("logging.", StringComparison.Ordinal)) ? [] : [(name, text)];
    }

    private static string Text(JsonNode? node) =>
        node switch
        {
            JsonArray items => string.Join(',', items.Select(Text)),
            JsonObject fields => string.Join(',', fields.Select(field => $"{field.Key}={Text(field.Value)}").Order(StringComparer.Ordinal)),
            _ => node?.ToString() ?? "",
        };
}
