using Cpctl.Api.Contract.Resources;
using Cpctl.Api.Contract.Text;

namespace Cpctl.Updates.Releases;

/// <summary>The raw bytes of a release index (the list of available releases), with its minisign signature.</summary>
/// <param name="Content">The file.</param>
/// <param name="Signature">The text of its .minisig file; empty when there is none.</param>
public sealed record SignedReleaseIndex(byte[] Content, string Signature)
{
    /// <summary>The maximum size of a release index. A thousand releases with their digests fit.</summary>
    public const int LargestBytes = 1024 * 1024;

    /// <summary>The name of the index in a directory, an artifact and an archive.</summary>
    public const string FileName = "index.json";

    /// <summary>Appended to the index's file name to name its signature.</summary>
    public const string SignatureSuffix = ".minisig";

    /// <summary>
    /// Verifies the signature before parsing the index, then checks that the index has not expired and is not older than the last accepted
    /// index.
    /// </summary>
    /// <param name="publicKeys">As in spec.updates.publicKeys.</param>
    /// <param name="seen">The sequence of the newest index that was accepted; null before the first.</param>
    /// <exception cref="InvalidDataException">The index must not be used; the message says why.</exception>
    public ReleaseIndex Open(IReadOnlyList<string> publicKeys, long? seen, DateTimeOffset now)
    {
        CheckSize(Content);
        if (Signature.Length == 0)
            throw new InvalidDataException($"it is not signed: there is no {SignatureSuffix} file with it");
        MinisignSignature.Parse(Signature).Verify(Content, [.. publicKeys.Select(MinisignPublicKey.Parse)]);
        var index = ReleaseIndexParser.Read(Content);
        if (index.Sequence < seen)
        {
            throw new InvalidDataException(
                $"its sequence is {index.Sequence}, and index {seen} was accepted before: "
                    + "the server has an old copy, or somebody withholds the new one"
            );
        }

        return Expiry(index, now) is { } expired ? throw new InvalidDataException(expired) : index;
    }

    /// <summary>Parses and validates a release index that is about to be signed.</summary>
    /// <exception cref="InvalidDataException">The index is invalid or expired, so clusters would reject it even if signed.</exception>
    public static ReleaseIndex Usable(byte[] content, DateTimeOffset now)
    {
        CheckSize(content);
        var index = ReleaseIndexParser.Read(content);
        return Expiry(index, now) is { } expired ? throw new InvalidDataException(expired) : index;
    }

    /// <summary>Returns a message if the release index has expired; otherwise null.</summary>
    internal static string? Expiry(ReleaseIndex index, DateTimeOffset now) =>
        index.Expires is { } expires && expires > now
            ? null
            : $"it expired {Rfc3339.Seconds(index.Expires ?? now)}: its publisher has to sign a new one";

    private static void CheckSize(byte[] content)
    {
        if (content.Length > LargestBytes)
            throw new InvalidDataException($"it has {content.Length} bytes, and at most {LargestBytes} are accepted");
    }
}
