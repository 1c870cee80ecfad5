using Cpctl.Api.Contract.Resources;
using Cpctl.Etcd.Versions;
using Cpctl.StaticPods.Validation;

namespace Cpctl.StaticPods.Tests.Revisions;

/// <summary>Which etcd may follow which, by the rules of a change and the known faults together.</summary>
[Trait("Category", "Unit")]
public sealed class EtcdStepTests
{
    [Fact]
    public void Check_EtcdThatFollowsKubernetes_CanAlwaysBeUpgraded()
    {
        var releases = Enumerable
            .Range(
                SupportedReleases.OldestKubernetesMinor,
                SupportedReleases.NewestKubernetesMinor - SupportedReleases.OldestKubernetesMinor + 1
            )
            .Select(minor => ReleaseVersion.Parse(new ControlPlaneSpec { Version = $"v1.{minor}.0" }.EtcdVersion))
            .ToArray();

        Assert.All(releases, release => Assert.Empty(EtcdVersionTable.KnownProblems(release)));
        Assert.All(releases.Zip(releases.Skip(1)), pair => Assert.True(IsAllowed(pair.First.ToString(), pair.Second.ToString())));
    }

    /// <summary>Running clusters depend on these: another value would restart their etcd when only cpctl is upgraded.</summary>
    [Theory]
    [InlineData("v1.33.4", "3.5.31-0")]
    [InlineData("v1.34.3", "3.6.11-0")]
    [InlineData("v1.37.0", "3.7.0-0")]
    public void EtcdVersion_NotInTheSpec_IsWhatReleasedBuildsChose(string kubernetes, string etcd) =>
        Assert.Equal(etcd, new ControlPlaneSpec { Version = kubernetes }.EtcdVersion);

    [Theory]
    [InlineData("3.5.30", "3.6.11", true)]
    [InlineData("3.5.26", "3.6.11", true)]
    [InlineData("3.5.25", "3.6.11", false)]
    [InlineData("3.4.23", "3.5.30", true)]
    [InlineData("3.4.23", "3.6.11", false)]
    [InlineData("3.5.30", "3.4.44", false)]
    [InlineData("3.6.11", "3.5.30", true)]
    [InlineData("3.6.11", "3.5.25", false)]
    [InlineData("3.6.11", "3.7.0", true)]
    [InlineData("3.6.10", "3.7.1", false)]
    [InlineData("3.7.1", "3.6.11", true)]
    [InlineData("3.7.1", "3.5.30", false)]
    [InlineData("3.5.30", "3.5.16", true)]
    [InlineData("3.5.30", "4.0.0", false)]
    public void Check_Pair_AllowedOrNot(string from, string to, bool allowed) => Assert.Equal(allowed, IsAllowed(from, to));

    /// <summary>An update has chosen a later patch than that of Kubernetes, so the effective spec always names a version.</summary>
    [Theory]
    [InlineData(null, false)]
    [InlineData("3.6.11", true)]
    public void Check_OlderEtcdOfAnUpdate_IsADowngradeOnlyWhenTheUserWroteOne(string? written, bool allowed)
    {
        var running = new ControlPlaneSpec
        {
            Version = "v1.36.2",
            Etcd = new EtcdSpec { Version = "3.7.1" },
        };
        var spec = running with
        {
            Updates = new UpdatesSpec(),
            Etcd = new EtcdSpec { Version = written },
        };
        var effective = EffectiveSpec.Of(spec, new UpdateTarget { Kubernetes = "v1.36.2", Etcd = "3.6.99" });

        Assert.Equal("3.6.99", effective.Etcd.Version);
        Assert.Equal(allowed, SpecRules.Check(effective, [running], []).All(problem => problem.Path != "spec.etcd.version"));
    }

    private static bool IsAllowed(string from, string to) =>
        SpecRules.Check(With(to), [With(from)], []).All(problem => problem.Path != "spec.etcd.version");

    private static ControlPlaneSpec With(string etcd)
    {
        var spec = new ControlPlaneSpec { Version = "v1.30.0" };
        return spec with { Etcd = spec.Etcd with { Version = etcd } };
    }
}
