using System.Text;
using Cpctl.Api.Contract;
using Cpctl.Api.Contract.Resources;
using Cpctl.Api.Tests.Testing;
using Cpctl.KubeClient.Access;
using Cpctl.KubeClient.Tests.Testing;

namespace Cpctl.KubeClient.Tests.Access;

[Trait("Category", "Unit")]
public sealed class KubeconfigTests : IDisposable
{
    private readonly TempDirectory _directory = new();

    [Fact]
    public void FromKubeconfig_InlineData_IsDecoded()
    {
        var access = Read(
            $$"""
            apiVersion: v1
            kind: Config
            current-context: admin@prod
            preferences: {}
            contexts:
            - name: admin@prod
              context: {cluster: prod, user: admin, namespace: default}
            clusters:
            - name: other
              cluster: {server: https://other:6443}
            - name: prod
              cluster:
                server: https://10.0.0.1:6443
                certificate-authority-data: {{Encode("CA")}}
                tls-server-name: kubernetes
                proxy-url: http://proxy:3128
            users:
            - name: admin
              user:
                client-certificate-data: {{Encode("CERT")}}
                client-key-data: {{Encode("KEY")}}
            """
        );

        Assert.Equal(new Uri("https://10.0.0.1:6443"), Assert.Single(access.Endpoints));
        Assert.Equal(("CA", "CERT", "KEY"), (access.AuthorityPem, access.ClientCertificatePem, access.ClientKeyPem));
        Assert.Equal(("kubernetes", new Uri("http://proxy:3128")), (access.TlsServerName, access.Proxy));
    }

    [Fact]
    public void FromKubeconfig_NamedContext_IsUsed()
    {
        var file = _directory.Write(
            "config",
            """
            current-context: a
            contexts: [{name: a, context: {cluster: a}}, {name: b, context: {cluster: b, user: u}}]
            clusters: [{name: a, cluster: {server: https://a}}, {name: b, cluster: {server: https://b}}]
            users: [{name: u, user: {token: 123456}}]
            """
        );

        var access = ClusterConnectionConfig.FromKubeconfig(file, "b");

        Assert.Equal(("https://b/", "123456"), (access.Endpoints[0].AbsoluteUri, access.BearerToken));
    }

    [Fact]
    public void FromKubeconfig_NamesThatDifferInCase_AreTwoEntries()
    {
        var access = Read(
            """
            current-context: a
            contexts: [{name: A, context: {cluster: C}}, {name: a, context: {cluster: c}}]
            clusters: [{name: C, cluster: {server: https://upper}}, {name: c, cluster: {server: https://lower}}]
            """
        );

        Assert.Equal("https://lower/", access.Endpoints[0].AbsoluteUri);
    }

    [Theory]
    [InlineData("", "it is empty")]
    [InlineData("clusters: []", "no current-context")]
    [InlineData("current-context: a", "no entry \"a\" under contexts")]
    [InlineData("current-context: a\ncontexts: [{name: a, context: {cluster: x}}]", "no entry \"x\" under clusters")]
    [InlineData(
        "current-context: a\ncontexts: [{name: a, context: {cluster: x}}]\nclusters: [{name: x, cluster: {server: 'ftp://a'}}]",
        "not a server address"
    )]
    [InlineData(
        "current-context: a\ncontexts: [{name: a, context: {cluster: x}}]\nclusters: [{name: x, cluster: {server: 'https://a', certificate-authority: gone.crt}}]",
        "gone.crt"
    )]
    [InlineData(
        "current-context: a\ncontexts: [{name: a, context: {cluster: x}}]\nclusters: [{name: x, cluster: {server: 'https://a', certificate-authority-data: '%%'}}]",
        "certificate-authority-data of cluster \"x\" is not base64"
    )]
    [InlineData(
        "current-context: a\ncontexts: [{name: a, context: {cluster: x, user: u}}]\nclusters: [{name: x, cluster: {server: 'https://a'}}]\nusers: [{name: u, user: {auth-provider: {name: gcp}}}]",
        "use the exec plugin gke-gcloud-auth-plugin"
    )]
    [InlineData("a: 1\nb: c: d", "/config:2:")]
    [InlineData("- a", "does not consist of fields")]
    [InlineData("current-context: a\ncontexts: none", "is not a list")]
    public void FromKubeconfig_Unusable_IsBadInputWithTheReason(string text, string reason)
    {
        var error = Assert.Throws<CpctlException>(() => Read(text));

        Assert.Equal(ExitCode.BadInput, error.Code);
        Assert.Contains(reason, error.Why, StringComparison.Ordinal);
        Assert.Contains("config", error.What, StringComparison.Ordinal);
    }

    [Fact]
    public void FromKubeconfig_Missing_IsBadInput() =>
        Assert.Equal(
            ExitCode.BadInput,
            Assert.Throws<CpctlException>(() => ClusterConnectionConfig.FromKubeconfig("/does/not/exist")).Code
        );

    [Fact]
    public void WithEndpoints_AfterAReload_KeepsThem()
    {
        var access = Read("https://a", "{token: t}").WithEndpoints([new Uri("https://b")]);

        Assert.Equal(new Uri("https://b"), Assert.Single(access.Reload!().Endpoints));
    }

    /// <summary>Whoever writes "as" gives up rights on purpose: acting with all of them would be worse than refusing.</summary>
    [Fact]
    public async Task FromKubeconfig_ActsAsAnotherUser_EveryRequestSaysSo()
    {
        await using var server = new FakeHttpServer(exchange => exchange.RespondAsync(200, """{"metadata":{"name":"m"}}"""));
        var access = Read(
            server.Address.AbsoluteUri,
            "{token: t, as: jane, as-uid: '7', as-groups: [viewers], as-user-extra: {'example.com/reason': [ticket 5]}}"
        );
        using var client = TestClient.Of(access);

        await client.TryGetAsync(ResourceTypes.ConfigMaps, "ns", "m", TestContext.Current.CancellationToken);

        var seen = Assert.Single(server.Requests);
        Assert.Equal(
            ("jane", "7", "viewers", "ticket 5"),
            (
                seen.Headers["Impersonate-User"],
                seen.Headers["Impersonate-Uid"],
                seen.Headers["Impersonate-Group"],
                seen.Headers["Impersonate-Extra-example.com%2Freason"]
            )
        );
    }

    [Theory]
    [InlineData("{token: t, as-groups: [viewers]}", "without \"as\"")]
    [InlineData("{token: t, as: jane, as-groups: [a, \"b\\r\\nc: d\"]}", "control character")]
    [InlineData("{token: t, username: jane}", "both a token and a username")]
    [InlineData("{auth-provider: {name: oidc}, exec: {command: c}}", "both an auth-provider and an exec plugin")]
    [InlineData("{auth-provider: {name: oidc}}", "needs idp-issuer-url and client-id")]
    [InlineData("{client-certificate-data: YQ==}", "no client-key")]
    [InlineData("{tokenFile: /dev/null}", "is empty")]
    [InlineData("{token: [t]}", "token of user \"u\" is not a single value")]
    public void FromKubeconfig_UserThatKubectlRefuses_IsBadInput(string user, string reason)
    {
        var error = Assert.Throws<CpctlException>(() => Read("https://a", user));

        Assert.Equal(ExitCode.BadInput, error.Code);
        Assert.Contains(reason, error.Why, StringComparison.Ordinal);
    }

    [Fact]
    public void ToString_NamesNoSecret() =>
        Assert.DoesNotContain("secret", Read("https://a", "{token: secret}").ToString(), StringComparison.Ordinal);

    [Fact]
    public async Task ExecPlugin_ItsTokenIsUsedUntilItExpires()
    {
        await using var server = FakeHttpServer.WithTls(exchange => exchange.RespondAsync(200, "ok"));
        var time = new StepTime();
        var plugin = _directory.Write(
            "plugin.sh",
            """
            #!/bin/sh
            echo run >> "$LOG"
            n=$(wc -l < "$LOG" | tr -d ' ')
            case "$KUBERNETES_EXEC_INFO" in *client.authentication.k8s.io/v1beta1*) ;; *) exit 3;; esac
            echo "{\"status\":{\"token\":\"$1-$n\",\"expirationTimestamp\":\"2025-01-01T00:0$n:00Z\"}}"
            """
        );
        File.SetUnixFileMode(plugin, UnixFileMode.UserRead | UnixFileMode.UserWrite | UnixFileMode.UserExecute);
        var user =
            $"{{exec: {{apiVersion: client.authentication.k8s.io/v1beta1, command: ./plugin.sh, args: [tok], env: [{{name: LOG, value: '{_directory.Path}/log'}}]}}}}";
        using var sut = TestClient.Of(Read(server.Address.AbsoluteUri, user), time);

        await sut.GetRawAsync("/readyz", Eventually.Within);
        time.Jump(TimeSpan.FromSeconds(30));
        await sut.GetRawAsync("/readyz", Eventually.Within);
        time.Jump(TimeSpan.FromSeconds(30));
        await sut.GetRawAsync("/readyz", Eventually.Within);

        Assert.Equal(["Bearer tok-1", "Bearer tok-1", "Bearer tok-2"], server.Requests.Select(request => request.Headers["Authorization"]));
    }

    [Theory]
    [InlineData("/does/not/exist", "returned no credentials")]
    [InlineData("/bin/false", "exited with 1")]
    [InlineData("/bin/true", "returned no credentials")]
    public async Task ExecPlugin_Fails_IsATransportErrorWithTheHint(string command, string reason)
    {
        var access = Read("https://127.0.0.1:1", $"{{exec: {{command: {command}, installHint: Install the plugin.}}}}");
        using var sut = TestClient.Of(access);

        var error = await Assert.ThrowsAsync<KubernetesTransportException>(() => sut.GetRawAsync("/readyz", Eventually.Within));

        Assert.Contains(reason, error.Message, StringComparison.Ordinal);
        Assert.Contains("Install the plugin.", error.Message, StringComparison.Ordinal);
    }

    public void Dispose() => _directory.Dispose();

    private static string Encode(string text) => Convert.ToBase64String(Encoding.UTF8.GetBytes(text));

    private ClusterConnectionConfig Read(string server, string user) => Read(TestClient.Kubeconfig(server, user));

    private ClusterConnectionConfig Read(string text) => ClusterConnectionConfig.FromKubeconfig(_directory.Write("config", text));
}
