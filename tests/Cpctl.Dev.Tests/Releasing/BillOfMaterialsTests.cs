using System.Reflection;
using System.Text.Json.Nodes;
using Cpctl.Dev.Releasing;
using Cpctl.DevCluster;
using Cpctl.DevCluster.Packages;
using Cpctl.DevCluster.Processes;

namespace Cpctl.Dev.Tests.Releasing;

[Trait("Category", "Unit")]
public sealed class BillOfMaterialsTests : IDisposable
{
    private static readonly SourceCommit Commit = new("5f1e5f1e5f1e", DateTimeOffset.UnixEpoch.AddYears(50), "A <a@example.org>");
    private static readonly ImagePackage Library = new("libssl3", "3.0.17-1~deb12u2", "amd64");

    private readonly DirectoryInfo _folder = TemporaryFolder.Create();

    public void Dispose() => _folder.Delete(recursive: true);

    [Fact]
    public async Task Of_RestoredPackages_HoldsThePublishedSchema()
    {
        var text = BillOfMaterials.Of("0.1.0", Commit, Packages(), [Library]);
        Assert.Equal(text, BillOfMaterials.Of("0.1.0", Commit, Packages(), [Library]));
        var bom = JsonNode.Parse(text)!;
        (await ValidateAsync(bom)).EnsureSuccess();
        var purls = bom["components"]!.AsArray().Select(component => (string?)component!["purl"]).ToArray();
        Assert.Contains($"pkg:nuget/System.CommandLine@{Packages().Single(package => package.Id == "System.CommandLine").Version}", purls);
        Assert.Contains("pkg:deb/debian/libssl3@3.0.17-1~deb12u2?arch=amd64&distro=debian-12", purls);

        bom["components"]![0]!["licenses"]![0]!["license"]!["id"] = "Unheard-Of";
        Assert.NotEqual(0, (await ValidateAsync(bom)).ExitCode);
    }

    [Fact]
    public void Read_RestoredProject_LeavesOutWhatIsNotInTheProgram()
    {
        Assert.Contains(Packages(), package => package is { Id: "System.CommandLine", Licence: "MIT", Sha512.Length: 128 });
        Assert.DoesNotContain(Packages(), package => package.Id == "Meziantou.Analyzer");
    }

    /// <summary>Reads what was restored for the executable, so the solution must have been restored.</summary>
    [Theory]
    [InlineData("Microsoft.NETCore.App.Runtime.NativeAOT.")]
    [InlineData("Microsoft.AspNetCore.App.Runtime.")]
    public void Notices_OfTheProduct_NameItsRuntimePacks(string pack)
    {
        var packages = RestoredPackage.ReadTarget(Path.Combine(DevPaths.Repository, "cli/obj/project.assets.json"), "net11.0");

        Assert.Contains(pack, ThirdPartyNotices.Of(packages, DevPaths.Repository), StringComparison.Ordinal);
    }

    [Fact]
    public void Parse_ControlFields_ReadsWhatNamesThePackage() =>
        Assert.Equal(
            Library,
            ImagePackage.Parse([
                "Package: libssl3",
                "Source: openssl",
                "Version: 3.0.17-1~deb12u2",
                "Architecture: amd64",
                "Description: SSL",
                " Version: 1",
            ])
        );

    /// <summary>Returns the NuGet packages of the development tool, which are restored like the product's.</summary>
    private static IReadOnlyList<RestoredPackage> Packages() =>
        RestoredPackage.ReadTarget(Path.Combine(DevPaths.Repository, "tools/Cpctl.Dev/obj/project.assets.json"), "net11.0");

    /// <summary>
    /// Validates a bill of materials against the CycloneDX schemas, with their published URLs removed so that references resolve locally.
    /// </summary>
    private async Task<CommandResult> ValidateAsync(JsonNode bom)
    {
        var assets = JsonNode.Parse(
            await File.ReadAllTextAsync(Path.Combine(DevPaths.Repository, "tests/Cpctl.Dev.Tests/obj/project.assets.json"), Cancellation)
        )!;
        var packages = assets["packageFolders"]!.AsObject().First().Key;
        var schemas = Assembly.LoadFile(Path.Combine(packages, "cyclonedx.core/12.1.2/lib/net10.0/CycloneDX.Core.dll"));
        foreach (var name in new[] { "bom-1.6.schema.json", "spdx.schema.json", "jsf-0.82.schema.json" })
        {
            await using var source = schemas.GetManifestResourceStream("CycloneDX.Core.Schemas." + name)!;
            var schema = (await JsonNode.ParseAsync(source, cancellationToken: Cancellation))!.AsObject();
            Assert.True(schema.Remove("$id"));
            await File.WriteAllTextAsync(Path.Combine(_folder.FullName, name), schema.ToJsonString(), Cancellation);
        }
        var file = Path.Combine(_folder.FullName, "bom.json");
        await File.WriteAllTextAsync(file, bom.ToJsonString(), Cancellation);
        var schemaFile = Path.Combine(_folder.FullName, "bom-1.6.schema.json");
        return await new Command(
            "/usr/bin/jsonschema",
            "--base-uri",
            $"file://{_folder.FullName}/",
            "--instance",
            file,
            schemaFile
        ).RunAsync(Cancellation);
    }
}
