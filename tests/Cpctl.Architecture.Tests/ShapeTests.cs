using System.Reflection;
using Microsoft.Extensions.Logging;

namespace Cpctl.Architecture.Tests;

/// <summary>Sealed by default, public only where another assembly needs it, files small enough to read.</summary>
[Trait("Category", "Unit")]
public sealed class ShapeTests
{
    private const int LongestFile = 350;
    private const int LongestTest = 500;
    private const int MostParameters = 10;

    public static TheoryData<string> Libraries => [.. Product.Names.Except(["cpctl"])];

    [Fact]
    public void Classes_AreSealedAbstractOrInheritedFrom()
    {
        var types = Product.Assemblies.SelectMany(Product.WrittenTypes).ToArray();
        var bases = types
            .Select(type => type.BaseType)
            .Select(type => type is { IsGenericType: true } ? type.GetGenericTypeDefinition() : type)
            .ToHashSet();

        Assert.Empty(
            types
                .Where(type => type is { IsClass: true, IsSealed: false, IsAbstract: false, Name: not "Program" } && !bases.Contains(type))
                .Select(type => type.FullName)
        );
    }

    [Fact]
    public void LogMessages_HaveAnIdOfTheirOwn()
    {
        var messages = Product
            .Assemblies.SelectMany(Product.WrittenTypes)
            .SelectMany(type =>
                type.GetMethods(
                    BindingFlags.Static | BindingFlags.Instance | BindingFlags.Public | BindingFlags.NonPublic | BindingFlags.DeclaredOnly
                )
            )
            .Select(method => (method, Id: method.GetCustomAttribute<LoggerMessageAttribute>()?.EventId))
            .Where(message => message.Id is not null)
            .ToArray();

        Assert.NotEmpty(messages);
        Assert.Empty(
            messages
                .GroupBy(message => message.Id)
                .Where(group => group.Count() > 1)
                .Select(group =>
                    $"{group.Key}: {string.Join(", ", group.Select(message => $"{message.method.DeclaringType!.Name}.{message.method.Name}"))}"
                )
        );
    }

    [Fact]
    public void Executable_ExportsNothing() =>
        Assert.Empty(Product.Assemblies[^1].GetExportedTypes().Where(type => type.Name != "Program").Select(type => type.FullName));

    [Theory]
    [MemberData(nameof(Libraries))]
    public void PublicTypes_AreNeededByAnotherAssembly(string name)
    {
        var unneeded = PublicSurface
            .Unneeded(Product.Assemblies[Array.IndexOf(Product.Names, name)])
            .Select(type => type.FullName!)
            .Order(StringComparer.Ordinal);

        Assert.True(!unneeded.Any(), $"make these internal: {string.Join(", ", unneeded)}");
    }

    [Fact]
    public void Names_SayWhatAThingIs()
    {
        string[] vague = ["Utils", "Util", "Helper", "Helpers", "Manager", "Common", "Misc"];

        Assert.Empty(
            Product
                .Assemblies.SelectMany(Product.WrittenTypes)
                .Where(type =>
                    vague.Any(word => type.Name.EndsWith(word, StringComparison.Ordinal))
                    || type.Namespace?.Split('.').Intersect(vague).Any() == true
                )
                .Select(type => type.FullName)
        );
    }

    /// <summary>What belongs together is passed as one thing.</summary>
    [Fact]
    public void Constructors_TakeFewThings()
    {
        var crowded =
            from type in Product.Assemblies.SelectMany(Product.WrittenTypes)
            where type.IsClass && type.GetMethod("<Clone>$") is null
            from constructor in type.GetConstructors(BindingFlags.Instance | BindingFlags.Public | BindingFlags.NonPublic)
            where constructor.GetParameters().Length > MostParameters
            select type.FullName;

        Assert.Empty(crowded);
    }

    /// <summary>A controller gets the caches that it reads, so only the composition may know all of them.</summary>
    [Fact]
    public void AllCaches_AreKnownOnlyToTheComposition() =>
        Assert.Equal(
            ["ClusterCaches.cs", "OperatorComponents.cs", "OperatorControllerFactory.cs"],
            Product
                .Sources(Product.Folders)
                .Where(file => File.ReadAllText(file).Contains("ClusterCaches", StringComparison.Ordinal))
                .Select(file => Path.GetFileName(file))
                .Order(StringComparer.Ordinal)
        );

    [Fact]
    public void SourceFiles_AreShort()
    {
        var tooLong = Product
            .Sources([.. Product.Folders, "tools", "tests"])
            .Select(file => Path.GetRelativePath(Product.Root, file))
            .Where(file =>
                File.ReadLines(Path.Combine(Product.Root, file)).Count()
                > (file.StartsWith("tests", StringComparison.Ordinal) ? LongestTest : LongestFile)
            );

        Assert.True(!tooLong.Any(), $"too long: {string.Join(", ", tooLong)}");
    }

    /// <summary>Records and enums that belong together share a file; behaviour has one of its own.</summary>
    [Fact]
    public void SourceFiles_HoldOneClass()
    {
        Assert.Empty(
            Product
                .Sources(Product.Folders)
                .Where(file => File.ReadLines(file).Count(line => IsTopLevelClass(line)) > 1)
                .Select(file => Path.GetRelativePath(Product.Root, file))
        );
    }

    private static bool IsTopLevelClass(string line) =>
        (line.StartsWith("public ", StringComparison.Ordinal) || line.StartsWith("internal ", StringComparison.Ordinal))
        && line.Contains(" class ", StringComparison.Ordinal);
}
