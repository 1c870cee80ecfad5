using System.Buffers.Text;
using System.Net;
using System.Text;
using System.Text.Json.Nodes;
using Cpctl.Api.Contract.Configuration;
using Cpctl.Api.Tests.Testing;
using Cpctl.KubeClient.Access;
using Cpctl.KubeClient.Tests.Testing;

namespace Cpctl.KubeClient.Tests;

/// <summary>kubectl and cpctl get the same kubeconfig, and a server must see the same from both.</summary>
[Trait("Category", "Unit")]
public sealed class KubeconfigOracleTests : IAsyncDisposable
{
    private const string Cluster = "server: 'https://HOST', certificate-authority: ca.crt";
    private const string Certificate = "client-certificate: user.crt, client-key: user.key";
    private const string Exec = "apiVersion: client.authentication.k8s.io/v1, interactiveMode: Never, command: ./plugin";
    private const string Oidc = "idp-issuer-url: 'https://HOST/idp/', client-id: c, idp-certificate-authority: DIRECTORY/ca.crt";

    private static readonly string[] Compared = ["authorization", "impersonate-", "accept-encoding"];
    private static readonly string Valid = IdToken(4102444800);

    private readonly TempDirectory _directory = new();
    private readonly List<string> _seen = [];
    private readonly FakeHttpServer _server;
    private readonly FakeHttpServer _plain;

    public KubeconfigOracleTests()
    {
        var authority = new TestCertificates();
        var (certificate, key) = authority.Client("jane");
        _server = new FakeHttpServer(AnswerAsync, authority.Server("api.test", IPAddress.Loopback));
        _plain = new FakeHttpServer(AnswerAsync);
        _directory.Write("ca.crt", authority.AuthorityPem);
        _directory.Write("user.crt", certificate);
        _directory.Write("user.key", key);
        _directory.Write("token", " from-file\r\n");
        var status = new JsonObject
        {
            ["token"] = "",
            ["clientCertificateData"] = certificate,
            ["clientKeyData"] = key,
        };
        _directory.Write("certificate.status", status.ToJsonString());
        _directory.Write("token.status", "{token: from-plugin}");
        var plugin = _directory.Write(
            "plugin",
            $$"""
            #!/bin/sh
            cd '{{_directory.Path}}'
            printf %s "$KUBERNETES_EXEC_INFO" > info
            printf 'apiVersion: client.authentication.k8s.io/v1\nkind: ExecCredential\nstatus: '
            cat "${1:-token}.status"
            """
        );
        File.SetUnixFileMode(plugin, UnixFileMode.UserRead | UnixFileMode.UserExecute);
    }

    public async ValueTask DisposeAsync()
    {
        await _server.DisposeAsync();
        await _plain.DisposeAsync();
        _directory.Dispose();
    }

    [Theory]
    [InlineData(Cluster, $"token: inline, exec: {{{Exec}}}", "Bearer inline")]
    [InlineData(Cluster, $"{Certificate}, exec: {{{Exec}}}", "CN=jane")]
    [InlineData(Cluster, $"username: jane, password: 'sé:cret', exec: {{{Exec}}}", "Basic amFuZTpzw6k6Y3JldA==")]
    [InlineData(Cluster, $"{Certificate}, token: inline, tokenFile: token", "Bearer from-file")]
    [InlineData(Cluster, "token: inline, tokenFile: missing, client-key: missing", "Bearer inline")]
    [InlineData(Cluster, $"exec: {{{Exec}, args: [certificate], env: null}}", "CN=jane")]
    [InlineData(Cluster, $"{Certificate}, auth-provider: {{name: oidc, config: {{{Oidc}, id-token: VALID}}}}", "Bearer e30.")]
    [InlineData(Cluster, $"token: inline, auth-provider: {{name: oidc, config: {{{Oidc}, id-token: VALID}}}}", "Bearer inline")]
    [InlineData(Cluster, "token: t, as: jürgen, as-uid: '7', as-groups: [a, 'b,c'], as-user-extra: {x.org/why: [d, e]}", "group: b,c")]
    [InlineData(
        "server: 'https://HOST/k8s/c-1/?a=b', insecure-skip-tls-verify: yes, disable-compression: on",
        "token: t",
        "/k8s/c-1/readyz"
    )]
    [InlineData("server: 'https://jane:p%40ss@HOST', certificate-authority: ca.crt", "token: t", "Basic amFuZTpwQHNz")]
    [InlineData("server: 'PLAIN'", "token: t, as: jane", "user: jane")]
    [InlineData(
        $"{Cluster}, tls-server-name: api.test, extensions: [{{name: client.authentication.k8s.io/exec, extension: {{a: [1, yes]}}}}]",
        $"exec: {{{Exec}, provideClusterInfo: true}}",
        "tls-server-name"
    )]
    public async Task Request_IsThatOfKubectl(string cluster, string user, string expected) =>
        Assert.Contains(expected, await CompareAsync(Config(cluster, user)), StringComparison.Ordinal);

    [Fact]
    public async Task Request_SeveralFiles_TheFirstEntryCountsEvenIfEmpty()
    {
        var seen = await CompareAsync(
            "",
            "\uFEFFx: &x {server: 'PLAIN'}\r\nclusters: [{name: c, cluster: {<<: *x}}]\r\nusers: [{name: u}]\r\n---\r\ncurrent-context: no\r\n",
            Config("server: 'https://127.0.0.1:1'", "as: second"),
            "current-context: third"
        );

        Assert.DoesNotContain("second", seen, StringComparison.Ordinal);
    }

    [Theory]
    [InlineData("header")]
    [InlineData("form")]
    public async Task Oidc_Expired_IsRenewedAndStoredAsByKubectl(string loginIn)
    {
        var seen = await CompareAsync(Config(Cluster, Expired($"client-secret: 's +', refresh-token: {loginIn}")));

        Assert.Contains($"Bearer {Valid}", seen, StringComparison.Ordinal);
        Assert.Contains("\"refresh-token\":\"next\"", seen, StringComparison.Ordinal);
        Assert.Empty(Directory.GetFiles(_directory.Path, "*.lock"));
    }

    [Theory]
    [InlineData("refresh-token: spent", "the provider answered 400 invalid_grant")]
    [InlineData("client-secret: spent", "neither a valid id-token nor a refresh-token")]
    public async Task Oidc_CannotBeRenewed_SaysWhyAndLeavesTheFile(string fields, string why)
    {
        var file = Write([Config(Cluster, Expired(fields))])[0];
        var before = await File.ReadAllTextAsync(file, Eventually.Within);

        var error = await Assert.ThrowsAsync<KubernetesTransportException>(() => RequestAsync([file]));

        Assert.Contains(why, error.Message, StringComparison.Ordinal);
        Assert.DoesNotContain("spent", error.Message, StringComparison.Ordinal);
        Assert.Equal(before, await File.ReadAllTextAsync(file, Eventually.Within));
    }

    [Fact]
    public async Task Oidc_RenewedByAnotherProcessMeanwhile_SpendsNoRefreshToken()
    {
        var files = Write([Config(Cluster, Expired("refresh-token: header"))]);
        var held = _directory.Write("config0.lock", "");
        var request = RequestAsync(files);

        Write([Config(Cluster, $"auth-provider: {{name: oidc, config: {{{Oidc}, id-token: VALID}}}}")]);
        File.Delete(held);
        await request;

        Assert.DoesNotContain(_seen, line => line.Contains("/idp", StringComparison.Ordinal));
    }

    private static string IdToken(long expires) => $"e30.{Base64Url.EncodeToString(Encoding.UTF8.GetBytes($"{{\"exp\":{expires}}}"))}.x";

    private static string Expired(string fields) => $"auth-provider: {{name: oidc, config: {{{Oidc}, id-token: {IdToken(1)}, {fields}}}}}";

    private static string Config(string cluster, string user) =>
        $$$"""
            current-context: c
            contexts: [{name: c, context: {cluster: c, user: u}}]
            clusters: [{name: c, cluster: { {{{cluster}}} }}]
            users: [{name: u, user: { {{{user}}} }}]
            """;

    private static async Task RequestAsync(string[] files)
    {
        // The first TLS handshake of a process can take longer than the default limit on a busy machine.
        var options = new KubernetesClientOptions { ConnectTimeout = TimeSpan.FromSeconds(30) };
        using var client = TestClient.Of(ClusterConnectionConfig.FromKubeconfigs(files), options: options);
        await client.GetRawAsync("/readyz", Eventually.Within);
    }

    private static JsonNode? Sorted(JsonNode? node) =>
        node is JsonObject fields
            ? new JsonObject(
                fields.OrderBy(one => one.Key, StringComparer.Ordinal).Select(one => KeyValuePair.Create(one.Key, Sorted(one.Value)))
            )
            : node?.DeepClone();

    private string[] Write(string[] texts) =>
        [
            .. texts.Select(
                (text, index) =>
                    _directory.Write(
                        $"config{index}",
                        new StringBuilder(text)
                            .Replace("HOST", _server.Address.Authority)
                            .Replace("PLAIN", _plain.Address.Authority)
                            .Replace("VALID", Valid)
                            .Replace("DIRECTORY", _directory.Path)
                            .ToString()
                    )
            ),
        ];

    private async Task<string> CompareAsync(params string[] texts)
    {
        var expected = await ObserveAsync(texts, files =>
            Kubectl.RunAsync(_directory.Path, string.Join(':', files), "get", "--raw", "/readyz")
        );
        var actual = await ObserveAsync(texts, RequestAsync);

        Assert.Equal(expected, actual);
        return actual;
    }

    /// <returns>The requests, the client certificate, what a plugin was told, and what is stored for an auth-provider afterwards.</returns>
    private async Task<string> ObserveAsync(string[] texts, Func<string[], Task> client)
    {
        _seen.Clear();
        _server.ClientSubjects.Clear();
        var (files, info) = (Write(texts), _directory.Write("info", ""));

        await client(files);

        var told = KubectlDocumentReader.FirstDocument(await File.ReadAllTextAsync(info, Eventually.Within));
        var stored = KubectlDocumentReader.FirstDocument(await File.ReadAllTextAsync(files[0], Eventually.Within))?["users"]?[0]?["user"];
        return string.Join(
            '\n',
            [.. _seen, .. _server.ClientSubjects.Distinct(), Sorted(told)?.ToJsonString(), Sorted(stored?["auth-provider"])?.ToJsonString()]
        );
    }

    private Task AnswerAsync(FakeExchange exchange)
    {
        var isProvider = exchange.Path.StartsWith("/idp", StringComparison.Ordinal);
        var headers = exchange
            .HeaderLines.Select(header => $"{header.Name.ToLowerInvariant()}: {header.Value}")
            .Where(line => Compared.Take(isProvider ? 1 : Compared.Length).Any(name => line.StartsWith(name, StringComparison.Ordinal)));
        _seen.Add(string.Join(" | ", [exchange.Path, .. headers.Concat(exchange.Body.Split('&')).Order(StringComparer.Ordinal)]));
        var loginIn = exchange.Headers.ContainsKey("Authorization") ? "header" : "form";
        return exchange.Path switch
        {
            "/idp/.well-known/openid-configuration" => exchange.RespondAsync(
                200,
                $$"""{"token_endpoint": "{{_server.Address}}idp/token"}"""
            ),
            "/idp/token" when exchange.Body.Contains($"refresh_token={loginIn}", StringComparison.Ordinal) => exchange.RespondAsync(
                200,
                $$"""{"access_token": "a", "id_token": "{{Valid}}", "refresh_token": "next"}"""
            ),
            "/idp/token" => exchange.RespondAsync(400, """{"error": "invalid_grant"}"""),
            _ => exchange.RespondAsync(200, "ok"),
        };
    }
}
