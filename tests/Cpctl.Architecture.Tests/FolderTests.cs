using System.Text.RegularExpressions;

namespace Cpctl.Architecture.Tests;

/// <summary>
/// The feature folders of a project use each other in one direction only. A feature folder includes its subfolders, and the files at the
/// root of a project count as one more. The test reads the sources, because an assembly does not show whose constants it uses.
/// </summary>
[Trait("Category", "Unit")]
public sealed partial class FolderTests
{
    public static TheoryData<string> Projects =>
        [
            .. Product.ProductProjects.Select(file => Path.GetRelativePath(Product.Root, file)),
            "tools/Cpctl.Simulation/Cpctl.Simulation.csproj",
        ];

    [Theory]
    [MemberData(nameof(Projects))]
    public void FeatureFolders_FormNoCycle(string project)
    {
        var uses = new FolderUses(RootNamespace(project), Sources(project).ToDictionary(file => file.Path, file => file.Text));

        Assert.True(uses.Cycle() is [], $"move a type, so that one of these goes:\n{string.Join('\n', uses.Cycle())}");
    }

    [Theory]
    [MemberData(nameof(Projects))]
    public void Namespaces_NameTheirFeatureFolder(string project)
    {
        var misplaced =
            from file in Sources(project)
            let expected = string.Join('.', file.Path.Split('/')[..^1].Take(1).Prepend(RootNamespace(project)))
            where
                Namespace().Match(file.Text) is { Success: true } declared
                && !$"{declared.Groups["name"].Value}.".StartsWith($"{expected}.", StringComparison.Ordinal)
            select file.Path;

        Assert.Empty(misplaced);
    }

    [Theory]
    [InlineData("using Shop.Orders;", true)]
    [InlineData("using static Shop.Orders.Open.Order;", true)]
    [InlineData("var order = new Orders.Open.Order();", true)]
    [InlineData("var till = new Till();", true)]
    [InlineData("var text = $\"{Till.Name}\";", true)]
    [InlineData("using Shop.OrdersOfOthers;", false)]
    [InlineData("/// <see cref=\"Shop.Orders.Open.Order\"/>", false)]
    [InlineData("var text = \"Till\" + shop.Till;", false)]
    public void Cycle_IsFound_HoweverTheCodeNamesTheFolder(string item, bool isCycle)
    {
        var files = new Dictionary<string, string>
        {
            ["Till.cs"] = "using Shop.Orders.Open;\npublic sealed class Till;",
            ["Orders/Open/Order.cs"] = "using Shop.Stock;\npublic sealed record Order;",
            ["Stock/Item.cs"] = item,
        };

        Assert.Equal(isCycle, new FolderUses("Shop", files).Cycle().Count > 0);
    }

    private static string RootNamespace(string project) => Path.GetFileNameWithoutExtension(project);

    private static IEnumerable<(string Path, string Text)> Sources(string project)
    {
        var folder = Path.Combine(Product.Root, Path.GetDirectoryName(project)!);
        return Product.Sources([folder]).Select(file => (Path.GetRelativePath(folder, file), File.ReadAllText(file)));
    }

    [GeneratedRegex(@"^namespace (?<name>[\w.]+);", RegexOptions.Multiline | RegexOptions.ExplicitCapture, matchTimeoutMilliseconds: 5000)]
    private static partial Regex Namespace();
}
