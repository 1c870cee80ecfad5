using Cpctl.Api.Contract;
using Cpctl.Api.Contract.Resources;
using Cpctl.Api.Kubernetes;
using Cpctl.StaticPods.Agent.Planning;
using Cpctl.StaticPods.Agent.Scraping;
using Cpctl.StaticPods.Revisions;

namespace Cpctl.StaticPods.Agent.Observing;

/// <summary>
/// A new API server may have another signer of service-account tokens than the present one. Pods keep the tokens that they hold, and take
/// those of the new one to the API servers of other nodes: so each must accept what the other signs before the new one gets requests.
/// </summary>
/// <param name="manifests">The node's.</param>
/// <param name="issue">Gets a token from the API server on a slot.</param>
/// <param name="accepts">Whether the API server on a slot accepts a token.</param>
internal sealed class TokenProof(
    Func<IReadOnlyList<ManifestFile>> manifests,
    Func<int, CancellationToken, Task<string>> issue,
    Func<int, string, CancellationToken, Task<bool>> accepts
)
{
    private const string SignerFlag = "--service-account-signing-endpoint=";

    /// <summary>Each namespace has one, and nobody gives it rights in this one.</summary>
    private const string Account = "default";

    /// <param name="manifests">The node's.</param>
    /// <param name="serverOn">The API server on a slot as the agent.</param>
    public static TokenProof Of(Func<IReadOnlyList<ManifestFile>> manifests, Func<int, IKubernetesClient> serverOn) =>
        new(
            manifests,
            async (slot, cancellationToken) =>
            {
                var request = new TokenRequest { Metadata = new ObjectMeta { Namespace = RevisionSecret.Namespace } };
                var answer = await serverOn(slot).CreateAsync(ResourceTypes.TokenRequests(Account), request, cancellationToken);
                return answer.Status?.Token ?? "";
            },
            async (slot, token, cancellationToken) =>
                await new AccessReviews(serverOn(slot)).IdentifyAsync(token, cancellationToken) is not null
        );

    /// <summary>Null when the tokens of both are accepted by both, or one signer signs all, else why not.</summary>
    /// <param name="slot">The new API server's port.</param>
    /// <param name="present">The port of the one whose place it takes.</param>
    /// <param name="cancellationToken">Cancels the requests.</param>
    public async Task<string?> FaultAsync(int slot, int present, CancellationToken cancellationToken)
    {
        var servers = manifests();
        var (next, last) = (SignerOn(slot), SignerOn(present));
        if (next == last)
            return null;

        string held;
        try
        {
            held = await issue(present, cancellationToken);
        }
        catch (Exception e) when (IsAnswer(e))
        {
            // An external signer may be gone for good: the change may be what fixes it.
            return last is not null ? null : $"the present API server issues no token of a service account to compare: {e.Message}";
        }

        try
        {
            return !await accepts(slot, held, cancellationToken) ? $"it rejects the tokens that pods hold: {Remedy(next)}"
                : !await accepts(present, await issue(slot, cancellationToken), cancellationToken)
                    ? $"other API servers reject the tokens that it issues: {Remedy(last)}"
                : null;
        }
        catch (Exception e) when (IsAnswer(e))
        {
            return $"it can't issue and check tokens of service accounts: {e.Message}";
        }

        string? SignerOn(int port) =>
            servers
                .FirstOrDefault(manifest => manifest.Slot == port)
                ?.Text.Split('\n')
                .FirstOrDefault(line => line.Contains(SignerFlag, StringComparison.Ordinal))
                ?.Trim()
                .Trim('-', ' ');
    }

    /// <param name="signer">Of the API server that rejects a token; null for a key of cpctl's.</param>
    private static string Remedy(string? signer) =>
        signer is null
            ? "spec.apiServer.serviceAccountPublicKeys must contain the key of the external signer, "
                + "and its key id must be the one that Kubernetes derives from the key"
            : "the external signer must also publish the key that signed them, under the same key id";

    private static bool IsAnswer(Exception error) => error is KubernetesApiException or KubernetesTransportException or CpctlException;
}
