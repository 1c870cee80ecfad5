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
            p.Text.Contains("3.5.32 or later", StringComparison.Ordinal)
        );
}
