namespace Cpctl.NodeLocal;

/// <summary>
/// Disables .NET's default trust store. .NET parses all system CAs before it builds any chain, even one with custom roots, and again every
/// five minutes (dotnet/runtime#106394). That would take two thirds of the time of `cpctl status`.
/// </summary>
public static class DefaultTrustStore
{
    /// <summary>
    /// Makes the default store empty, so a client trusts only the CAs that it names. Call this first in a process, because the C library's
    /// environment is not thread-safe.
    /// </summary>
    public static void Disable()
    {
        foreach (var name in (ReadOnlySpan<string>)["SSL_CERT_FILE", "SSL_CERT_DIR"])
            LibC.SetVariableForLibraries(name, "/dev/null");
    }
}
