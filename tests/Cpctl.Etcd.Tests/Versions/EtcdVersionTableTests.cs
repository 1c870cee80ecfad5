using Cpctl.Api.Contract.Resources;
using Cpctl.Etcd.Versions;

namespace Cpctl.Etcd.Tests.Versions;

[Trait("Category", "Unit")]
public sealed class EtcdVersionTableTests
{
    [Theory]
    [InlineData("3.4.23", "/metrics", "/health?exclude=NOSPACE")]
    [InlineData("3.4.28", "/metrics", "/health?exclude=NOSPACE")]
    [InlineData("3.4.29", "/livez", "/readyz")]
    [InlineData("3.5.3", "/health?serializable=true&exclude=NOSPACE", "/health?exclude=NOSPACE")]
    [InlineData("3.5.10", "/health?serializable=true&exclude=NOSPACE", "/health?exclude=NOSPACE")]
    [InlineData("3.5.11", "/livez", "/readyz")]
    [InlineData("3.6.11", "/livez", "/readyz")]
    public void HealthPaths_Release_WhatItServes(string version, string liveness, string readiness) =>
        Assert.Equal(new EtcdHealthPaths(liveness, readiness), EtcdVersionTable.HealthPaths(ReleaseVersion.Parse(version)));

    [Theory]
    [InlineData("3.3.27", true)]
    [InlineData("3.4.7", true)]
    [InlineData("3.4.44", null)]
    [InlineData("3.4.23", false)]
    [InlineData("3.5.0", true)]
    [InlineData("3.5.2", true)]
    [InlineData("3.5.16", false)]
    [InlineData("3.5.30", null)]
    [InlineData("3.6.3", true)]
    [InlineData("3.6.11", null)]
    [InlineData("3.7.1", null)]
    [InlineData("3.8.0", false)]
    public void KnownProblems_Release_RefusedWarnedOrFine(string version, bool? mustRefuse)
    {
        var problems = EtcdVersionTable.KnownProblems(ReleaseVersion.Parse(version));

        Assert.Equal(mustRefuse, problems.Count == 0 ? null : problems[0].MustRefuse);
    }

    [Fact]
    public void KnownProblems_LosesLearnerPromotions_SaysWhatToDo() =>
        Assert.Contains(EtcdVersionTable.KnownProblems(ReleaseVersion.Parse("3.5.16")), p =>
            p.Text.Contains("3.5.26 or later", StringComparison.Ordinal)
        );

    [Fact]
    public void UpgradeProblem_EtcdThatFollowsKubernetes_CanAlwaysBeUpgraded()
    {
        var releases = Enumerable
            .Range(
                SupportedReleases.OldestKubernetesMinor,
                SupportedReleases.NewestKubernetesMinor - SupportedReleases.OldestKubernetesMinor + 1
            )
            .Select(minor => ReleaseVersion.Parse(new ControlPlaneSpec { Version = $"v1.{minor}.0" }.EtcdVersion))
            .ToArray();

        Assert.All(releases, release => Assert.Empty(EtcdVersionTable.KnownProblems(release)));
        Assert.All(releases.Zip(releases.Skip(1)), pair => Assert.Null(EtcdVersionTable.UpgradeProblem(pair.First, pair.Second)));
    }

    [Theory]
    [InlineData("3.5.30", "3.6.11", true)]
    [InlineData("3.5.26", "3.6.11", true)]
    [InlineData("3.5.25", "3.6.11", false)]
    [InlineData("3.4.23", "3.5.30", true)]
    [InlineData("3.4.23", "3.6.11", false)]
    [InlineData("3.5.30", "3.4.44", false)]
    [InlineData("3.6.11", "3.5.30", true)]
    [InlineData("3.6.11", "3.5.25", false)]
    [InlineData("3.7.1", "3.6.11", true)]
    [InlineData("3.7.1", "3.5.30", false)]
    [InlineData("3.5.30", "3.5.16", true)]
    [InlineData("3.5.30", "4.0.0", false)]
    public void UpgradeProblem_Pair_AllowedOrNot(string from, string to, bool allowed) =>
        Assert.Equal(allowed, EtcdVersionTable.UpgradeProblem(ReleaseVersion.Parse(from), ReleaseVersion.Parse(to)) is null);
}
