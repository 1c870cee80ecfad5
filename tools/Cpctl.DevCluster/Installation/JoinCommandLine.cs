using System.Text.RegularExpressions;

namespace Cpctl.DevCluster.Installation;

/// <summary>The join parameters that `cpctl token create` prints.</summary>
public sealed partial record JoinCommandLine(string Token, string AuthorityHash)
{
    public static JoinCommandLine Parse(string output)
    {
        var token = TokenOption().Match(output);
        var hash = HashOption().Match(output);
        return token.Success && hash.Success
            ? new JoinCommandLine(token.Groups["value"].Value, hash.Groups["value"].Value)
            : throw new InvalidOperationException($"`cpctl token create` printed no join command:\n{output}");
    }

    /// <summary>Hides the join token in a line of output.</summary>
    internal static string Redact(string line) => TokenOption().Replace(line, "--token …");

    [GeneratedRegex(@"--token[ =](?<value>\S+)", RegexOptions.ExplicitCapture | RegexOptions.NonBacktracking)]
    private static partial Regex TokenOption();

    [GeneratedRegex(@"--ca-cert-hash[ =](?<value>\S+)", RegexOptions.ExplicitCapture | RegexOptions.NonBacktracking)]
    private static partial Regex HashOption();
}
