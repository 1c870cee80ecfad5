using System.Text;
using System.Text.Json.Nodes;
using Cpctl.Api.Contract.Configuration;
using Cpctl.Api.Contract.Resources;

namespace Cpctl.Api.Tests.Contract.Configuration.Schema;

/// <summary>Generates an example ControlPlane with every default. Fields without a default are commented out.</summary>
internal static class ExampleConfiguration
{
    private static readonly string Version = $"v1.{SupportedReleases.NewestKubernetesMinor}.0";

    public static string Text(SchemaNode spec)
    {
        var text = new StringBuilder($"apiVersion: {CpctlApiGroup.Current}\nkind: ControlPlane\nmetadata:\n  name: cluster\nspec:\n");
        Append(text, spec, "  ");
        return text.ToString();
    }

    private static void Append(StringBuilder text, SchemaNode schema, string indent)
    {
        foreach (var (name, property) in schema.Properties)
        {
            if (property.Properties.Count > 0 && !property.HasDefault)
            {
                AppendComment(text, name, property, indent);
            }
            else if (property.Properties.Count > 0)
            {
                text.Append(indent).Append(name).Append(":\n");
                Append(text, property, indent + "  ");
            }
            else if (property.HasDefault)
            {
                text.Append(indent).Append(Yaml.Write(new JsonObject { [name] = property.Default?.DeepClone() }));
            }
            else
            {
                text.Append(indent)
                    .Append(
                        property.Pattern == VersionRules.KubernetesPattern ? $"version: {Version}\n" : $"# {name}: {Sample(property)}\n"
                    );
            }
        }
    }

    /// <summary>Appends a group of fields that is absent by default, as a comment.</summary>
    private static void AppendComment(StringBuilder text, string name, SchemaNode schema, string indent)
    {
        var fields = new StringBuilder();
        Append(fields, schema, "  ");
        text.Append(indent).Append("# ").Append(name).Append(":\n");
        foreach (var line in fields.ToString().TrimEnd('\n').Split('\n'))
            text.Append(indent).Append("# ").Append(line.Replace("# ", "", StringComparison.Ordinal)).Append('\n');
    }

    private static string Sample(SchemaNode schema) =>
        schema.Type switch
        {
            "object" => "{}",
            "array" => "[]",
            _ when schema.Pattern is { } pattern => RegexPatternDescriber.Of(pattern),
            var type => type,
        };
}
