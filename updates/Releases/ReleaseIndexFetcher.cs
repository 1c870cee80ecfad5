using System.Security.Cryptography;
using System.Text.Json;
using Cpctl.Api.Contract;
using Cpctl.Api.Contract.Resources;
using Cpctl.Api.Contract.Text;
using Cpctl.Cluster.Registries;
using Cpctl.KubeClient;
using Cpctl.KubeClient.Access;
using Cpctl.KubeClient.Proxies;
using Cpctl.NodeLocal.Registries;
using Cpctl.StaticPods.RevisionStorage;

namespace Cpctl.Updates.Releases;

/// <summary>Fetches the index and its signature for the operator.</summary>
public sealed class ReleaseIndexFetcher(IKubernetesClient client, TimeProvider time)
{
    /// <summary>The time limit for fetching the release index and its signature, over all requests.</summary>
    public TimeSpan Limit { get; init; } = TimeSpan.FromSeconds(30);

    /// <exception cref="InvalidDataException">The index can't be fetched; the message says why.</exception>
    public async Task<SignedReleaseIndex> ReadAsync(UpdatesSpec updates, CancellationToken cancellationToken)
    {
        var credentials = OciArtifactAddress.HasOciScheme(updates.Source) ? await CredentialsAsync(cancellationToken) : null;
        using var limit = new TimeoutToken(Limit, cancellationToken);
        try
        {
            var trust = updates.CaBundle is { Length: > 0 } authorities ? TrustAnchors.FromPem(authorities) : null;
            using var remote = new ReleaseHttpClient(trust, credentials, ProxySelector.None, time);
            return await remote.IndexAt(updates.Source).ReadAsync(limit.Token)
                ?? throw new InvalidDataException(Failure("the server has no such index"));
        }
        catch (CpctlException e)
        {
            throw new InvalidDataException(Failure(e.Why), e);
        }
        catch (CryptographicException e)
        {
            throw new InvalidDataException(Failure(e.Message), e);
        }
        catch (OperationCanceledException e) when (!cancellationToken.IsCancellationRequested)
        {
            throw new InvalidDataException(Failure($"there was no complete answer within {Limit.TotalSeconds:0} s"), e);
        }

        string Failure(string why) => $"{UrlPasswordRedactor.Hide(updates.Source)} can't be fetched: {why}";
    }

    private async Task<DockerConfigCredentials?> CredentialsAsync(CancellationToken cancellationToken)
    {
        var secret = await client.TryGetAsync(
            ResourceTypes.Secrets,
            RevisionSecret.Namespace,
            RegistryCredentialsSecret.Name,
            cancellationToken
        );
        try
        {
            return secret is null ? null : RegistryCredentialsSecret.Read(secret);
        }
        catch (Exception e) when (e is JsonException or InvalidDataException)
        {
            throw new InvalidDataException(
                $"Secret {RevisionSecret.Namespace}/{RegistryCredentialsSecret.Name} can't be read: {e.Message}",
                e
            );
        }
    }
}
