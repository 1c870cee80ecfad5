using Cpctl.Agent.Planning;
using Cpctl.Agent.Scraping;
using Cpctl.Api.Contract;
using Cpctl.Api.Contract.Resources;
using Cpctl.KubeClient;
using Cpctl.StaticPods.RevisionStorage;

namespace Cpctl.Agent.Observing;

/// <summary>
/// Verifies a change of the service-account token signer. Pods keep their old tokens and present new ones to other nodes' API servers, so
/// the old and the new server must accept each other's tokens before the new one receives requests.
/// </summary>
/// <param name="manifests">Reads the node's manifests.</param>
/// <param name="issue">Gets a token from the API server on a given port.</param>
/// <param name="accepts">Whether the API server on a given port accepts a token.</param>
internal sealed class ServiceAccountSignerChangeCheck(
    Func<IReadOnlyList<ManifestFile>> manifests,
    Func<int, CancellationToken, Task<string>> issue,
    Func<int, string, CancellationToken, Task<bool>> accepts
)
{
    private const string SignerFlag = "--service-account-signing-endpoint=";

    /// <summary>The service account whose tokens are tested. Every namespace has it; in the one used here it has no permissions.</summary>
    private const string Account = "default";

    /// <param name="manifests">Reads the node's manifests.</param>
    /// <param name="serverOn">Returns a client for the API server on a given port, with the agent's identity.</param>
    public static ServiceAccountSignerChangeCheck Of(Func<IReadOnlyList<ManifestFile>> manifests, Func<int, IKubernetesClient> serverOn) =>
        new(
            manifests,
            async (slot, cancellationToken) =>
            {
                var request = new TokenRequest { Metadata = new ObjectMeta { Namespace = RevisionSecret.Namespace } };
                var answer = await serverOn(slot).CreateAsync(ResourceTypes.TokenRequests(Account), request, cancellationToken);
                return answer.Status?.Token ?? "";
            },
            async (slot, token, cancellationToken) =>
                await new AccessReviewClient(serverOn(slot)).IdentifyAsync(token, cancellationToken) is not null
        );

    /// <summary>Why one server rejects the other's tokens; null if both accept them or use the same signer.</summary>
    /// <param name="slot">The new API server's port.</param>
    /// <param name="present">The port of the server that it replaces.</param>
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
            // Pass if the old API server's external signer issues no token: that signer may be gone, and this change may be the fix.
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

    /// <param name="signer">The signer of the API server that rejects a token; null for cpctl's own key.</param>
    private static string Remedy(string? signer) =>
        signer is null
            ? "spec.apiServer.serviceAccountPublicKeys must contain the key of the external signer, "
                + "and its key id must be the one that Kubernetes derives from the key"
            : "the external signer must also publish the key that signed them, under the same key id";

    private static bool IsAnswer(Exception error) => error is KubernetesApiException or KubernetesTransportException or CpctlException;
}
