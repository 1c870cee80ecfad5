using System.Text.Json;
using System.Text.Json.Nodes;
using Cpctl.Api.Contract;
using Cpctl.Api.Contract.Resources;
using Cpctl.KubeClient;

namespace Cpctl.Pki.Users;

/// <summary>
/// Records issued user certificates in ConfigMap cpctl-system/issued-kubeconfigs, by their SHA-256 as audit logs show it. Revoking a user's
/// access needs each certificate's groups and expiry, and Kubernetes deletes the signed CertificateSigningRequests after an hour.
/// </summary>
public sealed class IssuedKubeconfigStore(IKubernetesClient client, TimeProvider time)
{
    private const string Name = "issued-kubeconfigs";

    /// <summary>Lists the unexpired certificates, ordered by user and expiry.</summary>
    /// <exception cref="InvalidDataException">An entry can't be read.</exception>
    public async Task<IReadOnlyList<IssuedKubeconfig>> ListAsync(CancellationToken cancellationToken) =>
        [
            .. (await EntriesAsync(cancellationToken))
                .Select(entry => entry.Value)
                .Where(IsValid)
                .OrderBy(issued => issued.User, StringComparer.Ordinal)
                .ThenBy(issued => issued.ExpiresAt),
        ];

    /// <summary>Creates the ConfigMap if it is missing. Called before anything is signed.</summary>
    /// <exception cref="CpctlException">Exit code 2: this cluster has no namespace cpctl-system.</exception>
    internal async Task PrepareAsync(CancellationToken cancellationToken)
    {
        var map = new ConfigMap
        {
            Metadata = new ObjectMeta { Name = Name, Namespace = WellKnownNames.SystemNamespace },
        };
        try
        {
            await client.TryCreateAsync(ResourceTypes.ConfigMaps, map, cancellationToken);
        }
        catch (KubernetesApiException e) when (e.IsNotFound)
        {
            throw new CpctlException(
                ExitCode.BadInput,
                "cpctl can't issue kubeconfigs for this cluster",
                $"it was not created by cpctl: it has no namespace {WellKnownNames.SystemNamespace}",
                "Use the kubeconfig of a cluster that `cpctl bootstrap` created.",
                e
            );
        }
    }

    /// <summary>Records a certificate and removes expired entries.</summary>
    internal async Task AddAsync(string fingerprint, IssuedKubeconfig issued, CancellationToken cancellationToken)
    {
        var data = new JsonObject { [fingerprint] = JsonSerializer.Serialize(issued, UsersJson.Default.IssuedKubeconfig) };
        foreach (var (expired, _) in (await EntriesAsync(cancellationToken)).Where(entry => !IsValid(entry.Value)))
            data[expired] = null;

        await client.MergePatchAsync(
            ResourceTypes.ConfigMaps,
            WellKnownNames.SystemNamespace,
            Name,
            new JsonObject { ["data"] = data },
            cancellationToken
        );
    }

    private static IssuedKubeconfig Read(string fingerprint, string text)
    {
        try
        {
            return JsonSerializer.Deserialize(text, UsersJson.Default.IssuedKubeconfig) ?? throw new JsonException("it is empty");
        }
        catch (JsonException e)
        {
            throw new InvalidDataException(
                $"ConfigMap {WellKnownNames.SystemNamespace}/{Name}: entry {fingerprint} can't be read: {e.Message}",
                e
            );
        }
    }

    private async Task<IReadOnlyList<KeyValuePair<string, IssuedKubeconfig>>> EntriesAsync(CancellationToken cancellationToken)
    {
        var map = await client.TryGetAsync(ResourceTypes.ConfigMaps, WellKnownNames.SystemNamespace, Name, cancellationToken);
        return [.. map?.Data?.Select(entry => KeyValuePair.Create(entry.Key, Read(entry.Key, entry.Value))) ?? []];
    }

    private bool IsValid(IssuedKubeconfig issued) => issued.ExpiresAt > time.GetUtcNow();
}

/// <summary>The record of a certificate that was issued to a user.</summary>
public sealed record IssuedKubeconfig
{
    public required string User { get; init; }

    public required IReadOnlyList<string> Groups { get; init; }

    public required DateTimeOffset IssuedAt { get; init; }

    public required DateTimeOffset ExpiresAt { get; init; }
}
