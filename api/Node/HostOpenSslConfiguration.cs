namespace Cpctl.Api.Node;

/// <summary>
/// Keeps this process from reading the host's openssl.cnf, which can load providers and engines that were built for the host's OpenSSL and
/// libc.
/// </summary>
public static class HostOpenSslConfiguration
{
    /// <summary>
    /// Makes OpenSSL ignore the host's configuration, for a process that runs on the host with the libraries of cpctl's image. Programs
    /// that it starts still read the configuration. Call it first in a process, as <see cref="DefaultTrustStore.Disable"/>.
    /// </summary>
    public static void Ignore() => LibC.SetVariableForLibraries("OPENSSL_CONF", "/dev/null");
}
