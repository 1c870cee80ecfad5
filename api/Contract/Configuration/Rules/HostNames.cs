using System.Text.RegularExpressions;
using Cpctl.Api.Contract.Text;

namespace Cpctl.Api.Contract.Configuration;

/// <summary>Validates host names for use in certificates and DNS.</summary>
public static partial class HostNames
{
    /// <summary>Whether a name is the domain itself or lies below it.</summary>
    public static bool IsWithin(string name, string domain) => $".{name}".EndsWith($".{domain}", StringComparison.Ordinal);

    /// <summary>Explains why a text is neither a DNS name nor an IP address; returns null if it is valid.</summary>
    public static string? Problem(string text)
    {
        if (IpRange.TryParseAddress(text, out _))
            return null;

        if (text.Contains(':', StringComparison.Ordinal))
            return "it is not an IPv6 address";

        var labels = text.Split('.');
        if (labels[^1].Length > 0 && labels[^1].All(char.IsAsciiDigit))
        {
            // Resolvers read a name that ends in a number as an IPv4 address, so report the name as an invalid IPv4 address.
            return "it is not an IPv4 address";
        }

        return text.Length > 253 ? "DNS names have at most 253 characters"
            : labels.All(label => Label().IsMatch(label)) ? null
            : "each part of a DNS name has 1 to 63 letters, digits and inner dashes";
    }

    [GeneratedRegex(
        @"^[a-zA-Z0-9]([-a-zA-Z0-9]{0,61}[a-zA-Z0-9])?\z",
        RegexOptions.CultureInvariant | RegexOptions.ExplicitCapture,
        RegexTimeout.Milliseconds
    )]
    private static partial Regex Label();
}
