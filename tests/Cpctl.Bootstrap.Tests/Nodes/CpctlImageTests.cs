using Cpctl.Api.Contract;
using Cpctl.Api.Contract.Resources;
using Cpctl.Bootstrap.Nodes;
using Cpctl.NodeLocal.Tests;
using Cpctl.NodeLocal.Tests.Host;

namespace Cpctl.Bootstrap.Tests.Nodes;

[Trait("Category", "Unit")]
public sealed class CpctlImageTests
{
    private const string Released = "registry.example.org/cpctl:0.1.0@sha256:5f1e";

    [Theory]
    [InlineData("local/cpctl:0.1.0", true)]
    [InlineData("registry:5000/a/cpctl:0.1.0-5f1e", true)]
    [InlineData("local/cpctl:0.1.01", false)]
    [InlineData("local/cpctl:0.2.0", false)]
    [InlineData("local/mycpctl:0.1.0", false)]
    [InlineData("local/cpctl", false)]
    public void IsOfVersion_Tag_ComparesNameAndVersion(string tag, bool expected) =>
        Assert.Equal(expected, CpctlImage.IsOfVersion(tag, "0.1.0"));

    [Fact]
    public async Task Find_OneMatches_IsIt() =>
        Assert.Equal("local/cpctl:0.1.0-a", await FindAsync("registry.k8s.io/etcd:3", "local/cpctl:0.1.0-a", "local/cpctl:0.0.9"));

    [Fact]
    public async Task Find_ThePackagesImageBesideAnotherBuild_IsThePackages() =>
        Assert.Equal("cpctl.invalid/cpctl:0.1.0", await FindAsync("local/cpctl:0.1.0-a", "cpctl.invalid/cpctl:0.1.0"));

    [Theory]
    [InlineData("no image")]
    [InlineData("several images", "local/cpctl:0.1.0-a", "local/cpctl:0.1.0-b")]
    public async Task Find_NoneOrSeveral_SaysWhatToSet(string what, params string[] images)
    {
        var error = await Assert.ThrowsAsync<CpctlException>(() => FindAsync(images));
        Assert.Equal(ExitCode.BadInput, error.Code);
        Assert.Contains(what, error.What, StringComparison.Ordinal);
        Assert.Contains("spec.images.cpctl", error.Remedy, StringComparison.Ordinal);
    }

    [Theory]
    [InlineData("local/cpctl:0.1.0", "local/cpctl:0.1.0")]
    [InlineData(Released)]
    [InlineData(Released, "local/cpctl:0.0.9")]
    [InlineData(Released, "local/cpctl:0.1.0-a", "local/cpctl:0.1.0-b")]
    [InlineData("registry.example.org/cpctl:0.1.0", "local/cpctl:0.1.0-a", "registry.example.org/cpctl:0.1.0")]
    public async Task Find_Release_TakesWhatIsLoadedElseItsRegistry(string expected, params string[] images) =>
        Assert.Equal(expected, await FindAsync(images, Released));

    [Theory]
    [InlineData("local/cpctl:spec", "local/cpctl:status", true, "local/cpctl:spec")]
    [InlineData(null, "local/cpctl:status", true, "local/cpctl:status")]
    [InlineData(null, null, true, "local/cpctl:0.1.0")]
    [InlineData(null, "local/cpctl:status", false, "local/cpctl:status")]
    [InlineData(null, null, false, null)]
    public async Task OfCluster_JoiningNode_BeginsWithWhatTheClusterRuns(string? spec, string? status, bool isWorker, string? expected)
    {
        var cri = new FakeCri();
        cri.Images.Add("local/cpctl:0.1.0");
        var cluster = new ControlPlane
        {
            Spec = new ControlPlaneSpec { Images = new ImagesSpec { Cpctl = spec } },
            Status = new ControlPlaneStatus { CpctlImage = status },
        };

        Assert.Equal(
            expected,
            await CpctlImage.OfClusterAsync(cluster, isWorker, cri, "0.1.0", released: null, TestContext.Current.CancellationToken)
        );
    }

    [Fact]
    public void Released_FileBesideTheProgram_AddsTheDigest()
    {
        using var root = new TemporaryNode();
        var program = Path.Combine(root.Paths.Root, "bin/cpctl");
        Assert.Null(ReleasedImage.Of(null, "0.1.0", program));
        Assert.Equal("registry.example.org/cpctl:0.1.0", ReleasedImage.Of("registry.example.org/cpctl", "0.1.0", program));

        TemporaryNode.Write(Path.Combine(root.Paths.Root, ReleasedImage.DigestFile), "sha256:5f1e\n");
        Assert.Equal("registry.example.org/cpctl:0.1.0@sha256:5f1e", ReleasedImage.Of("registry.example.org/cpctl", "0.1.0", program));
    }

    [Fact]
    public void ArchiveOf_AnInstalledProgram_IsBelowItsPrefix()
    {
        using var root = new TemporaryNode();
        var program = Path.Combine(root.Paths.Root, "usr/bin/cpctl");
        Assert.Null(ReleasedImage.ArchiveOf(program));

        var archive = TemporaryNode.Write(Path.Combine(root.Paths.Root, "usr/share/cpctl/image.tar"));
        Assert.Equal(archive, ReleasedImage.ArchiveOf(program));
    }

    private static Task<string> FindAsync(params string[] images) => FindAsync(images, released: null);

    private static Task<string> FindAsync(string[] images, string? released)
    {
        var cri = new FakeCri();
        cri.Images.AddRange(images);
        return CpctlImage.FindAsync(cri, "0.1.0", released, TestContext.Current.CancellationToken);
    }
}
