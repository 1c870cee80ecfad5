using Cpctl.Api.Contract.Resources;

namespace Cpctl.Api.Tests.Contract.Resources;

[Trait("Category", "Unit")]
public sealed class EffectiveSpecTests
{
    private const string Digest = "sha256:5f1e";

    private static readonly UpdateTarget Target = new()
    {
        Kubernetes = "v1.30.4",
        Etcd = "3.5.31-0",
        Images = [$"kube-scheduler@{Digest}", $"etcd@{Digest}"],
    };

    [Theory]
    [InlineData("v1.30.2", "3.5.30", "v1.30.4", "3.5.31-0")]
    [InlineData("v1.30.2", null, "v1.30.4", "3.5.31-0")]
    [InlineData("v1.30.4", "3.5.31", "v1.30.4", "3.5.31")]
    [InlineData("v1.30.5", "3.5.32", "v1.30.5", "3.5.32")]
    [InlineData("v1.31.0", "3.6.11", "v1.31.0", "3.6.11")]
    [InlineData("v1.29.9", "3.4.44", "v1.30.4", "3.5.31-0")]
    [InlineData("no version", "none", "no version", "none")]
    public void Of_Versions_AreRaisedAndNeverLowered(string kubernetes, string? etcd, string expected, string expectedEtcd)
    {
        var spec = EffectiveSpec.Of(Spec(kubernetes, etcd), Target);

        Assert.Equal((expected, expectedEtcd), (spec.Version, spec.EtcdVersion));
        var again = EffectiveSpec.Of(spec, Target);
        Assert.Equal((spec.Version, spec.EtcdVersion, spec.Images), (again.Version, again.EtcdVersion, again.Images));
    }

    [Fact]
    public void Of_ReleaseThatPinsCoreDns_NamesItsImageWithTheDigest() =>
        Assert.Equal(
            $"registry.k8s.io/coredns/coredns:v1.11.1@{Digest}",
            EffectiveSpec
                .Of(Spec("v1.30.2", null) with { ImageRepository = "registry.k8s.io" }, Target with { Images = [$"coredns@{Digest}"] })
                .Images.CoreDNS
        );

    [Fact]
    public void Of_EtcdThatFollowsKubernetes_IsTheReleasesAndNotTheNextDefault() =>
        Assert.Equal("3.5.33", EffectiveSpec.Of(Spec("v1.33.1", null), new() { Kubernetes = "v1.34.0", Etcd = "3.5.33" }).EtcdVersion);

    [Theory]
    [InlineData(null, "r/cpctl:0.2.0")]
    [InlineData("r/cpctl:0.1.0-5f1e", "r/cpctl:0.2.0")]
    [InlineData("r/cpctl:0.3.0", "r/cpctl:0.3.0")]
    [InlineData("r/cpctl:mine", "r/cpctl:mine")]
    public void Of_ImageOfCpctl_IsRaisedAndNeverLowered(string? written, string expected)
    {
        var spec = Spec("v1.30.2", null) with { Images = new ImagesSpec { Cpctl = written } };

        Assert.Equal(expected, EffectiveSpec.Of(spec, Target with { CpctlImage = "r/cpctl:0.2.0" }).Images.Cpctl);
    }

    [Theory]
    [InlineData("v1.30.2", "v1.30.3", "v1.30.3")]
    [InlineData("v1.30.2", null, $"v1.30.4@{Digest}")]
    [InlineData("v1.30.4", "v1.30.3", $"v1.30.4@{Digest}")]
    [InlineData("v1.30.5", "v1.30.3", null)]
    public void Of_KubeletsThatFailed_StayBehindUntilTheSpecNamesTheVersion(string written, string? kept, string? expected) =>
        Assert.Equal(
            expected,
            EffectiveSpec.Of(Spec(written, null), Target with { KubeletTag = kept, Images = [$"kubelet@{Digest}"] }).KubeletTag()
        );

    [Fact]
    public void Of_Digests_BelongToTheTargetsVersions()
    {
        var raised = EffectiveSpec.Of(Spec("v1.30.2", "3.5.30"), Target).Images;
        Assert.Equal($"registry.k8s.io/kube-scheduler:v1.30.4@{Digest}", raised.Scheduler);
        Assert.Equal($"registry.k8s.io/etcd:3.5.31-0@{Digest}", raised.Etcd);
        Assert.Null(raised.ApiServer);

        var later = EffectiveSpec.Of(Spec("v1.30.5", "3.5.32"), Target).Images;
        Assert.Equal((null, null), (later.Scheduler, later.Etcd));

        var own = Spec("v1.30.2", "3.5.30") with { Images = new ImagesSpec { Scheduler = "mirror/scheduler:v1.30.2" } };
        Assert.Equal("mirror/scheduler:v1.30.2", EffectiveSpec.Of(own, Target).Images.Scheduler);
    }

    [Fact]
    public void Of_WithoutUpdatesInTheSpec_IsTheSpec()
    {
        var spec = Spec("v1.30.2", "3.5.30") with { Updates = null };
        Assert.Same(spec, EffectiveSpec.Of(spec, Target));

        var controlPlane = new ControlPlane { Spec = Spec("v1.30.2", "3.5.30"), Status = new ControlPlaneStatus() };
        Assert.Same(controlPlane, EffectiveSpec.Of(controlPlane));
    }

    private static ControlPlaneSpec Spec(string kubernetes, string? etcd) =>
        new()
        {
            Version = kubernetes,
            Etcd = new EtcdSpec { Version = etcd },
            Updates = new UpdatesSpec(),
        };
}
