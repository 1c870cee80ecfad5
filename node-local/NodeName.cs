using System.Text.RegularExpressions;

namespace Cpctl.NodeLocal;

/// <summary>Rules for node names, which ensure that a name is never mistaken for an address.</summary>
public static partial class NodeName
{
    /// <summary>
    /// A lower-case DNS name of at most 63 characters (RFC 1123) whose last label is not a decimal or hexadecimal number: inet_aton and the
    /// URL standard read <c>10</c>, <c>0x1f</c> and <c>1.2.3.4</c> as IPv4 addresses.
    /// </summary>
    public static bool IsValid(string name) => IsDnsName(name) && !EndsInNumber().IsMatch(name);

    /// <summary>Like <see cref="IsValid"/>, but accepts numbers, because existing nodes may have such names.</summary>
    public static bool IsDnsName(string name) => name.Length <= 63 && DnsName().IsMatch(name);

    /// <summary>A machine's default node name: its host name in lower case, cut at the first dot if the full name is not valid.</summary>
    public static string Of(string hostName)
    {
        var name = hostName.ToLowerInvariant();
        return IsValid(name) ? name : name.Split('.')[0];
    }

    [GeneratedRegex(
        @"\A[a-z0-9]([-a-z0-9]*[a-z0-9])?(\.[a-z0-9]([-a-z0-9]*[a-z0-9])?)*\z",
        RegexOptions.ExplicitCapture | RegexOptions.NonBacktracking
    )]
    private static partial Regex DnsName();

    [GeneratedRegex(@"(\A|\.)([0-9]+|0x[0-9a-f]*)\z", RegexOptions.ExplicitCapture | RegexOptions.NonBacktracking)]
    private static partial Regex EndsInNumber();
}
