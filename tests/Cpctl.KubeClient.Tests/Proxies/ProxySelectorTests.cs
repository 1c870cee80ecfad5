using System.Net;
using System.Net.Sockets;
using System.Text;
using Cpctl.Api.Contract;
using Cpctl.KubeClient.Proxies;

namespace Cpctl.KubeClient.Tests.Proxies;

/// <summary>The expected values follow golang.org/x/net/http/httpproxy.</summary>
[Trait("Category", "Unit")]
public sealed class ProxySelectorTests
{
    [Theory]
    [InlineData("", "https://example.org", false)]
    [InlineData("", "https://localhost:6443", true)]
    [InlineData("", "https://127.8.0.1", true)]
    [InlineData("", "https://[::1]", true)]
    [InlineData("a.example, * ", "https://10.0.0.1", true)]
    [InlineData("10.0.0.0/8", "https://10.1.2.3:6443", true)]
    [InlineData("10.1.2.3/8", "https://10.9.9.9", true)]
    [InlineData("10.0.0.0/8", "https://11.0.0.1", false)]
    [InlineData("10.0.0.0/8", "https://[::ffff:10.0.0.1]", true)]
    [InlineData("fd00::/8", "https://[fd00::1]:6443", true)]
    [InlineData("fd00:0::1", "https://[fd00::1]:6443", true)]
    [InlineData("[fd00::1]:6443", "https://[fd00::1]:6443", true)]
    [InlineData("[fd00::1]:6443", "https://[fd00::1]", false)]
    [InlineData("10.0.0.1:443", "https://10.0.0.1", true)]
    [InlineData("10.0.0.1:80", "https://10.0.0.1", false)]
    [InlineData("10.0.0.*", "https://10.0.0.1", false)]
    [InlineData("Example.org", "https://example.org", true)]
    [InlineData("example.org", "https://a.b.example.org", true)]
    [InlineData("example.org", "https://badexample.org", false)]
    [InlineData(".example.org", "https://example.org", false)]
    [InlineData("*.example.org", "https://a.example.org", true)]
    [InlineData("*.example.org", "https://example.org", false)]
    [InlineData("*example.org", "https://a.example.org", false)]
    [InlineData("example.org:9000", "https://s3.example.org:9000", true)]
    [InlineData("example.org:9000", "https://s3.example.org", false)]
    [InlineData(":443,,/,[", "https://example.org", false)]
    public void IsBypassed_NoProxy_IsReadAsGoReadsIt(string noProxy, string url, bool isDirect) =>
        Assert.Equal(isDirect, Rules("HTTPS_PROXY=proxy:3128", $"NO_PROXY={noProxy}").IsBypassed(new Uri(url)));

    [Theory]
    [InlineData("https", "http://upper:1/", "HTTPS_PROXY=upper:1", "https_proxy=lower:2")]
    [InlineData("https", "http://lower:2/", "HTTPS_PROXY=", "https_proxy=lower:2")]
    [InlineData("https", null, "HTTP_PROXY=plain:1", "ALL_PROXY=all:2")]
    [InlineData("https", null, "HTTPS_PROXY=proxy", "NO_PROXY=", "no_proxy=example.org")]
    [InlineData("http", "http://plain/", "HTTP_PROXY=plain", "HTTPS_PROXY=secure")]
    [InlineData("wss", "https://secure/", "HTTP_PROXY=plain", "HTTPS_PROXY=https://secure")]
    [InlineData("https", "socks5://[fd00::1]:1080/", "HTTPS_PROXY=socks5h://me:p@ss@[fd00::1]")]
    [InlineData("https", null, "HTTPS_PROXY=http://")]
    public void GetProxy_Variables_ChooseTheProxyWithoutItsLogin(string scheme, string? expected, params string[] variables) =>
        Assert.Equal(expected, Rules(variables).GetProxy(new Uri($"{scheme}://example.org"))?.AbsoluteUri);

    [Fact]
    public void Always_ProxyUrl_TakesLoopbackTooAndKeepsItsLogin()
    {
        var rules = ProxySelector.Always(ProxyServer.ParseUrl("socks5://me:a%2Fb@c@proxy:1080"));

        var proxy = rules.GetProxy(new Uri("https://127.0.0.1:6443"))!;
        Assert.Equal(("socks5://proxy:1080/", "a/b@c"), (proxy.AbsoluteUri, rules.GetCredential(proxy, "socks5")?.Password));
        Assert.Null(rules.GetCredential(new Uri("socks5://other:1080"), "socks5"));
        Assert.Throws<CpctlException>(() => ProxySelector.Always(new Uri("ftp://proxy")));
    }

    [Theory]
    [InlineData("https", 403, "answers 403 Forbidden for server.invalid")]
    [InlineData("https", 407, "it refuses the login")]
    [InlineData("http", 407, "it refuses the login")]
    public async Task Send_ProxyWithALogin_GetsItUnaskedAndIsNamedWithoutIt(string scheme, int status, string why)
    {
        using var proxy = new TcpListener(IPAddress.Loopback, 0);
        proxy.Start();
        var address = $"http://me:hunter%402@{proxy.LocalEndpoint}";
        using var http = new HttpClient(Rules($"HTTPS_PROXY={address}", $"HTTP_PROXY={address}").Apply(new SocketsHttpHandler()));

        var sent = http.GetAsync(new Uri($"{scheme}://server.invalid/"), Cancellation);
        using var connection = await proxy.AcceptTcpClientAsync(Cancellation);
        using var reader = new StreamReader(connection.GetStream());
        var head = new List<string>();
        while (await reader.ReadLineAsync(Cancellation) is { Length: > 0 } line)
            head.Add(line);
        await connection.GetStream().WriteAsync(Encoding.ASCII.GetBytes($"HTTP/1.1 {status} X\r\nContent-Length: 0\r\n\r\n"), Cancellation);

        var error = await Assert.ThrowsAsync<HttpRequestException>(() => sent);
        Assert.Contains($"Proxy-Authorization: Basic {Convert.ToBase64String("me:hunter@2"u8)}", head);
        Assert.StartsWith($"the proxy {proxy.LocalEndpoint} ", error.Message, StringComparison.Ordinal);
        Assert.EndsWith(why, error.Message, StringComparison.Ordinal);
        Assert.DoesNotContain("hunter", error.ToString(), StringComparison.Ordinal);
    }

    private static ProxySelector Rules(params string[] variables) =>
        ProxySelector.FromEnvironment(
            variables.Select(one => one.Split('=', 2)).ToDictionary(one => one[0], one => one[1]).GetValueOrDefault
        );
}
