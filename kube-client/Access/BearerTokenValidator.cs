namespace Cpctl.KubeClient.Access;

/// <summary>Validates bearer tokens, which must fit in a single-line HTTP header.</summary>
internal static class BearerTokenValidator
{
    /// <returns>Why the token is invalid, in words that do not reveal it; null if the token is valid.</returns>
    public static string? Problem(string? token) =>
        token is null ? null
        : token.AsSpan().ContainsAny('\n', '\r')
            ? "contains a line break: in YAML, write it after \"token:\" on the same line, without \"|\""
        : token.AsSpan().ContainsAnyExceptInRange('!', '~') ? "contains a space, a control character or a non-ASCII character"
        : null;
}
