using System.Globalization;
using System.Security.Cryptography;

namespace Cpctl.Recovery.Age;

/// <summary>An age private key, "AGE-SECRET-KEY-1…", used as the recovery key. It decrypts backups made for its public key.</summary>
public sealed class AgeIdentity : IAgeIdentity
{
    private const string Prefix = "age-secret-key-";
    private readonly byte[] _scalar;

    private AgeIdentity(byte[] scalar)
    {
        _scalar = scalar;
        Recipient = new AgeRecipient(X25519Curve.PublicOf(scalar));
    }

    public AgeRecipient Recipient { get; }

    internal ReadOnlySpan<byte> Scalar => _scalar;

    public static AgeIdentity Create() => new(RandomNumberGenerator.GetBytes(X25519Curve.Size));

    /// <summary>Parses a key file as `age-keygen` and <see cref="ToKeyFile"/> write it: one identity per line, plus comments.</summary>
    /// <exception cref="InvalidDataException">
    /// A line is invalid, or the file has no identity. The message gives the line number, never its content.
    /// </exception>
    public static IReadOnlyList<AgeIdentity> ParseFile(string text)
    {
        var identities = new List<AgeIdentity>();
        var number = 0;
        foreach (var line in text.Split('\n').Select(line => line.Trim()))
        {
            number++;
            if (line.Length == 0 || line[0] == '#')
                continue;

            identities.Add(
                Bech32.TryDecode(Prefix, line) is { Length: X25519Curve.Size } scalar
                    ? new AgeIdentity(scalar)
                    : throw new InvalidDataException($"line {number} is not an age identity (AGE-SECRET-KEY-1…)")
            );
        }

        return identities.Count > 0 ? identities : throw new InvalidDataException("it contains no age identity (AGE-SECRET-KEY-1…)");
    }

    /// <summary>Formats the identity as `age-keygen` does.</summary>
    public string ToKeyFile(DateTimeOffset created) =>
        string.Create(
            CultureInfo.InvariantCulture,
            $"# created: {created:yyyy-MM-dd'T'HH:mm:ssK}\n# public key: {Recipient}\n{Bech32.Encode(Prefix, _scalar).ToUpperInvariant()}\n"
        );

    /// <summary>Describes the identity for logs, without its private key.</summary>
    public override string ToString() => $"identity of {Recipient}";

    byte[]? IAgeIdentity.Unwrap(AgeStanza stanza) => stanza.TryUnwrap(this);
}
