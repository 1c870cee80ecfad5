using System.Buffers.Binary;
using System.Globalization;

namespace Cpctl.Updates.Releases;

/// <summary>A public key as minisign writes it: base64 of "Ed", the key's id and an Ed25519 key.</summary>
/// <param name="Id">The key id, by which a signature names its key.</param>
/// <param name="Key">32 bytes.</param>
internal sealed record MinisignPublicKey(ulong Id, byte[] Key)
{
    private const int IdAt = 2;
    private const int KeyAt = 10;
    private const int Length = 42;

    /// <summary>The key id as minisign prints it.</summary>
    public string Name => NameOf(Id);

    /// <summary>The key in base64, as it is written in spec.updates.publicKeys.</summary>
    public string Text => Convert.ToBase64String([.. "Ed"u8, .. BytesOf(Id), .. Key]);

    /// <exception cref="InvalidDataException">The text is not a minisign public key.</exception>
    public static MinisignPublicKey Parse(string text)
    {
        var bytes = new byte[Length];
        if (!Convert.TryFromBase64String(text, bytes, out var length) || length != Length || bytes[0] != 'E' || bytes[1] != 'd')
            throw new InvalidDataException($"\"{text}\" is not a public key of minisign");
        return new(BinaryPrimitives.ReadUInt64LittleEndian(bytes.AsSpan(IdAt)), bytes[KeyAt..]);
    }

    public static string NameOf(ulong id) => id.ToString("X", CultureInfo.InvariantCulture);

    public static byte[] BytesOf(ulong id)
    {
        var bytes = new byte[sizeof(ulong)];
        BinaryPrimitives.WriteUInt64LittleEndian(bytes, id);
        return bytes;
    }
}
