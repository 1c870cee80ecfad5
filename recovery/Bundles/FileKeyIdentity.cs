using System.Text.Json;
using Cpctl.Recovery.Age;

namespace Cpctl.Recovery.Bundles;

/// <summary>
/// The decryption keys of one backup's files, which the user's workstation sends to a node so that the node never sees the recovery key. It
/// also records how the workstation chose that backup, so that the node makes the same choice even if new files have arrived since.
/// </summary>
/// <param name="Keys">The file keys, each by the <see cref="AgeStanza.Id"/> of the stanza in its file's header.</param>
/// <param name="Moments">Maps each point in time as the user wrote it to the value that the workstation resolved it to.</param>
/// <param name="Listed">The names of the bundles that the workstation found at the backup location.</param>
/// <param name="Chosen">The names of the bundles that the node is to open.</param>
/// <param name="Rejected">The bundles that the workstation tried and rejected, by name.</param>
/// <param name="LastSegments">The name of the last segment that each folder had.</param>
internal sealed record FileKeyIdentity(
    int FormatVersion,
    Dictionary<string, byte[]> Keys,
    Dictionary<string, string> Moments,
    HashSet<string> Listed,
    HashSet<string> Chosen,
    Dictionary<string, RejectedBundle> Rejected,
    Dictionary<string, string> LastSegments
) : IAgeIdentity
{
    private const int NewestFormat = 1;

    public static FileKeyIdentity CreateEmpty() => new(NewestFormat, [], [], [], [], [], []);

    /// <exception cref="InvalidDataException">The text is damaged, or of a newer format.</exception>
    public static FileKeyIdentity Parse(string json)
    {
        try
        {
            return JsonSerializer.Deserialize(json, BundleJson.Default.FileKeyIdentity) is { FormatVersion: <= NewestFormat } identity
                ? identity
                : throw new InvalidDataException("it has file keys in the format of a newer cpctl");
        }
        catch (JsonException e)
        {
            throw new InvalidDataException("it is JSON, but not a set of file keys", e);
        }
    }

    public string ToJson() => JsonSerializer.Serialize(this, BundleJson.Default.FileKeyIdentity);

    public byte[]? Unwrap(AgeStanza stanza) => Keys.GetValueOrDefault(stanza.Id);

    /// <summary>Whether a path names a continuous-backup segment that was stored after the user's workstation listed the backup.</summary>
    public bool IsLaterSegment(string path) =>
        path.Split('/') is [var folder, var name] && string.CompareOrdinal(name, LastSegments.GetValueOrDefault(folder)) > 0;
}

/// <summary>The error that the workstation got when it tried to open a backup bundle.</summary>
internal sealed record RejectedBundle(string What, string Why, string Remedy);
