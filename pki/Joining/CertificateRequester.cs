using System.Net;
using Cpctl.Api.Contract;
using Cpctl.Api.Contract.Resources;
using Cpctl.KubeClient;
using Cpctl.KubeClient.Resilience;

namespace Cpctl.Pki.Joining;

/// <summary>Submits a CertificateSigningRequest and waits for the operator's answer. Needs only the create and get permissions.</summary>
internal sealed class CertificateRequester(IKubernetesClient client, TimeProvider time)
{
    private static readonly TimeSpan Poll = TimeSpan.FromMilliseconds(250);

    /// <summary>
    /// How long API errors are retried. API servers restart in turn, and one that has just started may briefly return 403.
    /// </summary>
    private static readonly TimeSpan Limit = TimeSpan.FromSeconds(10);

    /// <param name="request">The CertificateSigningRequest, built by <see cref="NodeCsrBuilder.ToObject"/>.</param>
    /// <param name="waiting">Called once a poll while there is no answer, with the time waited so far.</param>
    /// <returns>The chain, PEM: the leaf, then the CA.</returns>
    /// <exception cref="CpctlException">Exit code 3: the token is rejected, or the operator denied the request.</exception>
    /// <exception cref="KubernetesTransportException">
    /// No API server has answered for ten seconds; the same request may be repeated.
    /// </exception>
    public async Task<string> RequestAsync(
        CertificateSigningRequest request,
        Action<TimeSpan>? waiting,
        CancellationToken cancellationToken
    )
    {
        var started = time.GetTimestamp();
        var lastAnswer = started;
        while (true)
        {
            try
            {
                var stored = await client.TryGetAsync(
                    ResourceTypes.CertificateSigningRequests,
                    ns: null,
                    request.Metadata.Name!,
                    cancellationToken
                );
                if (stored is null)
                {
                    // If the response is lost, the next iteration finds the request by its name.
                    await client.TryCreateAsync(ResourceTypes.CertificateSigningRequests, request, cancellationToken);
                    lastAnswer = time.GetTimestamp();
                    continue;
                }

                lastAnswer = time.GetTimestamp();
                if (CsrResponder.Certificate(stored, "the cluster does not admit this node", Remedy) is { } chain)
                    return chain;
            }
            catch (Exception e) when (IsPassing(e) && time.GetElapsedTime(lastAnswer) < Limit)
            {
                // Ignore the temporary API error; the loop retries after the delay below.
            }
            catch (KubernetesApiException e) when (e.Status is HttpStatusCode.Unauthorized or HttpStatusCode.Forbidden)
            {
                throw NotAccepted(e);
            }

            waiting?.Invoke(time.GetElapsedTime(started));
            await Task.Delay(Poll, time, cancellationToken);
        }
    }

    /// <summary>Creates the CertificateSigningRequest once, without waiting for a certificate.</summary>
    /// <exception cref="CpctlException">Exit code 3: the token is not accepted.</exception>
    public async Task<bool> SubmitAsync(CertificateSigningRequest request, CancellationToken cancellationToken)
    {
        try
        {
            return await client.TryCreateAsync(ResourceTypes.CertificateSigningRequests, request, cancellationToken);
        }
        catch (KubernetesApiException e) when (e.Status is HttpStatusCode.Unauthorized or HttpStatusCode.Forbidden)
        {
            throw NotAccepted(e);
        }
    }

    private static bool IsPassing(Exception exception) =>
        TransientApiErrorClassifier.Is(exception)
        || exception is KubernetesApiException { Status: HttpStatusCode.Forbidden or HttpStatusCode.Conflict };

    private static CpctlException NotAccepted(KubernetesApiException error) =>
        new(
            ExitCode.Refused,
            "the cluster does not accept this token",
            error.Status == HttpStatusCode.Unauthorized ? "it is wrong, expired or already used" : error.Message,
            "Create a new token on a control-plane node: cpctl token create",
            error
        );

    private static string Remedy(string? reason) =>
        reason switch
        {
            "TokenGone" or "TokenExpired" or "TokenUsed" or "TokenForOtherRole" =>
                "Create a new token on a control-plane node: cpctl token create, with --worker for a worker.",
            "NodeRemoved" or "NodeEvicted" => "To join the machine again, run `cpctl reset` on it first and use a new token.",
            "AddressOfAnother" => "Run `cpctl reset` on the machine, then join it again with its current address.",
            "NameTaken" or "NameReserved" => "Join with another name, or remove the existing node first.",
            "AddressTaken" => "Join with another address of this machine. "
                + "If the node that has this address no longer exists, delete it first (kubectl delete node NAME).",
            _ => "Join with the same version of cpctl as the cluster.",
        };
}
