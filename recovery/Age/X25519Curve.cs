using System.Security.Cryptography;
using Org.BouncyCastle.Math.EC.Rfc7748;

namespace Cpctl.Recovery.Age;

/// <summary>The X25519 key exchange that age encryption uses. Unlike .NET's, BouncyCastle's needs no support from the system.</summary>
internal static class X25519Curve
{
    /// <summary>Size of scalars and points, in bytes.</summary>
    public const int Size = 32;

    public static byte[] PublicOf(ReadOnlySpan<byte> scalar)
    {
        var point = new byte[Size];
        X25519.GeneratePublicKey(scalar.ToArray(), 0, point, 0);
        return point;
    }

    /// <exception cref="CryptographicException">The point has low order, so it gives the same secret with every scalar.</exception>
    public static byte[] SharedSecret(ReadOnlySpan<byte> scalar, ReadOnlySpan<byte> point)
    {
        var secret = new byte[Size];
        return X25519.CalculateAgreement(scalar.ToArray(), 0, point.ToArray(), 0, secret, 0)
            ? secret
            : throw new CryptographicException("a point of low order");
    }
}
