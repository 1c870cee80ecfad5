using System.Text.Json;
using System.Text.Json.Nodes;
using Cpctl.Api.Contract.Resources;

namespace Cpctl.Api.Contract.Configuration;

/// <summary>A JSON merge patch (RFC 7386) of a ControlPlane's spec, read from a file like those for <c>kubectl patch</c>.</summary>
public sealed class SpecPatch
{
    private readonly ParsedYamlDocument _document;
    private readonly string _file;

    private SpecPatch(ParsedYamlDocument document, string file) => (_document, _file) = (document, file);

    /// <summary>The fields under spec in the patch file.</summary>
    public JsonObject Fields => _document.Root!["spec"]!.AsObject();

    /// <param name="text">YAML or JSON.</param>
    /// <param name="file">The file name to show in problems.</param>
    /// <exception cref="CpctlException">The text is not a patch of a spec (exit code 2, bad input).</exception>
    public static SpecPatch Read(string text, string file)
    {
        try
        {
            if (YamlReader.ReadAll(text) is not [{ Root: JsonObject root } document] || root["spec"] is not JsonObject)
                throw NoPatch("it must be one document, with the fields to change under spec");
            return root.Select(field => field.Key).FirstOrDefault(name => name is not ("spec" or "apiVersion" or "kind")) is { } other
                ? throw NoPatch($"it has {other} beside spec, and only the spec can be changed")
                : new SpecPatch(document, file);
        }
        catch (YamlFormatException e)
        {
            throw NoPatch($"line {e.Position.Line}: {e.Message}");
        }

        CpctlException NoPatch(string why) =>
            new(
                ExitCode.BadInput,
                $"{file} is not a patch of the spec",
                why,
                "Write the fields as in this example, where null removes one: spec: {kubelet: {cgroupDriver: null}}. Nothing was changed."
            );
    }

    /// <summary>
    /// Applies a merge patch without changing its arguments: objects are merged, null removes a field, and other values overwrite it.
    /// </summary>
    public static JsonObject Merge(JsonObject? target, JsonObject patch)
    {
        var merged = target?.DeepClone().AsObject() ?? [];
        foreach (var (name, value) in patch)
        {
            if (value is null)
                merged.Remove(name);
            else
                merged[name] = value is JsonObject inner ? Merge(merged[name] as JsonObject, inner) : value.DeepClone();
        }

        return merged;
    }

    /// <summary>Whether the patch sets or removes the field with the given path, such as images.cpctl.</summary>
    public bool Names(string field) => ConfigFieldLookup.TryFind(Fields, field, out _);

    /// <summary>
    /// Applies the patch to a spec and validates the result like a configuration file. Problems carry their position in the patch file.
    /// </summary>
    public ClusterConfigResult ApplyTo(ControlPlaneSpec spec)
    {
        var patched = ClusterConfigReader.Document(
            Merge(JsonSerializer.SerializeToNode(spec, ApiJson.Default.ControlPlaneSpec)!.AsObject(), Fields)
        );
        var result = ClusterConfigReader.Read(patched.ToJsonString(), _file);
        return new ClusterConfigResult(result.Value, [.. result.Problems.Select(Locate)]) { Locate = Locate };
    }

    private ConfigProblem Locate(ConfigProblem problem) => problem with { File = _file, Position = _document.KeyOf(problem.Path) };
}
