using System.Net;
using Cpctl.Api.Contract.Configuration;
using Cpctl.Api.Contract.Resources;
using CsCheck;

namespace Cpctl.Api.Tests.Contract.Configuration.Rules;

[Trait("Category", "Unit")]
public sealed class ControlPlaneRulesTests
{
    private static readonly ControlPlaneSpec Old = new()
    {
        Version = "v1.28.4",
        Etcd = new EtcdSpec { Version = "3.5.24-0" },
    };

    [Theory]
    [InlineData("v1.28.9", 0)]
    [InlineData("v1.28.0", 0)]
    [InlineData("v1.29.0", 0)]
    [InlineData("v1.30.0", 1)]
    [InlineData("v1.27.9", 1)]
    public void CheckChange_KubernetesVersion_MovesAtMostOneMinorUp(string version, int problems) =>
        Assert.Equal(problems, ControlPlaneRules.CheckChange(Old, Old with { Version = version }).Count);

    [Theory]
    [InlineData("3.5.26", 0)]
    [InlineData("3.6.6-0", 0)]
    [InlineData("3.4.30", 1)]
    public void CheckChange_EtcdVersion_NeverGoesBackAMinor(string version, int problems) =>
        Assert.Equal(problems, ControlPlaneRules.CheckChange(Old, Old with { Etcd = Old.Etcd with { Version = version } }).Count);

    [Fact]
    public void CheckChange_ImmutableFields_AllReported()
    {
        var changed = Old with
        {
            ClusterName = "other",
            Networking = new NetworkingSpec
            {
                PodSubnet = "10.0.0.0/16",
                ServiceSubnet = "10.1.0.0/16",
                DnsDomain = "other.local",
            },
        };

        Assert.Equal(
            ["spec.networking.podSubnet", "spec.networking.serviceSubnet", "spec.networking.dnsDomain", "spec.clusterName"],
            ControlPlaneRules.CheckChange(Old, changed).Select(problem => problem.Path)
        );
    }

    /// <summary>Pods hold tokens of the issuer that signs now: an API server that does not know it locks all of them out.</summary>
    [Theory]
    [InlineData("", "https://new", false)]
    [InlineData("", "https://new https://kubernetes.default.svc.cluster.local", true)]
    [InlineData("https://new https://kubernetes.default.svc.cluster.local", "https://new", true)]
    [InlineData("https://new", "", false)]
    [InlineData("https://new", "https://new", true)]
    public void CheckChange_Issuers_TheOneThatSignsNowStays(string from, string to, bool isAllowed)
    {
        ControlPlaneSpec With(string issuers) =>
            Old with
            {
                ApiServer = new ApiServerSpec { ServiceAccountIssuers = issuers.Split(' ', StringSplitOptions.RemoveEmptyEntries) },
            };

        var problems = ControlPlaneRules.CheckChange(With(from), With(to));

        Assert.Equal(isAllowed ? "" : "spec.apiServer.serviceAccountIssuers", string.Concat(problems.Select(problem => problem.Path)));
    }

    [Fact]
    public void CheckChange_AnythingElse_IsAllowed() =>
        Assert.Empty(
            ControlPlaneRules.CheckChange(
                Old,
                Old with
                {
                    ControlPlaneEndpoint = "lb:6443",
                    Rollout = new RolloutSpec { Paused = true },
                    Certificates = new CertificatesSpec { LeafValidity = "1h" },
                }
            )
        );

    [Theory]
    [InlineData("v1.21.0", "10.244.0.0/16,fd00:1::/56", "10.96.0.0/12,fd00:2::/108", null)]
    [InlineData("v1.21.0", "fd00:1::/56,10.244.0.0/16", "fd00:2::/108,10.96.0.0/12", null)]
    [InlineData("v1.20.2", "10.244.0.0/16,fd00:1::/56", "10.96.0.0/12,fd00:2::/108", "Use v1.21 or later")]
    [InlineData("v1.21.0", "10.244.0.0/16,fd00:1::/56", "fd00:2::/108,10.96.0.0/12", "in the same order")]
    [InlineData("v1.21.0", "10.244.0.0/16,fd00:1::/56", "10.96.0.0/12", "in the same order")]
    [InlineData("v1.21.0", "10.244.0.0/16,10.245.0.0/16", "10.96.0.0/12,10.112.0.0/12", "one address family")]
    [InlineData("v1.21.0", "10.244.0.0/16,fd00:1::/56", "10.96.0.0/12,fd00:1::/108", "fd00:1::/108 overlaps")]
    [InlineData("v1.21.0", "10.244.0.0/16,fd00:1::/64", "10.96.0.0/12,fd00:2::/108", "/64 is too small")]
    [InlineData("v1.21.0", "10.244.0.0/16,fd00:1::/56", "10.96.0.0/12,fd00:2::/100", "/100 is too large")]
    [InlineData("v1.21.0", "10.244.0.0/16,fd00:1::1/56", "10.96.0.0/12,fd00:2::/108", "Did you mean fd00:1::/56?")]
    public void Check_RangesOfBothFamilies_EachFollowsTheRulesOfItsFamily(string version, string pods, string services, string? problem)
    {
        var spec = Old with
        {
            Version = version,
            Networking = new NetworkingSpec { PodSubnet = pods, ServiceSubnet = services },
        };

        var found = ControlPlaneRules.Check(spec).Where(one => one.Path.StartsWith("spec.networking", StringComparison.Ordinal)).ToList();

        Assert.Equal(problem is null, found.Count == 0);
        if (problem is not null)
            Assert.All(found, one => Assert.Contains(problem, one.ToString(), StringComparison.Ordinal));
    }

    [Theory]
    [InlineData("v1.28.4", "spec.controllerManager.extraArgs.node-cidr-mask-size spec.kubelet.extraArgs.cloud-provider")]
    [InlineData("v1.29.0", "spec.controllerManager.extraArgs.node-cidr-mask-size")]
    public void Check_DualStack_RefusesFlagsThatKeepComponentsFromStarting(string version, string paths)
    {
        var spec = Old with
        {
            Version = version,
            Networking = new NetworkingSpec { PodSubnet = "10.244.0.0/16,fd00:1::/56", ServiceSubnet = "10.96.0.0/12,fd00:2::/108" },
            ControllerManager = new() { ExtraArgs = new Dictionary<string, string> { ["node_cidr_mask_size"] = "25" } },
            Kubelet = new KubeletSpec { ExtraArgs = new Dictionary<string, string> { ["cloud-provider"] = "external" } },
        };

        Assert.Equal(paths.Split(' '), ControlPlaneRules.Check(spec).Select(problem => problem.Path));
    }

    [Theory]
    [InlineData("10.244.0.0/16", "fd00::1", false)]
    [InlineData("fd00:1::/56", "192.168.1.10", false)]
    [InlineData("fd00:1::/56", "fd00::1", true)]
    [InlineData("10.244.0.0/16,fd00:1::/56", "192.168.1.10", true)]
    [InlineData("10.244.0.0/16,fd00:1::/56", "fd00::1", false)]
    [InlineData("fd00:1::/56,10.244.0.0/16", "192.168.1.10", false)]
    public void CheckNodeAddressFamily_OneFamilyOrBoth_IsThatOfTheFirstRange(string pods, string address, bool isRight)
    {
        var spec = Old with { Networking = new NetworkingSpec { PodSubnet = pods } };

        Assert.Equal(isRight, ControlPlaneRules.CheckNodeAddressFamily(spec, IPAddress.Parse(address)).Count == 0);
    }

    [Theory]
    [InlineData("10.244.3.1", "spec.networking.podSubnet")]
    [InlineData("10.96.0.10", "spec.networking.serviceSubnet")]
    public void CheckNodeAddress_InsideASubnet_IsAProblem(string address, string path) =>
        Assert.Equal(path, Assert.Single(ControlPlaneRules.CheckNodeAddress(Old, IPAddress.Parse(address))).Path);

    [Theory]
    [InlineData("10.0.0.10,fd00::a", "10.0.0.10", false)]
    [InlineData("10.0.0.10,fd00::a", "fd00::a", false)]
    [InlineData("10.0.0.10,fd00::a", "10.0.0.1", true)]
    public void CheckNodeAddress_VirtualAddress_IsNoNodes(string virtualAddress, string address, bool isRight)
    {
        var spec = Old with { VirtualIP = new VirtualIPSpec { Address = virtualAddress } };

        Assert.Equal(isRight, ControlPlaneRules.CheckNodeAddress(spec, IPAddress.Parse(address)).Count == 0);
    }

    [Fact]
    public void CheckVirtualAddress_OneOfTheNodes_IsAProblem()
    {
        var spec = Old with { VirtualIP = new VirtualIPSpec { Address = "10.0.0.10" } };

        Assert.Single(ControlPlaneRules.CheckVirtualAddress(spec, ["", "10.0.0.1", "10.0.0.10"]));
        Assert.Empty(ControlPlaneRules.CheckVirtualAddress(spec, ["10.0.0.1"]));
    }

    /// <summary>Everybody knows the API by it.</summary>
    [Theory]
    [InlineData("10.0.0.10:6443", null, false)]
    [InlineData("10.0.0.10:6443", "10.0.0.11", false)]
    [InlineData("10.0.0.10:6443", "10.0.0.10,fd00::a", true)]
    [InlineData("api.example.org:6443", null, true)]
    public void CheckChange_VirtualAddress_StaysWhileItIsTheEndpoint(string endpoint, string? next, bool isAllowed)
    {
        var present = Old with
        {
            ControlPlaneEndpoint = endpoint,
            VirtualIP = new VirtualIPSpec { Address = "10.0.0.10" },
        };
        var changed = present with { VirtualIP = next is null ? null : new VirtualIPSpec { Address = next } };

        Assert.Equal(isAllowed, ControlPlaneRules.CheckChange(present, changed).Count == 0);
    }

    [Fact]
    public void CheckNodeAddress_Outside_IsFine() => Assert.Empty(ControlPlaneRules.CheckNodeAddress(Old, IPAddress.Parse("192.168.1.10")));

    [Fact]
    public void IpRange_Overlap_IsThatOneContainsTheOthersStart() =>
        Gen.Select(GenRange, GenRange)
            .Seeded()
            .Sample(
                (a, b) =>
                {
                    Assert.True(IpRange.TryParse(a, out var first));
                    Assert.True(IpRange.TryParse(b, out var second));
                    var expected = first.Contains(Start(second)) || second.Contains(Start(first));

                    Assert.Equal(expected, first.Overlaps(second));
                    Assert.Equal(first.Overlaps(second), second.Overlaps(first));
                }
            );

    [Fact]
    public void IpRange_Normalised_IsTheSameRangeWithoutHostBits() =>
        GenRange
            .Seeded()
            .Sample(text =>
            {
                Assert.True(IpRange.TryParse(text, out var range));
                Assert.True(IpRange.TryParse(range.Normalised(), out var normal));

                Assert.False(normal.HasHostBits);
                Assert.True(normal.Contains(range.Written));
                Assert.Equal(range.HasHostBits, text != range.Normalised());
            });

    [Theory]
    [InlineData("10.1/16")]
    [InlineData("010.0.0.0/8")]
    [InlineData("10.0.0.0")]
    [InlineData("10.0.0.0/33")]
    [InlineData("10.0.0.0/-1")]
    [InlineData("fe80::1%eth0/64")]
    [InlineData("/8")]
    public void IpRange_OddForms_AreRefused(string text) => Assert.False(IpRange.TryParse(text, out _));

    // Few high bits, so that overlaps happen.
    private static Gen<string> GenRange =>
        Gen.Select(Gen.Byte[0, 3], Gen.Byte[0, 3], Gen.Byte, Gen.Int[0, 32]).Select((a, b, c, prefix) => $"10.{a}.{b}.{c}/{prefix}");

    private static IPAddress Start(IpRange range) => IPAddress.Parse(range.Normalised().Split('/')[0]);
}
