using System.Xml.Linq;

namespace Cpctl.Architecture.Tests;

/// <summary>Each project lists exactly the projects that it uses, and docs/architecture.md shows the graph that results.</summary>
[Trait("Category", "Unit")]
public sealed class ArrowTests
{
    public static TheoryData<string> Assemblies => [.. Product.Names];

    /// <summary>A constant is copied into its user and leaves no reference, so a project is not listed for constants alone.</summary>
    [Theory]
    [MemberData(nameof(Assemblies))]
    public void Project_Lists_ExactlyWhatItsAssemblyReferences(string name)
    {
        var project = Product.ProductProjects.Single(file => AssemblyOf(file) == name);
        var used = Product
            .Assemblies[Array.IndexOf(Product.Names, name)]
            .GetReferencedAssemblies()
            .Select(reference => reference.Name!)
            .Where(reference => reference.StartsWith("cpctl", StringComparison.OrdinalIgnoreCase));

        Assert.Equal(Listing(used), Listing(References(project).Select(AssemblyOf)));
    }

    [Fact]
    public void Manual_Shows_WhatEachProjectBuildsOn()
    {
        var page = File.ReadAllText(Path.Combine(Product.Root, "docs", "architecture.md"));

        Assert.All(Product.ProductProjects, project => Assert.Contains(RowOf(project), page, StringComparison.Ordinal));
    }

    [Theory]
    [MemberData(nameof(Assemblies))]
    public void Assembly_Types_LiveInItsOwnNamespace(string name)
    {
        var assembly = Product.Assemblies[Array.IndexOf(Product.Names, name)];
        var expected = name == "cpctl" ? "Cpctl.Cli" : name;

        // Top-level statements put Program outside any namespace; generated protocol code has its own.
        Assert.Empty(
            Product
                .WrittenTypes(assembly)
                .Where(type =>
                    type is { Name: not "Program", Namespace: { } ns } && !$"{ns}.".StartsWith($"{expected}.", StringComparison.Ordinal)
                )
                .Select(type => type.FullName)
        );
    }

    [Fact]
    public void ProductProjects_Reference_NeitherTestsNorTools()
    {
        var references = Product
            .ProductProjects.SelectMany(file =>
                XDocument
                    .Load(file)
                    .Descendants("ProjectReference")
                    .Select(reference => (File: file, Target: (string?)reference.Attribute("Include") ?? ""))
            )
            .Where(reference =>
                reference.Target.Contains("tests/", StringComparison.Ordinal)
                || reference.Target.Contains("tools/", StringComparison.Ordinal)
            );

        Assert.Equal(Product.Names.Length, Product.ProductProjects.Count());
        Assert.Empty(references);
    }

    [Fact]
    public void ProductProjects_OpenTheirInternals_OnlyToTestsAndTheSimulation()
    {
        var friends = Product.ProductProjects.SelectMany(file =>
            XDocument.Load(file).Descendants("InternalsVisibleTo").Select(friend => (string?)friend.Attribute("Include"))
        );

        Assert.All(friends.Where(friend => friend != "Cpctl.Simulation"), friend =>
            Assert.EndsWith(".Tests", friend, StringComparison.Ordinal)
        );
    }

    [Fact]
    public void ProductProjects_Each_HaveATestProjectInTheSolution()
    {
        var solution = File.ReadAllText(Path.Combine(Product.Root, "ControlPlane.sln"));

        Assert.All(Product.ProductProjects, project =>
        {
            var name = Path.GetFileNameWithoutExtension(project).Replace(".Contract", "", StringComparison.Ordinal) + ".Tests";
            var tests = Path.Combine(Product.Root, "tests", name, name + ".csproj");

            Assert.True(File.Exists(tests), $"{FolderOf(project)} has no test project: add {tests}.");
            Assert.Contains(project, Below(tests), StringComparer.Ordinal);
            Assert.Contains($@"tests\{name}\{name}.csproj", solution, StringComparison.Ordinal);
        });
    }

    /// <summary>The beginning of a project's row in the manual, which omits the references that follow from others.</summary>
    private static string RowOf(string project)
    {
        var references = References(project);
        var nearest = references.Except(references.SelectMany(Below), StringComparer.Ordinal).Select(FolderOf);
        return $"| `{FolderOf(project)}` | {Listing(nearest.DefaultIfEmpty("nothing"))} |";
    }

    private static IEnumerable<string> Below(string project)
    {
        var found = new List<string> { project };
        for (var next = 0; next < found.Count; next++)
            found.AddRange(References(found[next]).Except(found, StringComparer.Ordinal).ToArray());
        return found.Skip(1);
    }

    private static string[] References(string project) =>
        [
            .. XDocument
                .Load(project)
                .Descendants("ProjectReference")
                .Select(reference => Path.GetFullPath(reference.Attribute("Include")!.Value, Path.GetDirectoryName(project)!)),
        ];

    private static string AssemblyOf(string project) => XDocument.Load(project).Descendants("AssemblyName").Single().Value;

    private static string FolderOf(string project) => Path.GetRelativePath(Product.Root, project).Split('/')[0];

    private static string Listing(IEnumerable<string> names) => string.Join(", ", names.Order(StringComparer.Ordinal));
}
