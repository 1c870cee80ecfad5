using Cpctl.Bootstrap.Preflight;

namespace Cpctl.Bootstrap.Tests.Preflight;

[Trait("Category", "Unit")]
public sealed class PreflightCatalogTests
{
    [Fact]
    public void All_HasEveryCheckThatIsDefined()
    {
        var defined =
            from type in typeof(PreflightCheck).Assembly.GetTypes()
            from property in type.GetProperties()
            where property.PropertyType == typeof(PreflightCheck) && property.GetMethod!.IsStatic
            select ((PreflightCheck)property.GetValue(null)!).Name;

        Assert.Equal(defined.Order(StringComparer.Ordinal), PreflightCatalog.All.Select(check => check.Name).Order(StringComparer.Ordinal));
    }

    [Fact]
    public void Adoption_RunsWhatANodeOfKubeadmCanFail() =>
        Assert.Equal(
            ["runtime", "nft", "mount-options", "firewall"],
            PreflightCatalog.All.Where(check => check.IsForAdoption).Select(check => check.Name)
        );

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
