using Cpctl.Api.Contract;
using Cpctl.Api.Contract.Resources;
using Cpctl.Bootstrap.NodeImages;
using Cpctl.NodeLocal;
using Cpctl.NodeLocal.Cri;
using Cpctl.NodeLocal.Registries;
using Cpctl.NodeLocal.Tests;
using Cpctl.NodeLocal.Tests.Host;

namespace Cpctl.Bootstrap.Tests.NodeImages;

[Trait("Category", "Unit")]
public sealed class NeededImagesTests
{
    private const string Cpctl = "registry.example.org/cpctl:0.1.0@sha256:5f1e";

    private const string Pause = "registry.example.org/pause:3.10";

    private readonly FakeCri _cri = new()
    {
        Images = { "registry.example.org/etcd:3.5.30" },
        Settings = new ReportedRuntimeConfig { SandboxImage = "registry.example.org/pause:3.9" },
    };

    [Fact]
    public async Task List_Configuration_NamesEachImageOnceWithWhatIsKnown()
    {
        var images = await ListAsync(Cpctl, "registry.example.org/cni:1", "registry.example.org/cni:1");
        Assert.Equal(
            [
                "registry.example.org/etcd:3.5.30",
                "registry.example.org/kube-apiserver:v1.20.2",
                "registry.example.org/kube-controller-manager:v1.20.2",
                "registry.example.org/kube-scheduler:v1.20.2",
                "registry.example.org/kube-proxy:v1.20.2",
                Cpctl,
                Pause,
                "registry.example.org/pause:3.9",
                "registry.example.org/cni:1",
            ],
            images.Select(image => image.Name)
        );
        Assert.Equal([images[0]], images.Where(image => image.IsPresent is true));
        Assert.Equal("sha256:5f1e", images.Single(image => image.Digest is not null).Digest);
    }

    [Fact]
    public async Task List_NoRuntime_TellsWhatTheConfigurationSays()
    {
        _cri.Fault = new CriException("no socket", isUnreachable: true);
        var images = await ListAsync(Cpctl);
        Assert.Equal(7, images.Count);
        Assert.All(images, image => Assert.Null(image.IsPresent));
        Assert.Equal(ExitCode.BadInput, (await Assert.ThrowsAsync<CpctlException>(() => ListAsync(cpctl: null))).Code);
    }

    [Fact]
    public async Task Pull_SomeAreThere_PullsTheOthersWithTheirCredentials()
    {
        var said = new List<string>();
        using var node = new TemporaryNode();
        TemporaryNode.Write(node.Paths.RegistryCredentialsFile, """{"auths": {"registry.example.org": {"auth": "dTpw"}}}""");
        await new RuntimeImagePuller(new ImagePuller(_cri, node.Paths.RegistryCredentialsFile)).PullAsync(
            [
                new NeededImage("registry.example.org/a:1", null, IsPresent: true),
                new NeededImage("registry.example.org/b:1", null, IsPresent: false),
            ],
            said.Add,
            Cancellation
        );
        Assert.Equal(("registry.example.org/b:1", "dTpw"), Assert.Single(_cri.Pulled.Select(pull => (pull.Image, pull.Credentials?.Auth))));
        Assert.Equal(["present registry.example.org/a:1", "pulled  registry.example.org/b:1"], said);
    }

    [Fact]
    public async Task Pull_RegistryRefuses_TriesAllAndQuotesIt()
    {
        _cri.Fault = new CriException("401 Unauthorized", isUnreachable: false);
        NeededImage[] images = [new("a.example.org/a:1", null, IsPresent: false), new("b.example.org/b:1", null, IsPresent: false)];
        var error = await Assert.ThrowsAsync<CpctlException>(() =>
            new RuntimeImagePuller(new ImagePuller(_cri, "/nonexistent.json")).PullAsync(images, _ => { }, Cancellation)
        );
        Assert.Equal(2, _cri.Pulled.Count);
        Assert.Contains("2 of 2", error.What, StringComparison.Ordinal);
        Assert.Contains("401 Unauthorized", error.Why, StringComparison.Ordinal);
        Assert.Contains("there is no /nonexistent.json", error.Why, StringComparison.Ordinal);
    }

    private Task<IReadOnlyList<NeededImage>> ListAsync(string? cpctl, params string[] further)
    {
        var spec = new ControlPlaneSpec
        {
            Version = "v1.20.2",
            ImageRepository = "registry.example.org",
            Etcd = new EtcdSpec { Version = "3.5.30" },
            Images = new ImagesSpec { Cpctl = cpctl, Pause = Pause },
        };
        return new NeededImages(new FakeHost(), _cri, new NodePaths("/")).ListAsync(
            new ControlPlane { Spec = spec },
            further,
            Cancellation
        );
    }
}
