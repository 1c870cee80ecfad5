using System.Security.Cryptography;
using Cpctl.Api.Contract.Resources;
using Cpctl.Api.Node;
using Cpctl.Pki.Signers;

namespace Cpctl.Pki.Leaves;

/// <summary>
/// Stores the key of a leaf while the operator signs it, so that an interrupted requester retries with the same key and is recognized.
/// </summary>
internal static class PendingKey
{
    internal static PrivateKey LoadOrCreate(LeafSpec leaf, KeyAlgorithm algorithm)
    {
        var path = PathOf(leaf);
        if (File.Exists(path))
        {
            try
            {
                return PrivateKey.FromPem(File.ReadAllText(path));
            }
            catch (CryptographicException)
            {
                // An unreadable key is useless, so create a new one.
            }
        }

        var key = PrivateKey.Create(algorithm);
        AtomicFile.Write(path, key.ToPem(), FileModes.Secret);
        return key;
    }

    internal static void Remove(LeafSpec leaf) => File.Delete(PathOf(leaf));

    private static string PathOf(LeafSpec leaf) => Path.Combine(leaf.Directory!, $".{leaf.FileName}.pending.key");
}
