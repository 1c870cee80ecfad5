using System.Text;
using System.Text.Json.Nodes;
using Cpctl.Api.Contract;
using Cpctl.Api.Contract.Resources;

namespace Cpctl.Updates.Releases.Oci;

/// <summary>
/// Stores the index and its signature as two layers of one OCI artifact, so that moving the tag replaces both atomically.
/// </summary>
internal sealed class RegistryReleaseIndexLocation(RegistryClient registry, OciArtifactAddress address) : IWritableReleaseIndexLocation
{
    private const string ArtifactType = "application/vnd.cpctl.release-index.v1";
    private const string SignatureName = SignedReleaseIndex.FileName + SignedReleaseIndex.SignatureSuffix;

    public async Task<SignedReleaseIndex?> ReadAsync(CancellationToken cancellationToken)
    {
        if (await registry.ManifestAsync(address.Repository, address.Tag, cancellationToken) is not { } manifest)
            return null;
        var content = await FileAsync(manifest, SignedReleaseIndex.FileName, cancellationToken)
            ?? throw new CpctlException(
                ExitCode.Refused,
                $"{registry.Describe(address.Repository)}:{address.Tag} is not an index of releases",
                $"the artifact has no file {SignedReleaseIndex.FileName}",
                "Choose another repository or tag."
            );
        return new(content, Encoding.UTF8.GetString(await FileAsync(manifest, SignatureName, cancellationToken) ?? []));
    }

    public async Task WriteAsync(SignedReleaseIndex index, CancellationToken cancellationToken)
    {
        var json = new JsonObject
        {
            ["schemaVersion"] = 2,
            ["mediaType"] = OciManifest.ImageType,
            ["artifactType"] = ArtifactType,
            ["config"] = await AddAsync("application/vnd.oci.empty.v1+json", [.. "{}"u8], title: null),
            ["layers"] = new JsonArray(
                await AddAsync(ArtifactType + "+json", index.Content, SignedReleaseIndex.FileName),
                await AddAsync(ArtifactType + ".minisig", Encoding.UTF8.GetBytes(index.Signature), SignatureName)
            ),
        };
        var manifest = OciManifest.Read(address.Repository, address.Tag, Encoding.UTF8.GetBytes(json.ToJsonString()));
        await registry.WriteManifestAsync(address.Repository, manifest, address.Tag, cancellationToken);

        async Task<JsonNode> AddAsync(string type, byte[] content, string? title)
        {
            var blob = OciDescriptor.Of(type, content, title);
            if (!await registry.HasBlobAsync(address.Repository, blob, cancellationToken))
                await registry.WriteBlobAsync(address.Repository, blob, new MemoryStream(content), cancellationToken);
            return blob.ToJson();
        }
    }

    private async Task<byte[]?> FileAsync(OciManifest manifest, string title, CancellationToken cancellationToken)
    {
        if (manifest.Blobs.FirstOrDefault(blob => blob.Title == title) is not { } file)
            return null;
        if (file.Size > SignedReleaseIndex.LargestBytes)
        {
            throw OciDescriptor.Damaged(
                registry.Describe(address.Repository),
                $"{title} has {file.Size} bytes, and at most {SignedReleaseIndex.LargestBytes} are accepted"
            );
        }

        using var content = new MemoryStream();
        await registry.ReadBlobAsync(address.Repository, file, content, cancellationToken);
        return content.ToArray();
    }
}
