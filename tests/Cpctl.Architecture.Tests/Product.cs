using System.CodeDom.Compiler;
using System.Reflection;
using System.Runtime.CompilerServices;

namespace Cpctl.Architecture.Tests;

/// <summary>The product's assemblies and folders. The executable comes last.</summary>
internal static class Product
{
    public static readonly string[] Names =
    [
        "Cpctl.Api.Contract",
        "Cpctl.KubeClient",
        "Cpctl.NodeLocal",
        "Cpctl.Pki",
        "Cpctl.Etcd",
        "Cpctl.StaticPods",
        "Cpctl.Machines",
        "Cpctl.Cluster",
        "Cpctl.Agent",
        "Cpctl.Updates",
        "Cpctl.Bootstrap",
        "Cpctl.Recovery",
        "Cpctl.Adoption",
        "Cpctl.Workstation",
        "Cpctl.Overview",
        "cpctl",
    ];

    public static string[] Folders => [.. ProductProjects.Select(file => Path.GetRelativePath(Root, file).Split('/')[0])];

    public static IReadOnlyList<Assembly> Assemblies { get; } = [.. Names.Select(Assembly.Load)];

    public static string Root => TestFolders.Checkout;

    public static IEnumerable<string> ProductProjects =>
        Directory
            .EnumerateFiles(Root, "*.csproj", new EnumerationOptions { RecurseSubdirectories = true, MaxRecursionDepth = 2 })
            .Where(file =>
                !Path.GetRelativePath(Root, file).StartsWith("tests", StringComparison.Ordinal)
                && !Path.GetRelativePath(Root, file).StartsWith("tools", StringComparison.Ordinal)
            );

    /// <summary>Source files below these folders, without what a build wrote.</summary>
    public static IEnumerable<string> Sources(IEnumerable<string> folders) =>
        folders
            .SelectMany(folder => Directory.EnumerateFiles(Path.Combine(Root, folder), "*.cs", SearchOption.AllDirectories))
            .Where(file => !file.Contains("/obj/", StringComparison.Ordinal) && !file.Contains("/bin/", StringComparison.Ordinal));

    /// <summary>Types somebody wrote: not the compiler, not a code generator.</summary>
    public static IEnumerable<Type> WrittenTypes(Assembly assembly) => assembly.GetTypes().Where(IsWritten);

    private static bool IsWritten(Type type) =>
        !type.Name.Contains('<', StringComparison.Ordinal)
        && type.GetCustomAttribute<CompilerGeneratedAttribute>() is null
        && type.GetCustomAttribute<GeneratedCodeAttribute>() is null
        && type.Namespace?.EndsWith(".Protocol", StringComparison.Ordinal) != true
        && (type.DeclaringType is null || IsWritten(type.DeclaringType));
}
