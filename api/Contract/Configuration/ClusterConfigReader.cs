using System.Text;
using System.Text.Json;
using System.Text.Json.Nodes;
using Cpctl.Api.Contract.Resources;
using Cpctl.Api.Contract.Text;

namespace Cpctl.Api.Contract.Configuration;

/// <summary>
/// Reads the file given to bootstrap: a ControlPlane object, checked by the CRD's schema and by the rules a schema can't express.
/// </summary>
public static class ClusterConfigReader
{
    /// <param name="text">YAML or JSON.</param>
    /// <param name="fileName">The file name to show in problems.</param>
    public static ClusterConfigResult Read(string text, string fileName)
    {
        ParsedYamlDocument document;
        try
        {
            var documents = YamlReader.ReadAll(text);

            // If the file is for `cpctl apply`, ignore its other objects, such as hosts, and keep only its ControlPlane.
            if (documents.Any(other => KindOf(other) == KubectlManifestFile.HostsKind))
                documents = [.. documents.Where(other => KindOf(other) == ResourceTypes.ControlPlanes.Kind)];
            if (documents is not [{ Root: JsonObject } only])
            {
                return Failed(
                    fileName,
                    new TextPosition(1, 1),
                    "is not a single ControlPlane object",
                    documents.Count > 1 ? "it contains several documents" : "it is empty or not a mapping of fields"
                );
            }

            document = only;
        }
        catch (YamlFormatException ex)
        {
            return Failed(fileName, ex.Position, "is not YAML", ex.Message);
        }

        return Read(document, fileName);
    }

    public static JsonObject Document(JsonObject spec) =>
        new()
        {
            ["apiVersion"] = CpctlApiGroup.Current,
            ["kind"] = ResourceTypes.ControlPlanes.Kind,
            ["metadata"] = new JsonObject { ["name"] = ControlPlane.OnlyName },
            ["spec"] = spec.DeepClone(),
        };

    /// <param name="document">A document whose root is a mapping.</param>
    internal static ClusterConfigResult Read(ParsedYamlDocument document, string fileName) => new DocumentCheck(document, fileName).Run();

    private static string? KindOf(ParsedYamlDocument document) => (document.Root as JsonObject)?["kind"]?.ToString();

    private static ClusterConfigResult Failed(string fileName, TextPosition position, string what, string why) =>
        new(
            null,
            [new ConfigProblem("", what, why, "docs/configuration.md shows a complete example.") { File = fileName, Position = position }]
        );

    private sealed class DocumentCheck(ParsedYamlDocument document, string fileName)
    {
        /// <summary>The number of preceding characters that a message quotes to locate an unexpected character.</summary>
        private const int QuotedLength = 30;

        private readonly List<ConfigProblem> _problems = [];
        private readonly List<ConfigProblem> _notes = [];
        private readonly JsonObject _root = document.Root!.DeepClone().AsObject();

        public ClusterConfigResult Run()
        {
            // Ignore status, which only the server writes; the file may come from "kubectl get -o yaml".
            _root.Remove("status");
            CheckIdentity();
            CheckPodNetworkHasValue();
            CheckSchema();
            ControlPlaneDefaults.Apply(_root);
            var value = _root.Deserialize(ApiJson.Default.ControlPlane)!;
            CheckRules(value.Spec);
            return _problems.Count == 0
                ? new ClusterConfigResult(value, [])
                {
                    Notes = _notes,
                    Locate = problem => problem with { File = fileName, Position = PositionOf(problem.Path, problem.IsAboutName) },
                }
                : new ClusterConfigResult(
                    null,
                    [.. _problems.OrderBy(problem => problem.Position?.Line).ThenBy(problem => problem.Position?.Column)]
                );
        }

        private void CheckIdentity()
        {
            CheckVersion();
            CheckEquals("kind", ResourceTypes.ControlPlanes.Kind);
            var metadata = _root["metadata"] as JsonObject ?? [];
            if (_root["metadata"] is not (null or JsonObject))
            {
                Add(
                    "metadata",
                    false,
                    $"is {SchemaDescriber.Found(_root["metadata"])}",
                    "it must be a mapping of fields",
                    "Write metadata: {name: cluster}."
                );
            }
            else if (metadata["name"] is { } name && name.ToString() != ControlPlane.OnlyName)
            {
                Add(
                    "metadata.name",
                    false,
                    $"is {SchemaDescriber.Found(name)}",
                    "there is one ControlPlane, and it is named cluster",
                    "Write name: cluster."
                );
            }

            _root["metadata"] = new JsonObject { ["name"] = ControlPlane.OnlyName };
        }

        private void CheckVersion()
        {
            if (_root["apiVersion"]?.ToString() == CpctlApiGroup.Earlier)
            {
                _notes.Add(
                    new ConfigProblem(
                        "apiVersion",
                        $"is {CpctlApiGroup.Earlier}",
                        $"{CpctlApiGroup.Current} has the same fields and is supported for longer",
                        "Run `cpctl config migrate` on the file once the cluster runs this release; "
                            + "earlier ones do not know the new version."
                    )
                    {
                        File = fileName,
                        Position = PositionOf("apiVersion", aboutName: false),
                    }
                );
            }
            else
            {
                CheckEquals("apiVersion", CpctlApiGroup.Current);
            }

            // Set the API version that cpctl uses for its requests, because the object is created through that version.
            _root["apiVersion"] = CpctlApiGroup.Requested;
        }

        private void CheckEquals(string field, string expected)
        {
            if (_root[field]?.ToString() != expected)
            {
                Add(
                    field,
                    _root[field] is null,
                    _root[field] is null ? "is missing" : $"is {SchemaDescriber.Found(_root[field])}",
                    $"it must be {expected}",
                    $"Write {field}: {expected}."
                );
            }

            _root[field] = expected;
        }

        // Deleting the last line below the field leaves it without a value, which would stop every pod.
        private void CheckPodNetworkHasValue()
        {
            const string path = "spec.podNetwork";
            if (document.TextOf(path) is "" && _root["spec"] is JsonObject spec && spec["podNetwork"] is null)
                Add(path, true, "has no value", "that means no pod network", "Write podNetwork: {} to have one, or delete the line.");
        }

        private void CheckSchema()
        {
            foreach (
                var problem in SchemaValidator.Validate(
                    _root,
                    new SchemaNode(CrdCatalog.ControlPlaneSchema),
                    FieldPath.Root,
                    document.TextOf
                )
            )
            {
                Add(problem.Path.ToString(), problem.AboutName, problem.What, problem.Why, problem.Remedy);

                // Remove the invalid field, so that the remaining checks treat it as absent.
                problem.Path.RemoveFrom(_root);
            }

            Prune(_root);
        }

        // Removes empty fields, so that they count as absent and get their defaults.
        private static void Prune(JsonObject obj)
        {
            foreach (var name in obj.Where(field => field.Value is null).Select(field => field.Key).ToArray())
                obj.Remove(name);

            foreach (var child in obj.Select(field => field.Value).OfType<JsonObject>())
                Prune(child);
        }

        private void CheckRules(ControlPlaneSpec spec)
        {
            var known = _problems.Select(problem => problem.Path).ToHashSet(StringComparer.Ordinal);
            foreach (var problem in ControlPlaneRules.Check(spec).Where(problem => !known.Contains(problem.Path)))
                Add(problem.Path, problem.IsAboutName, problem.What, problem.Why, problem.Remedy);
        }

        private void Add(string path, bool aboutName, string what, string why, string remedy) =>
            _problems.Add(
                new ConfigProblem(path, what, why + DescribeNonAscii(aboutName ? path : document.TextOf(path)), remedy)
                {
                    File = fileName,
                    Position = PositionOf(path, aboutName),
                }
            );

        private TextPosition PositionOf(string path, bool aboutName) => aboutName ? document.KeyOf(path) : document.ValueOf(path);

        // Describes the first character that is not printable ASCII. Text pasted from a web page or a chat may contain non-breaking spaces,
        // zero-width marks or look-alike letters.
        private static string DescribeNonAscii(string? text)
        {
            if (text is null || text.AsSpan().IndexOfAnyExceptInRange(' ', '~') is not (>= 0 and var index))
                return "";
            var point = Rune.TryGetRuneAt(text, index, out var rune) ? rune.Value : text[index];
            return $", and there is U+{point:X4} "
                + $"{(index == 0 ? "at its beginning" : $"after \"{text[Math.Max(0, index - QuotedLength)..index]}\"")}, which is "
                + (EscapedText.TryFindHidden(text, out _, out var hidden) && hidden == index ? "invisible" : "not an ASCII letter");
        }
    }
}

/// <summary>The result of reading a cluster configuration: the ControlPlane with defaults filled in, or all of its problems.</summary>
/// <param name="Value">Null when there are problems.</param>
/// <param name="Problems">All problems, in file order.</param>
public sealed record ClusterConfigResult(ControlPlane? Value, IReadOnlyList<ConfigProblem> Problems)
{
    /// <summary>Warnings that do not make the configuration invalid.</summary>
    public IReadOnlyList<ConfigProblem> Notes { get; init; } = [];

    /// <summary>Adds the file name and position to a problem that was found after reading.</summary>
    public Func<ConfigProblem, ConfigProblem> Locate { get; init; } = problem => problem;

    /// <exception cref="CpctlException">BadInput, listing every problem on its own line.</exception>
    public ControlPlane OrThrow() =>
        Value
        ?? throw new CpctlException(
            ExitCode.BadInput,
            Problems.Count == 1 ? "The configuration has a problem" : $"The configuration has {Problems.Count} problems",
            Environment.NewLine + string.Join(Environment.NewLine, Problems),
            "Correct the file and run the command again. Nothing was changed."
        );
}
