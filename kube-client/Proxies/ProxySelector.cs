using System.Net;
using Cpctl.Api.Contract;

namespace Cpctl.KubeClient.Proxies;

/// <summary>
/// Chooses the proxy for a request as Go does, and so as kubectl and containerd do. .NET's own rules differ: they know no ranges, ports or
/// * in NO_PROXY, prefer the variables in lower case, and send requests for loopback to the proxy.
/// </summary>
public sealed class ProxySelector : IWebProxy, ICredentials
{
    private readonly string _http;
    private readonly string _https;
    private readonly NoProxyList? _exceptions;

    private ProxySelector(string http, string https, NoProxyList? exceptions) => (_http, _https, _exceptions) = (http, https, exceptions);

    /// <summary>Rules that use no proxy, regardless of the environment variables.</summary>
    public static ProxySelector None { get; } = new("", "", exceptions: null);

    public static ProxySelector OfProcess { get; } = FromEnvironment(Environment.GetEnvironmentVariable);

    ICredentials? IWebProxy.Credentials
    {
        get => this;
        set => throw new NotSupportedException("The login is part of the proxy's address.");
    }

    /// <summary>Reads HTTP_PROXY, HTTPS_PROXY and NO_PROXY.</summary>
    public static ProxySelector FromEnvironment(Func<string, string?> variable) =>
        (Read(variable, "HTTP_PROXY"), Read(variable, "HTTPS_PROXY")) switch
        {
            ("", "") => None,
            var (http, https) => new(http, https, NoProxyList.FromEnvironment(variable)),
        };

    /// <summary>Makes the handler follow these rules.</summary>
    /// <returns>The handler to use instead of <paramref name="handler"/>. Disposing the result also disposes that one.</returns>
    public HttpMessageHandler Apply(SocketsHttpHandler handler)
    {
        handler.UseProxy = this != None;
        return handler.UseProxy ? new ProxyAuthenticationHandler(this, handler) : handler;
    }

    public Uri? GetProxy(Uri destination) => For(destination)?.Address;

    public bool IsBypassed(Uri host) => For(host) is null;

    /// <summary>Declines NTLM and Negotiate: .NET would prefer them to Basic, and they need the machine's Kerberos libraries.</summary>
    public NetworkCredential? GetCredential(Uri uri, string authType) =>
        authType is "NTLM" or "Negotiate"
            ? null
            : new[] { _https, _http }.Select(ProxyServer.TryParse).FirstOrDefault(proxy => proxy?.Address == uri)?.Login;

    /// <summary>Rules that send every request through a kubeconfig's proxy-url, ignoring NO_PROXY, and even requests to loopback.</summary>
    /// <exception cref="CpctlException">Bad input (exit code 2): the URL is not a valid proxy address.</exception>
    internal static ProxySelector Always(Uri proxy) =>
        ProxyServer.TryParse(proxy.OriginalString) is not null
            ? new(proxy.OriginalString, proxy.OriginalString, exceptions: null)
            : throw new CpctlException(
                ExitCode.BadInput,
                "Can't use the kubeconfig's proxy-url",
                "it needs a host, and the scheme http, https or socks5",
                "Use an address such as http://proxy.example.org:3128."
            );

    /// <summary>Reads a proxy environment variable. Its upper-case spelling wins unless it is empty.</summary>
    internal static string Read(Func<string, string?> variable, string name) =>
        variable(name) is { Length: > 0 } value ? value : variable(name.ToLowerInvariant()) ?? "";

    /// <returns>The proxy to use; null for a direct connection. As in Go, a proxy variable without a valid address is ignored.</returns>
    internal ProxyServer? For(Uri destination) => ProxyServer.TryParse(SettingFor(destination));

    /// <returns>The configured proxy address for the destination, unparsed; empty if no proxy applies.</returns>
    internal string SettingFor(Uri destination) =>
        _exceptions?.Excludes(destination.IdnHost, destination.Port) == true ? ""
        : destination.Scheme is "https" or "wss" ? _https
        : _http;

    /// <summary>The proxy for requests to https servers; null if there is none.</summary>
    internal ProxyServer? Tunnel => ProxyServer.TryParse(_https);
}
