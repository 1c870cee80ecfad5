namespace Cpctl.Api.Node;

/// <summary>
/// .NET parses all of the machine's authorities before it builds any chain, also one with roots of its own, and again every five minutes
/// (dotnet/runtime#106394). That is two thirds of the time of `cpctl status`.
/// </summary>
public static class DefaultTrustStore
{
    /// <summary>
    /// Lets .NET find none. Clients name the authorities that they trust; one that does not trusts nobody. Call it first in a process: the
    /// C library's environment is not safe for threads.
    /// </summary>
    public static void Disable()
    {
        foreach (var name in (ReadOnlySpan<string>)["SSL_CERT_FILE", "SSL_CERT_DIR"])
            LibC.SetVariableForLibraries(name, "/dev/null");
    }
}
