using System.Text.Json;
using System.Text.Json.Nodes;
using Cpctl.Api.Contract;
using Cpctl.Api.Contract.Resources;

namespace Cpctl.Updates.Releases.Oci;

/// <summary>
/// The manifest of an image or artifact, or a list of manifests. It is copied byte for byte, so that its digest is preserved.
/// </summary>
/// <param name="Content">The bytes as received.</param>
/// <param name="Self">Its own descriptor.</param>
/// <param name="Manifests">For a list, the manifest of each architecture.</param>
/// <param name="Blobs">For an image, its configuration and layers, except foreign layers.</param>
internal sealed record OciManifest(
    byte[] Content,
    OciDescriptor Self,
    IReadOnlyList<OciDescriptor> Manifests,
    IReadOnlyList<OciDescriptor> Blobs
)
{
    public const string ImageType = "application/vnd.oci.image.manifest.v1+json";
    public const string ListType = "application/vnd.oci.image.index.v1+json";

    /// <summary>The maximum size of a manifest; registries accept no larger ones.</summary>
    public const int LargestBytes = 4 << 20;

    public static IReadOnlyList<string> Types { get; } =
    [
        ImageType,
        ListType,
        "application/vnd.docker.distribution.manifest.v2+json",
        "application/vnd.docker.distribution.manifest.list.v2+json",
    ];

    /// <param name="name">The image's name, for messages.</param>
    /// <param name="reference">The tag or digest that was asked for. A digest is verified.</param>
    /// <param name="content">What was received.</param>
    /// <exception cref="CpctlException">The content is not a manifest, or has another digest (exit code 3).</exception>
    public static OciManifest Read(string name, string reference, byte[] content)
    {
        var self = OciDescriptor.Of("", content);
        if (OciDescriptor.IsDigest(reference) && self.Digest != reference)
            throw OciDescriptor.Mismatch(name, reference, self.Digest);
        try
        {
            var json = StrictJson.Parse(content);
            var list = json?["manifests"]?.AsArray();
            var type = (string?)json?["mediaType"] ?? (list is null ? ImageType : ListType);
            if (!Types.Contains(type, StringComparer.Ordinal))
                throw new FormatException($"it has the type {type}");
            JsonNode?[] blobs = list is null ? [json?["config"], .. json?["layers"]?.AsArray() ?? []] : [];
            return new(
                content,
                self with
                {
                    MediaType = type,
                },
                [.. (list ?? []).Select(OciDescriptor.Read)],
                [.. blobs.Select(OciDescriptor.Read).Where(blob => !blob.IsForeign)]
            );
        }
        catch (Exception e) when (e is JsonException or InvalidOperationException or FormatException)
        {
            throw OciDescriptor.Damaged(name, $"its manifest can't be read: {e.Message}", e);
        }
    }
}
