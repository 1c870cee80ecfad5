using System.Security.Cryptography;

namespace Cpctl.Pki.Signers;

internal static class SerialNumber
{
    /// <summary>A random 16-byte serial number that is positive and has no leading zero byte.</summary>
    internal static byte[] Next()
    {
        var serial = RandomNumberGenerator.GetBytes(16);
        serial[0] = (byte)((serial[0] & 0x7f) | 0x40);
        return serial;
    }
}
