using System.Text.Json;
using System.Text.Json.Nodes;
using Cpctl.Api.Contract.Resources;

namespace Cpctl.Api.Contract.Configuration;

/// <summary>Checks a component's configuration against the fields that its Kubernetes release has, and collects all mismatches.</summary>
internal sealed class ComponentConfigFieldValidator
{
    /// <summary>The maximum number of valid field names that an error message lists; with more, it lists none.</summary>
    private const int FewNames = 12;

    private readonly List<ComponentFieldFinding> _findings = [];
    private readonly string _document;
    private readonly int _minor;
    private readonly bool _isNewer;

    private ComponentConfigFieldValidator(string document, int minor)
    {
        _document = document;
        _minor = Math.Min(minor, SupportedReleases.NewestKubernetesMinor);
        _isNewer = minor > SupportedReleases.NewestKubernetesMinor;
    }

    /// <param name="configuration">The configuration to check. Absent fields and null values are skipped.</param>
    /// <param name="type">The document's kind, which is the name of its type in <see cref="ComponentFieldTable"/>.</param>
    /// <param name="path">The path of the configuration within the enclosing document.</param>
    /// <param name="minor">The Kubernetes minor version of the component that reads it.</param>
    public static IReadOnlyList<ComponentFieldFinding> Of(JsonObject configuration, string type, FieldPath path, int minor)
    {
        var check = new ComponentConfigFieldValidator(type, minor);
        check.CheckFields(configuration, ComponentFieldTable.All[type], path);
        return check._findings;
    }

    private void CheckFields(JsonObject value, List<ComponentField> fields, FieldPath path)
    {
        foreach (var (name, content) in value)
        {
            if (fields.Find(field => field.Name == name && field.IsIn(_minor)) is not { } known)
                _findings.Add(Absent(name, fields, path.Field(name)));
            else if (content is not null)
                CheckValue(content, known.Kind, value, path.Field(name));
        }
    }

    private void CheckValue(JsonNode value, ConfigFieldValueType kind, JsonObject siblings, FieldPath path)
    {
        if (kind.IsAny || (kind.TakesNumbers && value.GetValueKind() == JsonValueKind.Number) || IsLeftToTheComponent(value, kind))
            return;

        if (SchemaValidator.Validate(value, kind.Schema, path) is { Count: > 0 } problems)
        {
            _findings.AddRange(
                problems.Select(problem => new ComponentFieldFinding(
                    path,
                    FieldSupportInRelease.Wrong,
                    false,
                    problem.What,
                    problem.Why,
                    problem.Remedy
                ))
            );
        }
        else if (kind.Items is { } items)
        {
            foreach (var (item, place) in Items(value, path))
                CheckValue(item, items, siblings, place);
        }
        else if (TypeOf(kind, siblings) is { } type && ComponentFieldTable.All.TryGetValue(type, out var fields))
        {
            CheckFields(value.AsObject(), fields, path);
        }
    }

    /// <summary>
    /// Whether to skip the check of an enum value: an empty string means the default, and a Kubernetes release newer than this cpctl may
    /// have more values.
    /// </summary>
    private bool IsLeftToTheComponent(JsonNode value, ConfigFieldValueType kind) =>
        kind.Schema.Enum.Count > 0 && value.GetValueKind() == JsonValueKind.String && (_isNewer || value.GetValue<string>().Length == 0);

    /// <summary>
    /// Returns the name of an object's type. A third-party plugin's type is not in ComponentFieldTable, so it is not checked.
    /// </summary>
    private static string? TypeOf(ConfigFieldValueType kind, JsonObject siblings) =>
        kind.NamedBy is { } field ? siblings[field] + kind.Type : kind.Type;

    private static IEnumerable<(JsonNode Item, FieldPath Place)> Items(JsonNode value, FieldPath path) =>
        value switch
        {
            JsonArray list => list.Index().Where(item => item.Item is not null).Select(item => (item.Item!, path.Item(item.Index))),
            JsonObject map => map.Where(item => item.Value is not null).Select(item => (item.Value!, path.Field(item.Key))),
            _ => [],
        };

    private ComponentFieldFinding Absent(string name, List<ComponentField> fields, FieldPath path)
    {
        var others = fields.Where(field => field.Name == name).ToArray();
        if (others.FirstOrDefault(field => field.First > _minor) is { } later)
        {
            var since = $"has no effect before v1.{later.First}";
            return new(
                path,
                FieldSupportInRelease.Later,
                true,
                since,
                $"{_document} has this field from that release on",
                "cpctl leaves it out until then."
            );
        }

        if (others.LastOrDefault() is { } former)
        {
            return new(
                path,
                FieldSupportInRelease.Wrong,
                true,
                $"v1.{former.Last + 1} removed this field",
                $"{_document} of v1.{_minor} does not have it",
                "Remove it."
            );
        }

        var names = fields.Where(field => field.IsIn(_minor)).Select(field => field.Name).ToArray();
        var remedy =
            SpellingSuggestion.Closest(name, names) is { } close ? $"Did you mean {close}?"
            : names.Length <= FewNames ? $"Remove it; the fields here are {string.Join(", ", names)}."
            : $"Remove it, or look it up in the reference of {_document}.";
        return _isNewer
            ? new(path, FieldSupportInRelease.Unknown, true, "may be no field", $"this cpctl knows {_document} up to v1.{_minor}", remedy)
            : new(
                path,
                FieldSupportInRelease.Wrong,
                true,
                "is not a field",
                $"{_document} of v1.{_minor} has none of this name here",
                remedy
            );
    }
}

/// <summary>A configuration field that the component's release does not accept, or does not have yet.</summary>
/// <param name="AboutName">Whether the problem is the field's name rather than its value.</param>
/// <param name="Remedy">What to write instead.</param>
internal sealed record ComponentFieldFinding(
    FieldPath Path,
    FieldSupportInRelease State,
    bool AboutName,
    string What,
    string Why,
    string Remedy
);

/// <summary>How a configuration field relates to the component's release.</summary>
internal enum FieldSupportInRelease
{
    /// <summary>The component would ignore the field or fail to start.</summary>
    Wrong,

    /// <summary>Only a later Kubernetes release has the field.</summary>
    Later,

    /// <summary>The Kubernetes release is newer than this cpctl, and may have the field.</summary>
    Unknown,
}
