using System.Security.Cryptography;
using System.Security.Cryptography.X509Certificates;
using Cpctl.Pki.Signers;

namespace Cpctl.Pki.Import;

/// <summary>
/// Reads user-supplied CAs for a new cluster from a directory in kubeadm's layout: <c>ca.crt</c> and <c>ca.key</c>, <c>etcd/ca.crt</c> and
/// <c>etcd/ca.key</c>, <c>front-proxy-ca.crt</c> and <c>front-proxy-ca.key</c>. An intermediate's certificate is followed by those of its
/// issuers, up to the root. cpctl generates the CAs that are absent.
/// </summary>
public static class CaDirectoryReader
{
    private const UnixFileMode Others = UnixFileMode.GroupRead | UnixFileMode.GroupWrite | UnixFileMode.OtherRead | UnixFileMode.OtherWrite;

    private static readonly (CaKind Kind, string Name)[] Pairs =
    [
        (CaKind.Cluster, "ca"),
        (CaKind.Etcd, "etcd/ca"),
        (CaKind.FrontProxy, "front-proxy-ca"),
    ];

    /// <param name="areInUse">Whether an existing cluster already uses these CAs.</param>
    /// <returns>All problems found; if there are none, at least one CA.</returns>
    public static CaImportResult Read(string directory, DateTimeOffset now, bool areInUse = false) => Read(directory, Pairs, now, areInUse);

    /// <summary>Reads one CA and ignores the other files in the directory.</summary>
    public static CaImportResult Read(string directory, CaKind kind, DateTimeOffset now) =>
        Read(directory, [.. Pairs.Where(pair => pair.Kind == kind)], now, areInUse: false);

    /// <summary>Reads the CAs of a running cluster. The etcd CA is read from the given files, and skipped if they are null.</summary>
    internal static CaImportResult ReadInUse(string directory, (string Certificate, string Key)? etcd, DateTimeOffset now) =>
        Read(directory, [.. Pairs.Where(pair => pair.Kind != CaKind.Etcd || etcd is not null)], now, areInUse: true, etcd);

    private static CaImportResult Read(
        string directory,
        IReadOnlyList<(CaKind Kind, string Name)> pairs,
        DateTimeOffset now,
        bool areInUse,
        (string Certificate, string Key)? etcd = null
    )
    {
        var problems = new List<string>();
        var found = new Dictionary<CaKind, CaKeyPair>();
        foreach (var (kind, name) in pairs)
        {
            var (certificate, key) =
                kind == CaKind.Etcd && etcd is { } own
                    ? own
                    : (Path.Combine(directory, $"{name}.crt"), Path.Combine(directory, $"{name}.key"));
            if (
                (File.Exists(certificate), File.Exists(key)) is not (false, false)
                && ReadPair(certificate, key, now, areInUse, problems) is { } authority
            )
            {
                found.Add(kind, authority);
            }
        }

        if (found.Count == 0 && problems.Count == 0)
        {
            problems.Add(
                pairs is [var only]
                    ? $"{directory}: {only.Name}.crt does not exist"
                    : $"{directory}: none of {string.Join(", ", pairs.Select(pair => $"{pair.Name}.crt"))} exists"
            );
        }

        // Reject CAs that share a key: a client certificate from the cluster CA would then be accepted as the front proxy's certificate,
        // which may impersonate any user. Kubernetes' docs warn of this (kube-apiserver, authenticating proxy).
        problems.AddRange(
            found
                .GroupBy(pair => Convert.ToHexString(pair.Value.Key.PublicKeyInfo))
                .Where(same => same.Count() > 1)
                .Select(same =>
                    $"{directory}: {string.Join(" and ", same.Select(pair => Pairs.Single(known => known.Kind == pair.Key).Name))} "
                    + "use the same key: a certificate of one would be accepted as one of the other"
                )
        );
        return new CaImportResult(found, problems);
    }

    private static CaKeyPair? ReadPair(string certificate, string key, DateTimeOffset now, bool isInUse, List<string> problems)
    {
        if (!File.Exists(key))
        {
            problems.Add($"{key}: does not exist. CAs whose key is not on the nodes (external signing) are not supported yet");
            return null;
        }

        if (!File.Exists(certificate))
        {
            problems.Add($"{certificate}: does not exist, but its key does");
            return null;
        }

        try
        {
            var pem = File.ReadAllText(key);
            var before = problems.Count;

            // Check the file mode only for a new key. Rejecting a key that is in use would not protect it, and would block a backup or
            // restore.
            if (!isInUse && (File.GetUnixFileMode(key) & Others) != UnixFileMode.None)
                problems.Add($"{key}: users other than its owner can read or write it, and may have done so (chmod 600)");
            problems.AddRange(KeyProblems(key, pem).Concat(CertificateProblems(certificate, now, isInUse)));
            return problems.Count > before ? null : CaKeyPair.FromPem(File.ReadAllText(certificate), pem);
        }
        catch (Exception e) when (e is CryptographicException or IOException or UnauthorizedAccessException)
        {
            problems.Add($"{certificate} and {key}: {e.Message}");
            return null;
        }
    }

    /// <returns>The reasons why the key file is unusable; empty when it is usable.</returns>
    internal static IEnumerable<string> KeyProblems(string file, string pem)
    {
        if (IsEncrypted(pem))
        {
            yield return $"{file}: it is encrypted; decrypt it first (openssl pkey -in … -out …)";
            yield break;
        }

        if (Try(() => PrivateKey.FromPem(pem)) is not null)
            yield return $"{file}: not a PEM private key of a supported type (ECDSA P-256 or P-384, RSA with 2048 or 4096 bits)";
    }

    // PKCS#8 marks encryption in the PEM label, older formats in a header below it. Arbitrary text may precede the first label.
    private static bool IsEncrypted(string pem) =>
        pem.Split('\n')
            .Select(line => line.Trim())
            .Any(line =>
                line == "-----BEGIN ENCRYPTED PRIVATE KEY-----"
                || (line.StartsWith("Proc-Type:", StringComparison.Ordinal) && line.Contains("ENCRYPTED", StringComparison.Ordinal))
            );

    private static IEnumerable<string> CertificateProblems(string file, DateTimeOffset now, bool isInUse)
    {
        var certificates = new X509Certificate2Collection();
        if (Try(() => certificates.ImportFromPemFile(file)) is { } unreadable)
            return [$"{file}: {unreadable}"];

        return certificates.Count > 0
            ? CaCertificateValidator.Problems(certificates, file, now, isInUse)
            : [$"{file}: it contains no PEM certificate"];
    }

    /// <returns>The message of the error that reading a certificate or key threw; null on success.</returns>
    private static string? Try(Action read)
    {
        try
        {
            read();
            return null;
        }
        catch (CryptographicException e)
        {
            return e.Message;
        }
    }
}
