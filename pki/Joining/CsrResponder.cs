using System.Security.Cryptography.X509Certificates;
using System.Text;
using Cpctl.Api.Contract;
using Cpctl.Api.Contract.Resources;
using Cpctl.KubeClient;
using Cpctl.Pki.Leaves;
using Cpctl.Pki.Signers;

namespace Cpctl.Pki.Joining;

/// <summary>Approves, denies and signs CertificateSigningRequests, and reads their results.</summary>
internal sealed class CsrResponder(IKubernetesClient client, TimeProvider time)
{
    internal const string Approved = "Approved";
    internal const string Denied = "Denied";
    internal const string Failed = "Failed";

    internal static bool Has(CertificateSigningRequest request, string type) =>
        request.Status?.Conditions?.Any(condition => condition.Type == type && condition.Status != ConditionStatus.False) == true;

    /// <summary>Returns the issued certificate, PEM; null while the request is unanswered.</summary>
    /// <param name="refused">The headline of the exception that is thrown if the request was refused.</param>
    /// <param name="remedy">Maps the reason of the Denied or Failed condition to advice for the user.</param>
    /// <exception cref="CpctlException">Exit code 3: the request was denied or has failed.</exception>
    internal static string? Certificate(CertificateSigningRequest request, string refused, Func<string?, string> remedy)
    {
        if (request.Status?.Certificate is { Length: > 0 } certificate)
            return Encoding.ASCII.GetString(certificate);

        return request.Status?.Conditions?.FirstOrDefault(condition => condition.Type is Denied or Failed) is { } refusal
            ? throw new CpctlException(ExitCode.Refused, refused, refusal.Message ?? refusal.Reason ?? refusal.Type, remedy(refusal.Reason))
            : null;
    }

    /// <summary>Approves a CertificateSigningRequest, unless it is approved already.</summary>
    internal async Task<CertificateSigningRequest> ApproveAsync(
        CertificateSigningRequest request,
        JoinDecision decision,
        CancellationToken cancellationToken
    ) => Has(request, Approved) ? request : await ConditionAsync(request, Approved, decision, "approval", cancellationToken);

    /// <summary>Denies the request, or marks it Failed if it is already approved, because the API server forbids denying it then.</summary>
    internal Task<CertificateSigningRequest> RefuseAsync(
        CertificateSigningRequest request,
        JoinDecision decision,
        CancellationToken cancellationToken
    ) =>
        Has(request, Approved)
            ? ConditionAsync(request, Failed, decision, "status", cancellationToken)
            : ConditionAsync(request, Denied, decision, "approval", cancellationToken);

    /// <summary>Signs the requested certificate, and stores it with its CA in the CertificateSigningRequest.</summary>
    internal async Task SignAsync(
        CertificateSigningRequest request,
        LeafSpec leaf,
        PublicKey key,
        CaKeyPair authority,
        TimeSpan validity,
        CancellationToken cancellationToken
    )
    {
        using var certificate = LeafSigner.Sign(leaf, key, authority, validity, time.GetUtcNow());
        var chain = Encoding.ASCII.GetBytes(LeafSigner.Chain(certificate, authority, includeAuthority: true));
        var status = (request.Status ?? new CertificateSigningRequestStatus()) with { Certificate = chain };
        await client.ReplaceStatusAsync(ResourceTypes.CertificateSigningRequests, request with { Status = status }, cancellationToken);
    }

    private Task<CertificateSigningRequest> ConditionAsync(
        CertificateSigningRequest request,
        string type,
        JoinDecision decision,
        string subresource,
        CancellationToken cancellationToken
    )
    {
        var condition = new CertificateSigningRequestCondition
        {
            Type = type,
            Status = ConditionStatus.True,
            Reason = decision.Reason,
            Message = decision.Message,
            LastUpdateTime = time.GetUtcNow(),
        };
        var status = request.Status ?? new CertificateSigningRequestStatus();
        status = status with { Conditions = [.. status.Conditions ?? [], condition] };
        return client.ReplaceSubresourceAsync(
            ResourceTypes.CertificateSigningRequests,
            request with
            {
                Status = status,
            },
            subresource,
            cancellationToken
        );
    }
}
