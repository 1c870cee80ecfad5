using Cpctl.Bootstrap.Preflight;
using Cpctl.Bootstrap.Tests.Host;

namespace Cpctl.Bootstrap.Tests.Preflight;

[Trait("Category", "Unit")]
public sealed class PreflightCatalogTests
{
    [Fact]
    public void All_IsWhatRuns() =>
        Assert.Equal(PreflightCatalog.All, PreflightChecks.Standard(new FakeHost(), new FakeCri(), TimeProvider.System).Descriptions);

    [Fact]
    public void Names_AreDistinctAndCanBeTyped() =>
        Assert.All(PreflightCatalog.All, check =>
            Assert.Matches("^[a-z]+(-[a-z]+)*$", Assert.Single(PreflightCatalog.All, other => other.Name == check.Name).Name)
        );

    [Theory]
    [InlineData("swap", null)]
    [InlineData("swapp", "Did you mean swap?")]
    [InlineData("everything", "These can be ignored: other-kubernetes, ports, ")]
    [InlineData("etcd-data", "etcd-data can't be ignored: cpctl would overwrite")]
    [InlineData("node-name", "node-name can't be ignored: no node can work without it")]
    public void Objection_Name_SaysWhatIsWrongWithIt(string name, string? expected)
    {
        var objection = PreflightCatalog.ValidateIgnoredName(name);
        if (expected is null)
            Assert.Null(objection);
        else
            Assert.Contains(expected, objection, StringComparison.Ordinal);
    }
}
