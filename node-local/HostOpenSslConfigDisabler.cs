namespace Cpctl.NodeLocal;

/// <summary>
/// Keeps this process from reading the host's openssl.cnf, which can load providers and engines that were built for the host's OpenSSL and
/// libc.
/// </summary>
public static class HostOpenSslConfigDisabler
{
    /// <summary>
    /// Makes OpenSSL ignore the host's openssl.cnf, for a process that runs on the host with the libraries of cpctl's image. Child
    /// processes are not affected. Like <see cref="DefaultTrustStore.Disable"/>, it must be called at the very start of the
    /// process.
    /// </summary>
    public static void Ignore() => LibC.SetVariableForLibraries("OPENSSL_CONF", "/dev/null");
}
