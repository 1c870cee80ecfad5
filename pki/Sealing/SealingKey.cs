using System.Security.Cryptography;
using Cpctl.NodeLocal;

namespace Cpctl.Pki.Sealing;

/// <summary>
/// A node's ECDH P-256 key pair. Secrets for the node are encrypted to the public key; the private key never leaves the node.
/// </summary>
public sealed class SealingKey : IDisposable
{
    private SealingKey(ECDiffieHellman key) => Key = key;

    /// <summary>The public key, which the node sends in its join request.</summary>
    public SealingPublicKey PublicKey => field ??= new(Key.ExportSubjectPublicKeyInfo());

    internal ECDiffieHellman Key { get; }

    public static SealingKey Create() => new(ECDiffieHellman.Create(ECCurve.NamedCurves.nistP256));

    /// <exception cref="CryptographicException">Not a P-256 private key.</exception>
    public static SealingKey FromPem(string pem)
    {
        var key = ECDiffieHellman.Create();
        try
        {
            key.ImportFromPem(pem);
            return key.KeySize == 256 && key.ExportParameters(includePrivateParameters: true).D is not null
                ? new SealingKey(key)
                : throw new CryptographicException("a sealing key is a P-256 private key");
        }
        catch (ArgumentException e)
        {
            key.Dispose();
            throw new CryptographicException("a sealing key is a P-256 private key", e);
        }
    }

    /// <summary>Loads this node's key, or creates and saves one if there is none.</summary>
    public static SealingKey LoadOrCreate(NodePaths paths) => LoadOrCreate(paths.SealingKeyFile);

    /// <summary>
    /// Loads the key from the given file, or creates it there. A node uses this for its additional keys, such as the one that decrypts the
    /// Secrets which its machine configuration refers to.
    /// </summary>
    public static SealingKey LoadOrCreate(string file)
    {
        if (File.Exists(file))
            return FromPem(File.ReadAllText(file));

        var key = Create();
        DirectoryCreator.Ensure(Path.GetDirectoryName(file)!, FileModes.SecretDirectory);
        AtomicFile.Write(file, key.Key.ExportPkcs8PrivateKeyPem() + "\n", FileModes.Secret);
        return key;
    }

    public void Dispose() => Key.Dispose();

    public override string ToString() => $"sealing key {PublicKey.Fingerprint}";
}
