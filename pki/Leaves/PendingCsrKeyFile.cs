using System.Security.Cryptography;
using Cpctl.Api.Contract.Resources;
using Cpctl.NodeLocal;
using Cpctl.Pki.Signers;

namespace Cpctl.Pki.Leaves;

/// <summary>
/// Stores a new private key while its certificate request is pending. After an interruption the node retries with the same key, so that the
/// operator recognizes it as the same machine.
/// </summary>
internal static class PendingCsrKeyFile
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
                // Ignore the unreadable key file; a new key is created below.
            }
        }

        var key = PrivateKey.Create(algorithm);
        AtomicFile.Write(path, key.ToPem(), FileModes.Secret);
        return key;
    }

    internal static void Remove(LeafSpec leaf) => File.Delete(PathOf(leaf));

    private static string PathOf(LeafSpec leaf) => Path.Combine(leaf.Directory!, $".{leaf.FileName}.pending.key");
}
