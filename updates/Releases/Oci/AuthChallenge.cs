using System.Text.RegularExpressions;
using Cpctl.Api.Contract.Text;

namespace Cpctl.Updates.Releases.Oci;

/// <summary>One challenge of a WWW-Authenticate header (RFC 9110, 11.6.1). A response may have several, in one header or in many.</summary>
internal sealed partial class AuthChallenge(string scheme)
{
    private readonly Dictionary<string, string> _parameters = new(StringComparer.OrdinalIgnoreCase);

    public bool IsBearer => scheme.Equals("Bearer", StringComparison.OrdinalIgnoreCase);

    public bool IsBasic => scheme.Equals("Basic", StringComparison.OrdinalIgnoreCase);

    public string? this[string parameter] => _parameters.GetValueOrDefault(parameter);

    /// <summary>Parses the challenges from the raw headers, because .NET drops a header whose values lack the required quotes.</summary>
    public static IReadOnlyList<AuthChallenge> Of(HttpResponseMessage response)
    {
        var challenges = new List<AuthChallenge>();
        if (!response.Headers.NonValidated.TryGetValues("WWW-Authenticate", out var headers))
            return challenges;
        foreach (var part in headers.SelectMany(header => Part().Matches(header)).Select(match => match.Groups))
        {
            if (!part["value"].Success)
                challenges.Add(new(part["name"].Value));
            else if (challenges is [.., var last])
                last._parameters[part["name"].Value] = Escape().Replace(part["value"].Value, "${character}");
        }

        return challenges;
    }

    [GeneratedRegex(
        @"(?<name>[\w-]+)(\s*=\s*(""(?<value>(\\.|[^""\\])*)""|(?<value>[^\s,]*)))?",
        RegexOptions.CultureInvariant | RegexOptions.ExplicitCapture,
        RegexTimeout.Milliseconds
    )]
    private static partial Regex Part();

    [GeneratedRegex(@"\\(?<character>.)", RegexOptions.CultureInvariant | RegexOptions.ExplicitCapture, RegexTimeout.Milliseconds)]
    private static partial Regex Escape();
}
