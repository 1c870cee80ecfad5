using System.Security.Cryptography;
using System.Security.Cryptography.X509Certificates;
using System.Text;
using System.Text.Json.Nodes;
using Cpctl.Api.Contract.Configuration;
using Cpctl.Bootstrap.Kubeadm;
using Cpctl.Pki.Import;
using Cpctl.Pki.Signers;

namespace Cpctl.Adoption.Renewal;

/// <summary>The files of a kubeadm node with renewed certificates. Making the plan changes nothing.</summary>
/// <param name="Files">The new text of each file, by its path.</param>
/// <param name="Problems">Why certificates that are due can't be renewed.</param>
internal sealed record KubeadmCertificateRenewalPlan(IReadOnlyDictionary<string, string> Files, IReadOnlyList<string> Problems)
{
    /// <summary>How long before expiry a certificate is renewed; long enough to cover all that the doctor command warns about.</summary>
    private static readonly TimeSpan Lead = TimeSpan.FromDays(90);

    /// <param name="name">The only certificate to renew, even if it is not due; null for all that are due.</param>
    public static KubeadmCertificateRenewalPlan Of(KubeadmNode node, string? name, DateTimeOffset now)
    {
        var all = KubeadmCertificates.Of(node).ToLookup(file => file.Renewer == CertificateRenewer.Rotation);
        var authorities = all[true]
            .Select(file => TryAuthority(file.Path, Path.ChangeExtension(file.Path, ".key")))
            .Append(TryAuthority(node.EtcdAuthority.Certificate, node.EtcdAuthority.Key))
            .OfType<CaKeyPair>()
            .ToList();
        var (files, problems) = (new Dictionary<string, string>(StringComparer.Ordinal), new List<string>());
        foreach (var file in all[false].Where(file => name is null || file.Name == name))
        {
            try
            {
                // Renew a kubelet's certificate only if expired. Until then the kubelet renews it, with the cluster's chosen lifetime.
                Renew(file.Path, file.Renewer == CertificateRenewer.Kubelet ? now : now + Lead);
            }
            catch (Exception e) when (e is IOException or CryptographicException or FormatException or YamlFormatException)
            {
                problems.Add($"{file.Path} is missing or damaged");
            }
        }

        return new(files, problems);

        void Renew(string path, DateTimeOffset due)
        {
            var text = File.ReadAllText(path);
            if (!path.EndsWith(".conf", StringComparison.Ordinal))
            {
                RenewPem(path, text, due, pem => pem);
                return;
            }

            var users = (KubectlDocumentReader.FirstDocument(text) as JsonObject)?["users"] as JsonArray ?? [];
            foreach (var user in users.OfType<JsonObject>().Select(entry => entry["user"]).OfType<JsonObject>())
            {
                if ($"{user["client-certificate-data"]}" is { Length: > 0 } data)
                {
                    RenewPem(path, Encoding.UTF8.GetString(Convert.FromBase64String(data)), due, pem =>
                        files
                            .GetValueOrDefault(path, text)
                            .Replace(data, Convert.ToBase64String(Encoding.UTF8.GetBytes(pem)), StringComparison.Ordinal)
                    );
                }
                else if ($"{user["client-certificate"]}" is { Length: > 0 } named)
                {
                    var target = Path.GetFullPath(named, Path.GetDirectoryName(path)!);
                    RenewPem(target, File.ReadAllText(target), due, pem => pem);
                }
            }
        }

        // Replaces the first certificate, and keeps the chain or the key that may follow it.
        void RenewPem(string path, string pem, DateTimeOffset due, Func<string, string> fileWith)
        {
            const string End = "-----END CERTIFICATE-----";
            using var leaf = X509Certificate2.CreateFromPem(pem);
            if (name is null && leaf.NotAfter.ToUniversalTime() > due.UtcDateTime)
                return;
            var start = pem.IndexOf("-----BEGIN CERTIFICATE-----", StringComparison.Ordinal);
            if (ImportedCertificateRenewer.TryRenew(leaf, authorities, now) is { } renewed)
                files[path] = fileWith(pem[..start] + renewed + pem[(pem.IndexOf(End, start, StringComparison.Ordinal) + End.Length)..]);
            else
                problems.Add($"{path} can't be renewed: its CA ends too soon, or this node lacks the CA's key");
        }
    }

    private static CaKeyPair? TryAuthority(string certificate, string key)
    {
        try
        {
            return CaKeyPair.FromPem(File.ReadAllText(certificate), File.ReadAllText(key));
        }
        catch (Exception e) when (e is IOException or CryptographicException)
        {
            return null;
        }
    }
}
