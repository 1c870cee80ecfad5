using Cpctl.Agent.Certificates;
using Cpctl.Agent.State;
using Cpctl.Api.Contract.Resources;

namespace Cpctl.Agent.Tests.Simulated;

internal sealed class SimulatedPreparation : INodeCredentialsPreparer
{
    public IReadOnlyList<CertificateStatus> Certificates { get; set; } = [];

    /// <summary>The error with which the preparation of a revision fails, by the revision's number.</summary>
    public Dictionary<long, Exception> Errors { get; } = [];

    public Task PrepareAsync(TargetRevision target, CancellationToken cancellationToken) =>
        Errors.TryGetValue(target.Number, out var error) ? Task.FromException(error) : Task.CompletedTask;

    /// <summary>Requests to renew certificates, as they came.</summary>
    public List<CertificateRenewalRequest> Asked { get; } = [];

    public Task RenewCertificatesAsync(CertificateRenewalRequest? asked, CancellationToken cancellationToken)
    {
        if (asked is not null)
            Asked.Add(asked);

        return Task.CompletedTask;
    }
}
