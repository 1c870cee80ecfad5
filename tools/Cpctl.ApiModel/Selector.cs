using System.Text.Json.Nodes;
using System.Text.RegularExpressions;

namespace Cpctl.ApiModel;

/// <summary>The label and field selectors of a list or a watch.</summary>
public sealed partial class Selector(string? labels, string? fields)
{
    private readonly List<Term> _terms = [.. Parse(labels, isField: false), .. Parse(fields, isField: true)];

    /// <summary>The only name that can match, if there is one.</summary>
    public string? Name => _terms.Find(term => term is { Path: ["metadata", "name"], IsNegated: false })?.Values?[0];

    public bool Matches(JsonObject item) => _terms.TrueForAll(term => term.Matches(item));

    private static IEnumerable<Term> Parse(string? selector, bool isField) =>
        string.IsNullOrEmpty(selector)
            ? []
            : Requirement()
                .Matches(selector)
                .Select(match => new Term(
                    isField ? match.Groups["key"].Value.Split('.') : ["metadata", "labels", match.Groups["key"].Value],
                    match.Groups["not"].Success,
                    match.Groups["values"].Success ? match.Groups["values"].Value.Split(',', StringSplitOptions.TrimEntries) : null,
                    isField ? "" : null
                ));

    [GeneratedRegex(
        @"(?<not>!)?(?<key>[\w./-]+)(\s*(?<not>!)?==?(?<values>[^,]*)|\s+(?<not>not)?in\s*\((?<values>[^)]*)\))?",
        RegexOptions.ExplicitCapture,
        matchTimeoutMilliseconds: 60_000
    )]
    private static partial Regex Requirement();

    /// <param name="Values">Null if the term only asks whether a label exists.</param>
    /// <param name="Absent">The value of what is missing: fields are empty, and labels have none.</param>
    private sealed record Term(string[] Path, bool IsNegated, string[]? Values, string? Absent)
    {
        public bool Matches(JsonObject item)
        {
            var value = Path.Aggregate((JsonNode?)item, (node, name) => node?[name])?.ToString() ?? Absent;
            return (value is not null && (Values is null || Array.IndexOf(Values, value) >= 0)) != IsNegated;
        }
    }
}
