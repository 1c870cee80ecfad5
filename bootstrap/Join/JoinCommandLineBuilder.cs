using Cpctl.Pki.Signers;

namespace Cpctl.Bootstrap.Join;

/// <summary>Builds the <c>cpctl join</c> command that a user runs on a new machine.</summary>
internal static class JoinCommandLineBuilder
{
    public static string Text(string endpoint, string token, AuthorityPin pin, bool isWorker) =>
        $"cpctl join {ForShell(endpoint)} --token {token} --ca-cert-hash {pin}{(isWorker ? " --worker" : "")}";

    /// <summary>
    /// Quotes an IPv6 endpoint for a shell. Shells read its brackets as a pattern, and zsh refuses one that matches no file.
    /// </summary>
    private static string ForShell(string endpoint) => endpoint.StartsWith('[') ? $"'{endpoint}'" : endpoint;
}
