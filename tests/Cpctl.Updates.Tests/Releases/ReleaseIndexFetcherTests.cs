using System.Text;
using System.Text.Json;
using Cpctl.Api.Contract.Resources;
using Cpctl.Cluster.Registries;
using Cpctl.NodeLocal.Registries;
using Cpctl.Pki.Tests;
using Cpctl.TestSupport;
using Cpctl.Updates.Releases;
using Cpctl.Updates.Releases.Publishing;

namespace Cpctl.Updates.Tests.Releases;

[Trait("Category", "Unit")]
public sealed class ReleaseIndexFetcherTests : IDisposable
{
    private static readonly DateTimeOffset Now = new(2026, 1, 1, 0, 0, 0, TimeSpan.Zero);
    private static readonly TestPublisher Publisher = new();
    private static readonly SignedReleaseIndex Signed = Publisher.Sign(TestPublisher.Index(Now, 7, TestPublisher.Release("v1.30.2", Now)));

    private readonly DirectoryInfo _folder = TemporaryFolder.CreateInMemory();
    private readonly FakeKubernetes _api = new();
    private TimeSpan _limit = TimeSpan.FromSeconds(60);

    public void Dispose() => _folder.Delete(recursive: true);

    [Theory]
    [InlineData(TestRegistry.Anonymous, "releases", false)]
    [InlineData(TestRegistry.Password, "releases", true)]
    [InlineData(TestRegistry.Token, "public/releases", false)]
    [InlineData(TestRegistry.Token, "private/releases", true)]
    public async Task Read_Artifact_LogsInAsTheRegistryAsks(string login, string repository, bool needsSecret)
    {
        using var registry = new TestRegistry(login);
        var source = await PublishAsync(registry, repository);
        if (needsSecret)
        {
            await RefusesAsync("401 Unauthorized", source);
            var secret = RegistryCredentialsSecret
                .Of(DockerConfigCredentials.Parse(registry.Credentials))
                .Deserialize(ApiJson.Default.Secret)!;
            await _api.CreateAsync(ResourceTypes.Secrets, secret, Cancellation);
        }

        Assert.Equal(7, await ReadAsync(source));
    }

    [Fact]
    public async Task Read_FaultOfARegistry_IsNamed()
    {
        using var registry = new TestRegistry(TestRegistry.Anonymous);
        var source = await PublishAsync(registry, "releases");
        registry.AddImage("etcd", "3", "etcd");

        await RefusesAsync("certificate", source, isTrusted: false);
        await RefusesAsync("no such index", source + "x");
        await RefusesAsync("has no file index.json", $"oci://{registry.Host}/etcd:3");
        registry.Replace(TestRegistry.DigestOf(Encoding.UTF8.GetString(Signed.Content)), "{}");
        await RefusesAsync($"has the digest {TestRegistry.DigestOf("{}")}", source);
    }

    [Theory]
    [InlineData("http://{0}/index.json")]
    [InlineData("oci://{0}/releases:stable")]
    public async Task Read_ServerSlowOrAway_SaysSo(string address)
    {
        var server = new TestServer(_ => null, OciArtifactAddress.HasOciScheme(address) ? TestRegistry.Certificate : null);
        var source = string.Format(null, address, server.Host);
        using (server)
        {
            _limit = TimeSpan.FromMilliseconds(200);
            await RefusesAsync("no complete answer", source);
        }

        _limit = TimeSpan.FromSeconds(60);
        await RefusesAsync("Connection refused", source);
    }

    [Theory]
    [InlineData(2, null)]
    [InlineData(3, "ended prematurely")]
    public async Task Read_AnswerCutShort_IsTriedThreeTimes(int failures, string? why)
    {
        using var server = new TestServer(request => Interlocked.Decrement(ref failures) >= 0 ? Files(request)[..^20] : Files(request));
        var source = $"http://{server.Host}/index.json";

        if (why is null)
            Assert.Equal(7, await ReadAsync(source));
        else
            await RefusesAsync(why, source);
    }

    [Fact]
    public async Task Read_WebServerWithoutTheSignature_IsNotSigned()
    {
        using var server = new TestServer(request =>
            request.Contains(".minisig", StringComparison.Ordinal) ? TestServer.Response(404) : Files(request)
        );

        await RefusesAsync("not signed", $"http://{server.Host}/index.json");
    }

    [Theory]
    [InlineData("/index.json", "/index.json.minisig")]
    [InlineData("/index.json?ref=main", "/index.json.minisig?ref=main")]
    [InlineData("/stable#top", "/stable.minisig")]
    [InlineData("/download?file=index.json", "/download?file=index.json.minisig")]
    public async Task Read_UrlWithAQueryOrFragment_FindsTheSignature(string index, string signature)
    {
        using var server = new TestServer(request =>
            request.Split(' ')[1] is var path && (path == index.Split('#')[0] || path == signature)
                ? Files(request)
                : TestServer.Response(404)
        );

        Assert.Equal(7, await ReadAsync($"http://{server.Host}{index}"));
    }

    [Fact]
    public async Task Read_TokenServiceWithoutTls_IsNotAsked()
    {
        using var server = new TestServer(
            _ => TestServer.Response(401, headers: "WWW-Authenticate: Bearer realm=\"http://127.0.0.1:1/token\"\r\n"),
            TestRegistry.Certificate
        );

        await RefusesAsync("no token service that uses https", $"oci://{server.Host}/releases:stable");
    }

    [Fact]
    public async Task Read_ChallengeAfterARedirectToAnotherHost_IsNotAnswered()
    {
        var asked = 0;
        using var other = new TestServer(
            _ =>
            {
                Interlocked.Increment(ref asked);
                return TestServer.Response(401, headers: "WWW-Authenticate: Bearer realm=\"https://127.0.0.1:1/token\"\r\n");
            },
            TestRegistry.Certificate
        );
        using var server = new TestServer(
            _ => TestServer.Response(307, headers: $"Location: https://{other.Host}/x\r\n"),
            TestRegistry.Certificate
        );

        await RefusesAsync("401 Unauthorized", $"oci://{server.Host}/releases:stable");
        Assert.Equal(1, asked);
    }

    private static string Files(string request) =>
        TestServer.Response(
            200,
            request.Contains(".minisig", StringComparison.Ordinal) ? Signed.Signature : Encoding.UTF8.GetString(Signed.Content)
        );

    private async Task<string> PublishAsync(TestRegistry registry, string repository)
    {
        var (file, target) = (Path.Combine(_folder.FullName, "index.json"), $"oci://{registry.Host}/{repository}:stable");
        await new FileReleaseIndexLocation(file).WriteAsync(Signed, Cancellation);
        using var channel = new ReleasePublisher(registry.CaFile, registry.CredentialsFile, new ImpatientTime(Now));
        await channel.PublishAsync(new(file, target, [Publisher.PublicKey]), _ => { }, Cancellation);
        return target;
    }

    private async Task<long> ReadAsync(string source, bool isTrusted = true)
    {
        var updates = new UpdatesSpec { Source = source, CaBundle = isTrusted ? TestRegistry.CaBundle : null };
        var signed = await new ReleaseIndexFetcher(_api, new ImpatientTime(Now)) { Limit = _limit }.ReadAsync(updates, Cancellation);
        return signed.Open([Publisher.PublicKey], seen: null, Now).Sequence;
    }

    private async Task RefusesAsync(string why, string source, bool isTrusted = true) =>
        Assert.Contains(
            why,
            (await Assert.ThrowsAsync<InvalidDataException>(() => ReadAsync(source, isTrusted))).Message,
            StringComparison.Ordinal
        );
}
