using System.Buffers;
using System.Security.Cryptography;
using System.Text.Json.Nodes;
using Cpctl.Api.Contract;

namespace Cpctl.Updates.Releases.Oci;

/// <summary>A descriptor: it names a manifest, a configuration or a layer by its content.</summary>
/// <param name="MediaType">What it is.</param>
/// <param name="Digest">sha256:…</param>
/// <param name="Size">Bytes.</param>
/// <param name="Title">The name of a file in an artifact; null for none.</param>
internal sealed record OciDescriptor(string MediaType, string Digest, long Size, string? Title = null)
{
    private const string Algorithm = "sha256:";
    private const string TitleAnnotation = "org.opencontainers.image.title";
    private static readonly SearchValues<char> Hex = SearchValues.Create("0123456789abcdef");

    /// <summary>Whether runtimes fetch this layer from its vendor, as with Windows' base layers. Such a layer is not copied.</summary>
    public bool IsForeign =>
        MediaType.Contains(".foreign.", StringComparison.Ordinal) || MediaType.Contains(".nondistributable.", StringComparison.Ordinal);

    public static bool IsDigest(string text) =>
        text.Length == Algorithm.Length + (SHA256.HashSizeInBytes * 2)
        && text.StartsWith(Algorithm, StringComparison.Ordinal)
        && !text.AsSpan(Algorithm.Length).ContainsAnyExcept(Hex);

    public static OciDescriptor Of(string mediaType, byte[] content, string? title = null) =>
        new(mediaType, Algorithm + Convert.ToHexStringLower(SHA256.HashData(content)), content.Length, title);

    /// <exception cref="FormatException">The descriptor lacks a size or a valid digest.</exception>
    /// <exception cref="InvalidOperationException">A field has another type.</exception>
    public static OciDescriptor Read(JsonNode? json) =>
        (string?)json?["digest"] is { } digest && IsDigest(digest) && (long?)json["size"] is >= 0 and { } size
            ? new((string?)json["mediaType"] ?? "", digest, size, (string?)json["annotations"]?[TitleAnnotation])
            : throw new FormatException("one of its parts has no size or no SHA-256 digest");

    public JsonObject ToJson()
    {
        var json = new JsonObject
        {
            ["mediaType"] = MediaType,
            ["digest"] = Digest,
            ["size"] = Size,
        };
        if (Title is not null)
            json["annotations"] = new JsonObject { [TitleAnnotation] = Title };
        return json;
    }

    /// <summary>Compares all of a stream with the digest, and rewinds it.</summary>
    /// <exception cref="CpctlException">The digest does not match (exit code 3).</exception>
    public async Task VerifyAsync(string name, Stream content, CancellationToken cancellationToken)
    {
        content.Position = 0;
        var found = Algorithm + Convert.ToHexStringLower(await SHA256.HashDataAsync(content, cancellationToken));
        content.Position = 0;
        if (found != Digest)
            throw Mismatch(name, Digest, found);
    }

    public static CpctlException Mismatch(string name, string expected, string found) =>
        Damaged(name, $"its part {expected} has the digest {found}");

    public static CpctlException Damaged(string name, string why, Exception? cause = null) =>
        new(ExitCode.Refused, $"{name} is damaged", why, "Take it from another source, or have it published again.", cause);
}
