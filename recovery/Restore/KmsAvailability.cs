using Cpctl.NodeLocal;
using Cpctl.Pki.Signers;

namespace Cpctl.Recovery.Restore;

/// <summary>Checks that this node's KMS plugins respond. Without them, an API server can't decrypt the restored data.</summary>
internal static class KmsAvailability
{
    /// <returns>Which plugin is missing, and why; null when none is.</returns>
    public static async Task<string?> MissingAsync(EncryptionKeys keys, TimeProvider time, CancellationToken cancellationToken)
    {
        foreach (var endpoint in keys.KmsEndpoints)
        {
            if (await KmsPluginProbe.ProbeAsync(endpoint, time, cancellationToken) is { Problem: { } problem })
            {
                var kms = keys.All.First(key => key.Kms?.Endpoint == endpoint).Kms!;
                return $"Secrets are encrypted by the KMS {kms.Name}, and its plugin at {endpoint} can't be used: {problem}";
            }
        }

        return null;
    }
}
