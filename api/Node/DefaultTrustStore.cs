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
        {
            // With this, .NET keeps a copy of the environment as it was. That is what cpctl reads, and gives to programs that it starts.
            Environment.SetEnvironmentVariable(name, Environment.GetEnvironmentVariable(name));
            LibC.SetVariable(name, "/dev/null");
        }
    }
}
