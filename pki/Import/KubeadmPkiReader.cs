using System.Security.Cryptography;
using Cpctl.Pki.Signers;

namespace Cpctl.Pki.Import;

/// <summary>
/// Reads the keys of a cluster that cpctl did not create, from its PKI directory in kubeadm's layout: all three CAs that
/// <see cref="CaDirectoryReader"/> reads, and the service-account key pair <c>sa.key</c> and <c>sa.pub</c>.
/// </summary>
public static class KubeadmPkiReader
{
    /// <returns>The keys, and all problems found.</returns>
    public static ImportedClusterKeys Read(string directory, DateTimeOffset now) =>
        Read(directory, (Path.Combine(directory, "etcd/ca.crt"), Path.Combine(directory, "etcd/ca.key")), now);

    /// <summary>Reads the keys, but generates a new etcd CA. A restore needs no old one: its new etcd gets new certificates.</summary>
    public static ImportedClusterKeys ReadWithNewEtcdAuthority(string directory, TimeProvider time)
    {
        var (keys, settings) = (Read(directory, null, time.GetUtcNow()), new PkiSettings { Endpoint = "" });
        var authorities = keys.Authorities.Authorities.ToDictionary();
        authorities[CaKind.Etcd] = CaKeyPair.Create(CaKind.Etcd, settings.KeyAlgorithm, settings.AuthorityValidity, time);
        return keys with { Authorities = keys.Authorities with { Authorities = authorities } };
    }

    /// <param name="etcd">The files of etcd's CA; null leaves that CA out.</param>
    public static ImportedClusterKeys Read(string directory, (string Certificate, string Key)? etcd, DateTimeOffset now)
    {
        if (!Directory.Exists(directory))
            return new ImportedClusterKeys(CaImportResult.None, null, [$"{directory}: does not exist, or is not a directory"]);

        var pairs = new[] { Pair("ca"), etcd, Pair("front-proxy-ca") }.OfType<(string Certificate, string Key)>().ToList();
        var missing = pairs.FindAll(pair => !File.Exists(pair.Certificate) && !File.Exists(pair.Key));
        var authorities = missing.Count == pairs.Count ? CaImportResult.None : CaDirectoryReader.ReadInUse(directory, etcd, now);
        var problems = missing
            .Select(pair => $"{pair.Certificate} and {Path.GetRelativePath(directory, pair.Key)}: do not exist")
            .Concat(authorities.Problems)
            .ToList();
        return new ImportedClusterKeys(authorities, TokenKeys(directory, problems), problems);

        (string Certificate, string Key)? Pair(string name) =>
            (Path.Combine(directory, $"{name}.crt"), Path.Combine(directory, $"{name}.key"));
    }

    private static ServiceAccountKeys? TokenKeys(string directory, List<string> problems)
    {
        var (key, published) = (Path.Combine(directory, "sa.key"), Path.Combine(directory, "sa.pub"));
        if (!File.Exists(key))
        {
            problems.Add($"{key}: does not exist. Without it, all service-account tokens become invalid");
            return null;
        }

        try
        {
            var (pem, before) = (File.ReadAllText(key), problems.Count);
            problems.AddRange(CaDirectoryReader.KeyProblems(key, pem));
            if (problems.Count > before)
                return null;
            var active = PrivateKey.FromPem(pem);

            // Read any further public keys from sa.pub: after a manual key rotation, it also contains the old ones.
            var others = File.Exists(published) ? Others(published, active, problems) : [];
            return problems.Count > before ? null : new ServiceAccountKeys { Active = active, RetiredPublicKeys = others };
        }
        catch (Exception e) when (e is CryptographicException or IOException or UnauthorizedAccessException)
        {
            problems.Add($"{key}: {e.Message}");
            return null;
        }
    }

    private static List<string> Others(string file, PrivateKey active, List<string> problems)
    {
        var (text, others, isThere) = (File.ReadAllText(file), new List<string>(), false);
        try
        {
            for (var rest = text.AsSpan(); PemEncoding.TryFind(rest, out var found); rest = rest[found.Location.End..])
            {
                var pem = rest[found.Location].ToString();
                using var key = ServiceAccountPublicKey.FromPem(pem);
                if (key.Fingerprint == active.PublicKeyFingerprint)
                    isThere = true;
                else
                    others.Add(pem + "\n");
            }
        }
        catch (CryptographicException e)
        {
            problems.Add($"{file}: {e.Message}");
            return others;
        }

        if (!isThere)
            problems.Add($"{file}: it does not contain the public key of sa.key: one of the two is outdated or from another cluster");
        return others;
    }
}

/// <summary>The CAs and service-account keys that <see cref="KubeadmPkiReader"/> read from a PKI directory, and their problems.</summary>
/// <param name="ServiceAccounts">The service-account signing keys; null when they are unusable.</param>
/// <param name="Problems">One sentence per problem, with the file's name. The import must not proceed unless this is empty.</param>
public sealed record ImportedClusterKeys(CaImportResult Authorities, ServiceAccountKeys? ServiceAccounts, IReadOnlyList<string> Problems)
{
    /// <summary>Builds cpctl's set of CAs and keys from the imported ones, with a new cluster id.</summary>
    /// <param name="read">The existing encryption keys. They are kept for decryption; a new key encrypts.</param>
    /// <param name="settings">The settings for the new encryption key.</param>
    public SignerSet ToSigners(IReadOnlyList<EncryptionKey> read, PkiSettings settings, TimeProvider time) =>
        // The new key encrypts only Secrets. A restore decrypts other resources; the operator re-encrypts those that the spec lists.
        ToSigners(
            Guid.NewGuid(),
            new EncryptionKeys { Active = EncryptionKey.Create(settings with { EncryptedResources = [] }, time), Retired = read }
        );

    /// <summary>Builds the cluster's CAs and keys from the import without generating any, so that all nodes get the same result.</summary>
    public SignerSet ToSigners(Guid clusterId, EncryptionKeys encryption)
    {
        CaKeyRing Ring(CaKind kind) => new() { Active = Authorities.Authorities[kind] };
        return new SignerSet
        {
            ClusterId = clusterId,
            Cluster = Ring(CaKind.Cluster),
            Etcd = Ring(CaKind.Etcd),
            FrontProxy = Ring(CaKind.FrontProxy),
            ServiceAccounts = ServiceAccounts ?? throw new InvalidOperationException("there are problems, and nothing may be done"),
            Encryption = encryption,
            IsAuthenticated = true,
        };
    }
}
