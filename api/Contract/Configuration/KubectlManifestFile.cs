using System.Text.Json;
using System.Text.Json.Nodes;
using Cpctl.Api.Contract.Resources;

namespace Cpctl.Api.Contract.Configuration;

/// <summary>
/// The ControlPlane, NodePools and ConfigMaps of a file written for kubectl. Their fields are as written, without defaults.
/// </summary>
public sealed class KubectlManifestFile
{
    internal const string HostsKind = "Hosts";

    private readonly Dictionary<string, JsonObject> _pools = new(StringComparer.Ordinal);
    private readonly List<JsonObject> _configMaps = [];
    private readonly List<ConfigProblem> _problems = [];
    private readonly HashSet<string> _seen = new(StringComparer.Ordinal);
    private readonly string _file;

    private KubectlManifestFile(string file) => _file = file;

    /// <summary>The ControlPlane's spec; null if the file has no ControlPlane.</summary>
    public JsonObject? Cluster { get; private set; }

    /// <summary>The spec of the file's Hosts object, which only <c>cpctl apply</c> reads; null if the file has none.</summary>
    public JsonObject? Hosts { get; private set; }

    /// <summary>The spec of each NodePool in the file, by the pool's name.</summary>
    public IReadOnlyDictionary<string, JsonObject> Pools => _pools;

    /// <summary>The file's ConfigMaps as complete objects; each has a name.</summary>
    public IReadOnlyList<JsonObject> ConfigMaps => _configMaps;

    /// <summary>All validation errors, in file order. Callers must not use the file's objects if there are any.</summary>
    public IReadOnlyList<ConfigProblem> Problems => _problems;

    /// <param name="text">YAML or JSON.</param>
    /// <param name="fileName">The file name to show in problems.</param>
    public static KubectlManifestFile Read(string text, string fileName)
    {
        var file = new KubectlManifestFile(fileName);
        var documents = Documents(text);
        if (documents.Count == 0 || documents.Any(document => document.Root is not JsonObject))
        {
            file._problems.AddRange(ClusterConfigReader.Read(text, fileName).Problems);
            return file;
        }

        foreach (var document in documents)
            file.Add(document, document.Root!.DeepClone().AsObject());
        return file;
    }

    /// <returns>The YAML documents of the text; empty if the text is not YAML.</returns>
    private static IReadOnlyList<ParsedYamlDocument> Documents(string text)
    {
        try
        {
            return YamlReader.ReadAll(text);
        }
        catch (YamlFormatException)
        {
            return [];
        }
    }

    private void Add(ParsedYamlDocument document, JsonObject root)
    {
        var kind = root["kind"]?.ToString();
        var isNamed = kind is "NodePool" or "ConfigMap";
        var name = isNamed ? (root["metadata"] as JsonObject)?["name"]?.ToString() : ControlPlane.OnlyName;
        if (string.IsNullOrEmpty(name))
        {
            Problem(document, "metadata.name", "is missing", $"every {kind} has a name", "Add it.");
        }
        else if (!_seen.Add($"{kind} {name}"))
        {
            Problem(document, "metadata.name", $"{kind} {name} is given twice", "the second would overwrite the first", "Keep one.");
        }
        else if (kind == "NodePool")
        {
            _pools[name] = Checked(document, root, CrdCatalog.NodePoolSchema);
        }
        else if (kind == HostsKind)
        {
            // Expand each plain path in spec.manifests to { file: path }, because the schema accepts only objects there.
            var manifests = (root["spec"] as JsonObject)?["manifests"] as JsonArray ?? [];
            foreach (var (index, item) in manifests.Index().Where(one => one.Item is JsonValue).ToList())
                manifests[index] = new JsonObject { ["file"] = item!.DeepClone() };
            Hosts = Checked(document, root, CrdCatalog.HostsSchema);
        }
        else if (kind == "ConfigMap")
        {
            AddConfigMap(document, root);
        }
        else
        {
            _problems.AddRange(ClusterConfigReader.Read(document, _file).Problems);
            Cluster = root["spec"] as JsonObject ?? [];
        }
    }

    /// <returns>The object's spec, after the object has been validated against the schema.</returns>
    private JsonObject Checked(ParsedYamlDocument document, JsonObject root, JsonObject schema)
    {
        if (root["apiVersion"]?.ToString() is not (CpctlApiGroup.Current or CpctlApiGroup.Earlier))
        {
            Problem(
                document,
                "apiVersion",
                "is not cpctl's",
                $"it must be {CpctlApiGroup.Current}",
                $"Write apiVersion: {CpctlApiGroup.Current}."
            );
        }
        root.Remove("status");
        root.Remove("metadata");
        foreach (var problem in SchemaValidator.Validate(root, new SchemaNode(schema), FieldPath.Root, document.TextOf))
            Problem(document, problem.Path.ToString(), problem.What, problem.Why, problem.Remedy);
        return root["spec"] as JsonObject ?? [];
    }

    private void AddConfigMap(ParsedYamlDocument document, JsonObject root)
    {
        try
        {
            _ = root.Deserialize(ApiJson.Default.ConfigMap);
            _configMaps.Add(root);
        }
        catch (JsonException e)
        {
            Problem(
                document,
                e.Path?.TrimStart('$', '.') ?? "",
                "has the wrong type",
                "a ConfigMap holds text",
                "Put the value in quotes."
            );
        }
    }

    private void Problem(ParsedYamlDocument document, string path, string what, string why, string remedy) =>
        _problems.Add(new ConfigProblem(path, what, why, remedy) { File = _file, Position = document.KeyOf(path) });
}
