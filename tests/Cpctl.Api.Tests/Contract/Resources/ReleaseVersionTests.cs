using Cpctl.Api.Contract.Configuration;
using Cpctl.Api.Contract.Resources;

namespace Cpctl.Api.Tests.Contract.Resources;

[Trait("Category", "Unit")]
public sealed class ReleaseVersionTests
{
    [Theory]
    [InlineData("v1.20.2", 1, 20, 2)]
    [InlineData("v1.30.0", 1, 30, 0)]
    [InlineData("v1.31.0-rc.1", 1, 31, 0)]
    [InlineData("v1.29.3+k3s1", 1, 29, 3)]
    [InlineData("3.5.24-0", 3, 5, 24)]
    [InlineData("v3.4.23", 3, 4, 23)]
    [InlineData("3.6.0-rc.1", 3, 6, 0)]
    [InlineData("3.5.30+git", 3, 5, 30)]
    public void Parse_ReleaseName_GivesItsNumbers(string text, int major, int minor, int patch)
    {
        var version = ReleaseVersion.Parse(text);

        Assert.Equal(new ReleaseVersion(major, minor, patch), version);
        Assert.Equal($"{major}.{minor}.{patch}", version.ToString());
    }

    [Theory]
    [InlineData("")]
    [InlineData("latest")]
    [InlineData("v1.20")]
    [InlineData("v1.20.2.1")]
    [InlineData("3.5")]
    [InlineData("3.5.x")]
    [InlineData("3.5.30 ")]
    [InlineData("3.5.30\n")]
    [InlineData("1.20.99999")]
    public void Parse_SomethingElse_Throws(string text) => Assert.Throws<FormatException>(() => ReleaseVersion.Parse(text));

    [Fact]
    public void Compare_ByNumbers_NotByText()
    {
        Assert.True(ReleaseVersion.Parse("v1.9.0") < ReleaseVersion.Parse("v1.20.0"));
        Assert.True(ReleaseVersion.Parse("v1.20.10") > ReleaseVersion.Parse("v1.20.9"));
        Assert.True(ReleaseVersion.Parse("3.5.9") < ReleaseVersion.Parse("3.5.30"));
    }

    [Theory]
    [InlineData("v1.21.0", "v1.20.9", true)]
    [InlineData("v1.20.9", "v1.20.0", false)]
    [InlineData("v1.20.0", "v1.21.0", false)]
    [InlineData("v2.0.0", "v1.21.0", true)]
    public void IsNewerMinorThan_LooksAtNoPatch(string one, string other, bool expected) =>
        Assert.Equal(expected, ReleaseVersion.Parse(one).IsNewerMinorThan(ReleaseVersion.Parse(other)));

    /// <summary>A spec is stricter than what programs say about themselves.</summary>
    [Theory]
    [InlineData("v1.20.2", true, false)]
    [InlineData("1.20.2", false, true)]
    [InlineData("v1.20.2-rc.1", false, false)]
    [InlineData("3.5.24-0", false, true)]
    [InlineData("3.5.24-rc.1", false, false)]
    [InlineData("v3.5.24", true, false)]
    public void SpecVersions_HaveTheFormOfTheCrd(string text, bool kubernetes, bool etcd)
    {
        Assert.Equal(kubernetes, VersionRules.IsKubernetesVersion(text));
        Assert.Equal(etcd, VersionRules.IsEtcdVersion(text));
    }
}
