using System.Collections.Concurrent;
using System.Text;
using Cpctl.Api.Contract;
using Cpctl.KubeClient.Access;
using Cpctl.KubeClient.Proxies;
using Cpctl.NodeLocal.Registries;
using Cpctl.Pki.Tests;
using Cpctl.TestSupport;
using Cpctl.Updates.Releases;
using Cpctl.Updates.Releases.Oci;
using static Cpctl.TestSupport.TestServer;

namespace Cpctl.Updates.Tests.Releases.Oci;

/// <summary>What registries other than Debian's docker-registry do. In a response, HOST stands for the server itself.</summary>
[Trait("Category", "Unit")]
public sealed class RegistryClientTests : IDisposable
{
    private const string Bearer = "Bearer realm=\"https://HOST/token\",service=\"test\"";
    private const string Login = """{"auths": {"HOST": {"auth": "dTpwdw"}}}""";
    private const string Basic = "Authorization: Basic dTpwdw==";

    private static readonly OciDescriptor Blob = OciDescriptor.Of("text/plain", [.. "blob"u8]);
    private static readonly string Json = $$"""{"config": {{Blob.ToJson().ToJsonString()}} }""";
    private static readonly OciManifest Manifest = OciManifest.Read("etcd", "3", Encoding.UTF8.GetBytes(Json));

    private readonly ConcurrentQueue<string> _requests = new();
    private readonly List<IDisposable> _owned = [];

    public void Dispose() => _owned.ForEach(one => one.Dispose());

    [Theory]
    [InlineData(Bearer, false, "scope=repository:k8s/etcd:pull")]
    [InlineData(Bearer + ",scope=\"repository:k8s/etcd:pull\"", true, "scope=repository:k8s/etcd:pull,push")]
    [InlineData(Bearer + ",scope=\"aws\"", false, "scope=aws&scope=repository:k8s/etcd:pull")]
    [InlineData("Basic realm=\"a, Bearer b\", " + Bearer, false, "scope=repository:k8s/etcd:pull")]
    [InlineData("Negotiate\r\nWWW-Authenticate: bearer Realm=https://HOST/token, service = test", false, "scope=repository:k8s/etcd:pull")]
    public async Task Login_Challenge_AsksForTheScopeThatIsNeeded(string challenge, bool push, string scopes)
    {
        var registry = Registry(WithTokens(_ => Response(200, """{"token": "t"}"""), challenge), Login, push);

        Assert.NotNull(await registry.ManifestAsync("etcd", "3", Cancellation));
        var asked = Assert.Single(_requests, request => Is(request, "GET /token"));
        Assert.StartsWith($"GET /token?service=test&{scopes} ", Uri.UnescapeDataString(asked), StringComparison.Ordinal);
        Assert.Contains(Basic, asked, StringComparison.Ordinal);
    }

    [Fact]
    public async Task Login_PushIsRefused_StillReads()
    {
        var registry = Registry(
            WithTokens(request => Has(request, "push") ? Response(403) : Response(200, """{"token": "", "access_token": "t"}""")),
            push: true
        );

        Assert.NotNull(await registry.ManifestAsync("etcd", "3", Cancellation));
    }

    [Theory]
    [InlineData(200, "POST")]
    [InlineData(404, "POST GET")]
    public async Task Login_IdentityToken_UsesOAuthWhereThereIsOne(int status, string methods)
    {
        var registry = Registry(
            WithTokens(request => Response(Is(request, "POST") ? status : 200, """{"access_token": "t"}"""), Bearer + ",scope=\"a\""),
            """{"auths": {"HOST": {"auth": "dTpwdw==", "identitytoken": "refresh"}}}"""
        );

        Assert.NotNull(await registry.ManifestAsync("etcd", "3", Cancellation));
        var asked = _requests.Where(request => Has(request, " /token")).ToList();
        Assert.Equal(methods, string.Join(' ', asked.Select(request => request.Split(' ')[0])));
        Assert.EndsWith(
            "scope=a+repository:k8s/etcd:pull&grant_type=refresh_token&refresh_token=refresh&client_id=cpctl",
            Uri.UnescapeDataString(asked[0]),
            StringComparison.Ordinal
        );
    }

    [Theory]
    [InlineData("""echo '{"Username": "u", "Secret": "pw"}'""", null)]
    [InlineData("echo credentials not found in native keychain; exit 1", "exited with 1: credentials not found")]
    [InlineData("echo pw", "its output is not JSON")]
    [InlineData(null, "was not found in PATH")]
    public async Task Login_CredentialHelper_IsAskedForTheRegistry(string? script, string? why)
    {
        var folder = TemporaryFolder.Create();
        var (helper, path) = ($"test-{Guid.NewGuid():N}", Environment.GetEnvironmentVariable("PATH"));
        if (script is not null)
        {
            var file = Path.Combine(folder.FullName, $"docker-credential-{helper}");
            await File.WriteAllTextAsync(file, $"#!/bin/sh\ncase \"$1 $(cat)\" in 'get 127.0.0.1:'*) {script};; esac\n", Cancellation);
            File.SetUnixFileMode(file, UnixFileMode.UserRead | UnixFileMode.UserExecute);
        }

        var registry = Registry(
            request => Has(request, "/public/") ? Response(200, Json) : WithPassword(request) ?? Response(200, Json),
            $$"""{"credHelpers": {"HOST": "{{helper}}"} }"""
        );
        Environment.SetEnvironmentVariable("PATH", $"{path}:{folder.FullName}");
        try
        {
            Assert.NotNull(await registry.ManifestAsync("public", "3", Cancellation));
            if (why is null)
                Assert.NotNull(await registry.ManifestAsync("etcd", "3", Cancellation));
            else
                await FailsAsync(why, registry.ManifestAsync("etcd", "3", Cancellation));
        }
        finally
        {
            Environment.SetEnvironmentVariable("PATH", path);
            folder.Delete(recursive: true);
        }
    }

    [Fact]
    public async Task Redirect_KeepsTheLoginOnTheRegistryOnly()
    {
        using var storage = new TestServer(request => Has(request, "Authorization") ? Response(400) : Response(200, "blob"));
        var registry = Registry(
            request =>
                WithPassword(request)
                ?? Response(307, headers: $"Location: {(Is(request, "GET /moved") ? $"http://{storage.Host}/x" : "/moved")}\r\n"),
            Login
        );
        using var content = new MemoryStream();

        await registry.ReadBlobAsync("etcd", Blob, content, Cancellation);

        Assert.Equal("blob"u8, content.ToArray());
        await FailsAsync("does not use https", registry.ManifestAsync("etcd", "3", Cancellation));
    }

    [Fact]
    public Task Redirect_Loop_Ends() =>
        FailsAsync(
            "more than 10 times",
            Registry(_ => Response(302, headers: "Location: /a\r\n")).ManifestAsync("etcd", "3", Cancellation)
        );

    [Theory]
    [InlineData("7?_state=a%2Bb%3D", "/other/uploads/7?_state=a%2Bb%3D&digest=")]
    [InlineData("/7", "/7?digest=")]
    [InlineData("https://HOST/7?x#y", "/7?x&digest=")]
    public async Task WriteBlob_Location_IsRelativeToTheLastRequestAndKeepsItsQuery(string location, string expected)
    {
        var registry = Registry(
            request =>
                WithPassword(request)
                ?? (
                    Is(request, "POST /v2/") ? Response(307, headers: "Location: /other/uploads/\r\n")
                    : Is(request, "POST") ? Response(202, headers: $"Location: {location}\r\n")
                    : Response(201)
                ),
            Login
        );

        await registry.WriteBlobAsync("etcd", Blob, new MemoryStream([.. "blob"u8]), Cancellation);

        Assert.StartsWith($"PUT {expected}{Uri.EscapeDataString(Blob.Digest)} ", _requests.Last(), StringComparison.Ordinal);
    }

    [Theory]
    [InlineData(true)]
    [InlineData(false)]
    public async Task WriteManifest_ImmutableTag_IsWrittenOnlyIfItDiffers(bool namesDigest)
    {
        var digest = namesDigest ? $"Docker-Content-Digest: {Manifest.Self.Digest}\r\n" : "";
        var registry = Registry(request =>
            Is(request, "PUT")
                ? Response(412, """{"errors": [{"code": "PRECONDITION", "message": "immutable"}]}""")
                : Response(200, Is(request, "GET") ? Json : "", digest)
        );

        await registry.WriteManifestAsync("etcd", Manifest, "3", Cancellation);

        var other = OciManifest.Read("etcd", "3", Encoding.UTF8.GetBytes(Json + " "));
        var error = await FailsAsync("PRECONDITION: immutable", registry.WriteManifestAsync("etcd", other, "3", Cancellation));
        Assert.EndsWith("etcd:3 can't be replaced", error.What, StringComparison.Ordinal);
    }

    [Theory]
    [InlineData(
        403,
        """{"errors": [{"code": "DENIED", "message": "quota", "detail": {"a": 1}}, {"code": "B"}]}""",
        """(DENIED: quota: {"a":1}; B)"""
    )]
    [InlineData(401, """{"details": "incorrect username"}""", "401 Unauthorized (incorrect username)")]
    [InlineData(429, "slow\ndown\u001b", @"(slow\ndown\u001b)")]
    [InlineData(400, """{"errors": [7, null]}""", "400 BadRequest")]
    public Task Failure_Body_IsQuoted(int status, string body, string why) =>
        FailsAsync(why, Registry(_ => Response(status, body)).ManifestAsync("etcd", "3", Cancellation));

    [Theory]
    [InlineData("https://registry.example.org")]
    [InlineData("me:hunter2@registry.example.org")]
    [InlineData("registry.example.org/K8s")]
    [InlineData("registry.example.org/k8s:latest")]
    public void Registry_NoRepository_IsBadInput(string prefix)
    {
        var error = Assert.Throws<CpctlException>(() => Remote(credentials: null).Registry(prefix));

        Assert.Equal(ExitCode.BadInput, error.Code);
        Assert.DoesNotContain("hunter2", error.Message, StringComparison.Ordinal);
    }

    [Fact]
    public void Manifest_ForeignLayer_IsNotCopied()
    {
        var layer = OciDescriptor.Of("application/vnd.docker.image.rootfs.foreign.diff.tar.gzip", []).ToJson().ToJsonString();

        Assert.Equal([Blob], OciManifest.Read("etcd", "3", Encoding.UTF8.GetBytes($"{Json[..^1]}, \"layers\": [{layer}]}}")).Blobs);
    }

    [Fact]
    public async Task WebIndex_LoginInTheUrl_IsSentAndNotShown()
    {
        using var server = new TestServer(request => WithPassword(request) ?? Response(410));

        var error = await FailsAsync(
            "410 Gone",
            Remote(credentials: null).IndexAt($"http://u:pw@{server.Host}/index.json").ReadAsync(Cancellation)
        );

        Assert.DoesNotContain(":pw@", error.Message, StringComparison.Ordinal);
    }

    private static bool Is(string request, string start) => request.StartsWith(start, StringComparison.Ordinal);

    private static bool Has(string request, string part) => request.Contains(part, StringComparison.Ordinal);

    private static string? WithPassword(string request) =>
        Has(request, Basic) ? null : Response(401, headers: "WWW-Authenticate: Basic realm=\"test\"\r\n");

    private static Func<string, string> WithTokens(Func<string, string> tokenService, string challenge = Bearer) =>
        request =>
            Has(request, " /token") ? tokenService(request)
            : Has(request, "Authorization: Bearer t") ? Response(200, Json)
            : Response(401, headers: $"WWW-Authenticate: {challenge}\r\n");

    private static async Task<CpctlException> FailsAsync(string why, Task call)
    {
        var error = await Assert.ThrowsAsync<CpctlException>(() => call);
        Assert.Contains(why, error.Why, StringComparison.Ordinal);
        return error;
    }

    private ReleaseHttpClient Remote(string? credentials)
    {
        var file = credentials is null ? null : DockerConfigCredentials.Parse(credentials, withHelpers: true);

        // The impatient clock skips the waits between tries, but would end a helper's time at once.
        var time = Has(credentials ?? "", "credHelpers") ? TimeProvider.System : new ImpatientTime(default);
        var remote = new ReleaseHttpClient(TrustAnchors.FromPem(TestRegistry.CaBundle), file, ProxySelector.None, time);
        _owned.Add(remote);
        return remote;
    }

    private RegistryClient Registry(Func<string, string> answer, string? credentials = null, bool push = false)
    {
        var host = "";
        var server = new TestServer(
            request =>
            {
                _requests.Enqueue(request);
                return answer(request).Replace("HOST", host, StringComparison.Ordinal);
            },
            TestRegistry.Certificate
        );
        _owned.Add(server);
        host = server.Host;
        return Remote(credentials?.Replace("HOST", host, StringComparison.Ordinal)).Registry($"{host}/k8s", push);
    }
}
