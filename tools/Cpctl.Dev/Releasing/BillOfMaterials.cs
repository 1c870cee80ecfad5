using System.Security.Cryptography;
using System.Text;
using System.Text.Json;
using System.Text.Json.Nodes;
using Cpctl.Api.Contract.Text;
using Cpctl.DevCluster.Packages;

namespace Cpctl.Dev.Releasing;

/// <summary>The CycloneDX document of a release: what is compiled into the program, and what its image holds besides.</summary>
internal static class BillOfMaterials
{
    private static readonly JsonSerializerOptions Indented = new() { WriteIndented = true };

    public static string Of(string version, SourceCommit commit, IReadOnlyList<RestoredPackage> packages, IReadOnlyList<ImagePackage> image)
    {
        var purl = $"pkg:generic/cpctl@{version}";
        var product = new JsonObject
        {
            ["type"] = "application",
            ["bom-ref"] = purl,
            ["name"] = "cpctl",
            ["version"] = version,
            ["licenses"] = Licence("Apache-2.0"),
            ["purl"] = purl,
        };
        var purls = packages.ToLookup(package => package.Id, package => package.Purl, StringComparer.OrdinalIgnoreCase);
        var parts = image.DistinctBy(part => part.Purl).ToArray();
        var bom = new JsonObject
        {
            ["$schema"] = "http://cyclonedx.org/schema/bom-1.6.schema.json",
            ["bomFormat"] = "CycloneDX",
            ["specVersion"] = "1.6",
            ["serialNumber"] = $"urn:uuid:{Identity($"{version} {commit.Id}")}",
            ["version"] = 1,
            ["metadata"] = new JsonObject { ["timestamp"] = Rfc3339.Seconds(commit.Time), ["component"] = product },
            ["components"] = new JsonArray([.. packages.Select(Library), .. parts.Select(Library)]),
            ["dependencies"] = new JsonArray([
                Depends(purl, [.. packages.Select(package => package.Purl), .. parts.Select(part => part.Purl)]),
                .. packages.Select(package => Depends(package.Purl, package.DependsOn.SelectMany(id => purls[id]))),
            ]),
        };
        return bom.ToJsonString(Indented) + "\n";
    }

    private static JsonObject Library(RestoredPackage package) =>
        new()
        {
            ["type"] = "library",
            ["bom-ref"] = package.Purl,
            ["name"] = package.Id,
            ["version"] = package.Version,
            ["hashes"] = new JsonArray(new JsonObject { ["alg"] = "SHA-512", ["content"] = package.Sha512 }),
            ["licenses"] = Licence(package.Licence),
            ["copyright"] = package.Copyright,
            ["purl"] = package.Purl,
        };

    private static JsonObject Library(ImagePackage package) =>
        new()
        {
            ["type"] = "library",
            ["bom-ref"] = package.Purl,
            ["name"] = package.Name,
            ["version"] = package.Version,
            ["purl"] = package.Purl,
        };

    private static JsonArray Licence(string expression) =>
        new(
            expression.Contains(' ', StringComparison.Ordinal)
                ? new JsonObject { ["expression"] = expression }
                : new JsonObject { ["license"] = new JsonObject { ["id"] = expression } }
        );

    private static JsonObject Depends(string purl, IEnumerable<string> on) =>
        new()
        {
            ["ref"] = purl,
            ["dependsOn"] = new JsonArray([
                .. on.Distinct(StringComparer.Ordinal).Order(StringComparer.Ordinal).Select(other => JsonValue.Create(other)),
            ]),
        };

    /// <summary>Derives a version 8 (custom) UUID from the text, so that the same release always gets the same serial number.</summary>
    private static Guid Identity(string text)
    {
        var bytes = SHA256.HashData(Encoding.UTF8.GetBytes(text))[..16];
        bytes[6] = (byte)((bytes[6] & 0x0f) | 0x80);
        bytes[8] = (byte)((bytes[8] & 0x3f) | 0x80);
        return new Guid(bytes, bigEndian: true);
    }
}
