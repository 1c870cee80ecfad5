using System.Text;
using Cpctl.TestSupport;

namespace Cpctl.Cli.Tests.Release;

/// <summary>Tests copying releases between real image registries and archives.</summary>
[Trait("Category", "Unit")]
public sealed class ReleaseMirrorTests : IDisposable
{
    private const string Release = "--kubernetes v1.30.2 --etcd 3.5.31-0";
    private const string Layer = "etcd 3.5.31-0 for arm64";

    private readonly ReleaseFolder _folder = new();
    private readonly TestRegistry _registry = new();

    public ReleaseMirrorTests() => _registry.AddRelease("up", "v1.30.2", "3.5.31-0");

    private string Up => $"{_registry.Host}/up";

    private string Access => AccessTo(_registry);

    private string Trusted => $"{Access} --public-key {ReleaseFolder.Key}";

    private string Mirror => $"oci://{_registry.Host}/releases:stable --images-to {_registry.Host}/down {Trusted}";

    public void Dispose()
    {
        _registry.Dispose();
        _folder.Dispose();
    }

    [Fact]
    public async Task Publish_ThroughAnArchiveToAnotherRegistry_KeepsSignatureAndDigests()
    {
        var (cpctl, kubelet) = (_registry.AddImage("up/cpctl", "0.2.0", "cpctl"), _registry.AddImage("up/kubelet", "v1.30.2", "kubelet"));
        var dns = _registry.AddImage("up/coredns", "v1.11.1", "coredns");
        await _folder.BuildAsync("--kubernetes v1.30.1 --etcd 3.5.31-0");
        await _folder.BuildAsync($"{Release} --cpctl 0.2.0");
        await _folder.BuildAsync($"{Release} --image-repository {Up} {Access}");
        // What is pinned counts, not what has the tag by now.
        _registry.AddImage("up/cpctl", "0.2.0", "something else");
        var channel = $"oci://{_registry.Host}/releases:stable";
        await _folder.RunAsync($"publish ~/index.json {channel} {Trusted}");

        await _folder.RunAsync($"publish {channel} ~/site.tar --images-from {Up} --release v1.30.2 {Trusted}");
        var verified = await _folder.RunAsync($"verify ~/site.tar {Trusted}");
        using var site = new TestRegistry(TestRegistry.Token);
        var atSite = $"{AccessTo(site)} --public-key {ReleaseFolder.Key}";
        await _folder.RunAsync($"publish ~/site.tar oci://{site.Host}/releases:stable --images-to {site.Host}/k8s {atSite}");

        Assert.Matches(
            $@"kube-proxy:v1.30.2 .* left out.*\nkubelet:v1.30.2 +1 MB +yes +{kubelet}\ncpctl:0.2.0 +1 MB +yes +{cpctl}",
            verified
        );
        Assert.Matches($"coredns:v1.11.1 +1 MB +yes +{dns}", verified);
        Assert.Equal(dns, site.Tagged("k8s/coredns", "v1.11.1"));
        Assert.Equal(
            (cpctl, _registry.Tagged("up/etcd", "3.5.31-0")),
            (site.Tagged("k8s/cpctl", "0.2.0"), site.Tagged("k8s/etcd", "3.5.31-0"))
        );
        await _folder.RunAsync(
            $"publish oci://{site.Host}/releases:stable ~/again.tar --images-from {site.Host}/k8s --images-to {Up} --release v1.30.2 {atSite}"
        );
        Assert.Equal(
            await File.ReadAllBytesAsync(_folder["site.tar"], Cancellation),
            await File.ReadAllBytesAsync(_folder["again.tar"], Cancellation)
        );
    }

    [Fact]
    public async Task Publish_FaultyImages_PublishesNoIndexUntilTheyAreGood()
    {
        var publish = $"publish ~/index.json {Mirror} --images-from {Up}";
        await _folder.FailsAsync(
            1,
            "401 Unauthorized",
            $"build ~/index.json {Release} --image-repository {Up} --ca-file {_registry.CaFile}"
        );
        await _folder.FailsAsync(
            1,
            "cpctl has no image 0.2.0",
            $"build ~/index.json {Release} --cpctl 0.2.0 --image-repository {Up} {Access}"
        );
        await _folder.BuildAsync($"{Release} --image etcd@{TestRegistry.DigestOf("other")}");
        await _folder.FailsAsync(1, "which the release pins", publish);

        await _folder.BuildAsync($"{Release} --image-repository {Up} {Access}");
        await _folder.RunAsync($"{publish} --dry-run");
        _registry.Replace(TestRegistry.DigestOf(Layer), "a back door");
        await _folder.FailsAsync(3, "has the digest", publish);
        await _folder.FailsAsync(3, "has the digest", $"publish ~/index.json ~/site.tar --images-from {Up} {Trusted}");
        Assert.Equal((null, null), (_registry.Tagged("releases", "stable"), _registry.Tagged("down/etcd", "3.5.31-0")));
        Assert.Empty(Directory.GetFiles(_folder[""], "*site.tar*"));

        _registry.Replace(TestRegistry.DigestOf(Layer), Layer);
        await _folder.RunAsync(publish);
        Assert.NotNull(_registry.Tagged("releases", "stable"));
    }

    [Fact]
    public async Task Publish_DamagedArchive_IsRefused()
    {
        await _folder.BuildAsync($"{Release} --image-repository {Up} {Access}");
        await _folder.RunAsync($"publish ~/index.json ~/site.tar --images-from {Up} {Trusted}");
        var good = await File.ReadAllTextAsync(_folder["site.tar"], Encoding.Latin1, Cancellation);
        (string Why, string Content)[] faults =
        [
            ("not a complete archive", good[..(good.Length / 2)]),
            ("not a complete archive", good[..^1600]),
            ("not a complete archive", new string('x', 2000)),
            ("has the digest", good.Replace(Layer, Layer.ToUpperInvariant(), StringComparison.Ordinal)),
            ("has the digest", good.Replace("\"os\":\"linux\"", "\"os\":\"minix\"", StringComparison.Ordinal)),
            ("it was changed", good.Replace("\"sequence\": 1", "\"sequence\": 9", StringComparison.Ordinal)),
        ];

        foreach (var (why, content) in faults)
        {
            await File.WriteAllTextAsync(_folder["bad.tar"], content, Encoding.Latin1, Cancellation);
            await _folder.FailsAsync(3, why, $"verify ~/bad.tar {Trusted}");
            await _folder.FailsAsync(3, why, $"publish ~/bad.tar {Mirror}");
        }

        Assert.Null(_registry.Tagged("releases", "stable"));
    }

    [Fact]
    public async Task Publish_ToARegistry_ReplacesNeitherANewerIndexNorAnImage()
    {
        var channel = $"oci://{_registry.Host}/releases:stable";
        await _folder.BuildAsync(Release);
        await _folder.RunAsync($"publish ~/index.json ~/old {Trusted}");
        await _folder.BuildAsync("");
        await _folder.RunAsync($"publish ~/index.json {channel} {Trusted}");

        await _folder.FailsAsync(3, "newer than 1", $"publish ~/old {channel} {Trusted}");
        await _folder.FailsAsync(3, "not an index of releases", $"publish ~/index.json oci://{Up}/etcd:3.5.31-0 {Trusted}");
        Assert.Contains("sequence 2,", await _folder.RunAsync($"verify {channel} {Trusted}"), StringComparison.Ordinal);
    }

    private static string AccessTo(TestRegistry registry) => $"--ca-file {registry.CaFile} --credentials {registry.CredentialsFile}";
}
