using System.Text;
using Cpctl.Api.Contract.Resources;
using Cpctl.Pki.Signers;

namespace Cpctl.Pki;

/// <summary>
/// The API server's EncryptionConfiguration: of the providers of a resource the first writes, and all read. The first is the active key, or
/// identity where that encrypts no longer, or not yet.
/// </summary>
public static class EncryptionConfiguration
{
    /// <summary>What every value begins with in etcd that is encrypted.</summary>
    public const string EncryptedPrefix = "k8s:enc:";

    private const string Plain = "  - identity: {}\n";

    /// <summary>YAML with plain keys: for a file of mode 0600 only.</summary>
    public static string Render(EncryptionKeys keys)
    {
        var yaml = new StringBuilder("apiVersion: apiserver.config.k8s.io/v1\nkind: EncryptionConfiguration\nresources:\n");
        foreach (var entry in keys.Resources.GroupBy(resource => Providers(keys, resource), StringComparer.Ordinal))
        {
            yaml.Append("- resources:\n");
            foreach (var resource in entry)
                yaml.Append($"  - {resource}\n");

            yaml.Append("  providers:\n").Append(entry.Key);
        }

        return yaml.ToString();
    }

    /// <summary>What every value begins with in etcd that was encrypted with this key.</summary>
    public static string ValuePrefix(EncryptionKey key) =>
        key.Kms is null ? $"{EncryptedPrefix}{ProviderName(key)}:v1:{key.Name}:" : $"{EncryptedPrefix}kms:v2:{key.Name}.";

    /// <summary>One provider entry a key keeps the order exact, whatever mixture of providers a change of spec left behind.</summary>
    private static string Providers(EncryptionKeys keys, string resource)
    {
        var encrypting = string.Concat(keys.All.Where(key => key.Encrypts(resource)).Select(key => Provider(key, resource)));
        return keys.Active.Encrypts(resource) ? encrypting + Plain : Plain + encrypting;
    }

    /// <summary>
    /// API servers refuse a file in which a KMS has one name twice, and resources whose providers differ are in different lists: so each
    /// resource has a provider of its own.
    /// </summary>
    private static string Provider(EncryptionKey key, string resource) =>
        key.Kms is { } kms
            ? $"  - kms:\n      apiVersion: v2\n      name: {key.Name}.{resource}\n"
                + $"      endpoint: {kms.Endpoint}\n      timeout: {kms.Timeout}\n"
            : $"  - {ProviderName(key)}:\n      keys:\n      - name: {key.Name}\n        secret: {Convert.ToBase64String(key.Secret)}\n";

    private static string ProviderName(EncryptionKey key) =>
        key.Provider switch
        {
            EncryptionProvider.Secretbox => "secretbox",
            EncryptionProvider.Aesgcm => "aesgcm",
            EncryptionProvider.Aescbc => "aescbc",
            _ => throw new ArgumentOutOfRangeException(nameof(key)),
        };
}
