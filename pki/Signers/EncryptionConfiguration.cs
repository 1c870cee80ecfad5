using System.Text;
using Cpctl.Api.Contract.Resources;

namespace Cpctl.Pki.Signers;

/// <summary>
/// Renders the API server's EncryptionConfiguration. A resource's first provider encrypts, and all its providers decrypt. The active key
/// comes first; if it does not cover the resource, the identity provider (no encryption) does.
/// </summary>
public static class EncryptionConfiguration
{
    /// <summary>The prefix of every encrypted value in etcd.</summary>
    public const string EncryptedPrefix = "k8s:enc:";

    private const string Plain = "  - identity: {}\n";

    /// <summary>
    /// Renders the EncryptionConfiguration as YAML. It contains the keys in plain text, so write it only to a file of mode 0600.
    /// </summary>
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

    /// <summary>The prefix of every value in etcd that is encrypted with this key.</summary>
    public static string ValuePrefix(EncryptionKey key) =>
        key.Kms is null ? $"{EncryptedPrefix}{ProviderName(key)}:v1:{key.Name}:" : $"{EncryptedPrefix}kms:v2:{key.Name}.";

    /// <summary>
    /// Renders a resource's list of providers as YAML. Each key gets its own entry, so that keys keep their order even if they use
    /// different providers.
    /// </summary>
    private static string Providers(EncryptionKeys keys, string resource)
    {
        var encrypting = string.Concat(keys.All.Where(key => key.Encrypts(resource)).Select(key => Provider(key, resource)));
        return keys.Active.Encrypts(resource) ? encrypting + Plain : Plain + encrypting;
    }

    /// <summary>
    /// Renders one key's provider entry as YAML. A KMS provider's name includes the resource, because the same key can appear in several
    /// resources' lists and API servers reject duplicate KMS names.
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
            EncryptionProvider.Identity => "identity",
            _ => throw new ArgumentOutOfRangeException(nameof(key)),
        };
}
