using Cpctl.Api.Contract;
using Cpctl.Api.Contract.Resources;
using Cpctl.Recovery.Age;

namespace Cpctl.Recovery.Bundles;

/// <summary>Reads the age private-key files and public keys (recipients) that a user passes to decrypt or encrypt a backup.</summary>
public static class AgeKeyReader
{
    private const string StandardInput = "/dev/stdin";

    /// <summary>
    /// Caches keys that came from a pipe, which can be read only once. A point-in-time restore needs them for each bundle it opens.
    /// </summary>
    private static readonly Lazy<string> Piped = new(() => File.ReadAllText(StandardInput));

    /// <summary>Reads private keys.</summary>
    /// <exception cref="CpctlException">Exit code 2: a file is missing or contains no key.</exception>
    public static IReadOnlyList<AgeIdentity> Read(IEnumerable<string> files) =>
        [.. files.SelectMany(file => Parse(file, AgeIdentity.ParseFile))];

    /// <summary>Reads private keys, and the per-file decryption keys that the user's workstation sent to this node.</summary>
    /// <exception cref="CpctlException">Exit code 2: a file is missing or contains no key.</exception>
    internal static IReadOnlyList<IAgeIdentity> ReadAny(IEnumerable<string> files) => [.. files.SelectMany(file => Parse(file, ParseAny))];

    /// <exception cref="CpctlException">Exit code 2: a recipient (age public key) is invalid.</exception>
    public static IReadOnlyList<AgeRecipient> Recipients(IEnumerable<string> texts) =>
        [
            .. texts.Select(text =>
                AgeRecipient.TryParse(text)
                ?? throw new CpctlException(
                    ExitCode.BadInput,
                    $"{text} is not a valid recipient",
                    "a recipient is age1 followed by 58 characters, the last six of which are a checksum: a character is wrong or missing",
                    "Copy it from the output of `cpctl backup keygen` or `age-keygen`, or from the line \"# public key\" in the key file."
                )
            ),
        ];

    /// <returns>Empty for plaintext backups.</returns>
    /// <exception cref="InvalidDataException">A recipient is invalid, or there are none and plaintext is not set.</exception>
    public static IReadOnlyList<AgeRecipient> Recipients(BackupSpec spec)
    {
        if (spec.Recipients.Count == 0 && !spec.Plaintext)
            throw new InvalidDataException("spec.backup has no recipients, and plaintext is not set");
        return
        [
            .. spec.Recipients.Select(text =>
                AgeRecipient.TryParse(text) ?? throw new InvalidDataException($"{text} is not a valid recipient: it has a wrong character")
            ),
        ];
    }

    private static IReadOnlyList<IAgeIdentity> ParseAny(string text)
    {
        if (text.StartsWith('{'))
            return [FileKeyIdentity.Parse(text)];
        return AgeIdentity.ParseFile(text);
    }

    private static IReadOnlyList<T> Parse<T>(string file, Func<string, IReadOnlyList<T>> parse)
    {
        try
        {
            return parse(file == StandardInput ? Piped.Value : File.ReadAllText(file));
        }
        catch (Exception e) when (e is InvalidDataException or IOException or UnauthorizedAccessException)
        {
            throw new CpctlException(
                ExitCode.BadInput,
                $"{file} is not a usable key file",
                e.Message,
                "Specify a key file from `cpctl backup keygen` or `age-keygen`.",
                e
            );
        }
    }
}
