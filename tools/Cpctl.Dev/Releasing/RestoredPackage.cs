using System.Text.Json.Nodes;
using System.Xml.Linq;

namespace Cpctl.Dev.Releasing;

/// <summary>A package of NuGet or npm that is compiled into the program.</summary>
/// <param name="Licence">An SPDX expression.</param>
/// <param name="Copyright">The copyright notice.</param>
/// <param name="Sha512">SHA-512 of the package file, in hexadecimal.</param>
/// <param name="DependsOn">The ids of the packages that it depends on.</param>
/// <param name="Folder">The folder that the package was unpacked to.</param>
internal sealed record RestoredPackage(
    string Id,
    string Version,
    string Licence,
    string Copyright,
    string Sha512,
    IReadOnlyList<string> DependsOn,
    string Folder
)
{
    /// <summary>Parts of the ids of the runtime packs that are compiled in: .NET's, and ASP.NET Core's for Kestrel.</summary>
    private static readonly string[] RuntimePacks = [".Runtime.NativeAOT.", ".AspNetCore.App.Runtime."];

    public string Purl => $"pkg:{Registry}/{Id}@{Version}";

    private string Registry { get; init; } = "nuget";

    /// <summary>Reads the npm packages that are bundled into the overview page; none for a commit from before the page.</summary>
    /// <param name="page">The folder with package-lock.json and the installed packages.</param>
    public static IEnumerable<RestoredPackage> OfPage(string page) =>
        from locked in Directory.Exists(page) ? Parse(Path.Combine(page, "package-lock.json"))["packages"]!.AsObject() : []
        where locked.Key.Length > 0 && locked.Value!["dev"] is null
        let folder = Path.Combine(page, locked.Key)
        let manifest = Parse(Path.Combine(folder, "package.json"))
        select new RestoredPackage(
            (string)manifest["name"]!,
            (string)manifest["version"]!,
            (string)manifest["license"]!,
            $"Copyright {manifest["author"]}",
            Convert.ToHexStringLower(Convert.FromBase64String(((string)locked.Value!["integrity"]!)["sha512-".Length..])),
            [],
            folder
        )
        {
            Registry = "npm",
        };

    /// <summary>Reads the packages that NuGet restored for a project's single runtime.</summary>
    /// <param name="assets">NuGet's project.assets.json.</param>
    public static IReadOnlyList<RestoredPackage> Read(string assets) =>
        ReadTarget(
            assets,
            Parse(assets)["targets"]!.AsObject().Select(pair => pair.Key).Single(target => target.Contains('/', StringComparison.Ordinal))
        );

    /// <summary>
    /// The packages with assemblies, and the runtime itself where it is compiled in. Analyzers and compilers are left out.
    /// </summary>
    /// <param name="assets">NuGet's project.assets.json.</param>
    /// <param name="target">A restore target such as net11.0/linux-x64.</param>
    internal static IReadOnlyList<RestoredPackage> ReadTarget(string assets, string target)
    {
        var json = Parse(assets);
        var cache = json["packageFolders"]!.AsObject().First().Key;
        var libraries = json["targets"]![target]!
            .AsObject()
            .Where(pair => HasAssembly(pair.Value!))
            .Select(pair => (Name: pair.Key.Split('/'), DependsOn: Names(pair.Value!["dependencies"])));
        var runtimes = json["project"]!["frameworks"]!
            .AsObject()
            .SelectMany(framework => framework.Value!["downloadDependencies"]?.AsArray() ?? [])
            .Select(download => (Id: (string)download!["name"]!, Range: (string)download["version"]!))
            .Where(download => RuntimePacks.Any(pack => download.Id.Contains(pack, StringComparison.OrdinalIgnoreCase)))
            .Select(download =>
                (Name: new[] { download.Id, download.Range.Trim('[', ']').Split(',')[0] }, DependsOn: (IReadOnlyList<string>)[])
            );
        var packages = libraries.Concat(runtimes).Select(one => Read(cache, one.Name[0], one.Name[1], one.DependsOn));
        return [.. packages.OrderBy(package => package.Id, StringComparer.Ordinal)];
    }

    private static JsonNode Parse(string assets) => JsonNode.Parse(File.ReadAllText(assets))!;

    private static bool HasAssembly(JsonNode library) =>
        (string?)library["type"] == "package"
        && library["runtime"]?.AsObject().Any(file => !file.Key.EndsWith("/_._", StringComparison.Ordinal)) == true;

    private static IReadOnlyList<string> Names(JsonNode? dependencies) => [.. dependencies?.AsObject().Select(pair => pair.Key) ?? []];

    private static RestoredPackage Read(string cache, string id, string version, IReadOnlyList<string> dependsOn)
    {
#pragma warning disable CA1308 // NuGet's folders have lower-case names.
        var (name, folder) = (id.ToLowerInvariant(), Path.Combine(cache, id.ToLowerInvariant(), version));
#pragma warning restore CA1308
        var metadata = XDocument
            .Load(Path.Combine(folder, name + ".nuspec"))
            .Root!.Elements()
            .First(element => element.Name.LocalName == "metadata");
        return new RestoredPackage(
            id,
            version,
            Value("license") ?? throw new InvalidOperationException($"{id} {version} does not say its licence as an SPDX expression."),
            Value("copyright") ?? "Copyright " + Value("authors"),
            Convert.ToHexStringLower(Convert.FromBase64String(File.ReadAllText(Path.Combine(folder, $"{name}.{version}.nupkg.sha512")))),
            dependsOn,
            folder
        );

        string? Value(string element) => metadata.Elements().FirstOrDefault(child => child.Name.LocalName == element)?.Value.Trim();
    }
}
