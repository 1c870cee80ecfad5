using Cpctl.Api.Contract;
using Cpctl.Api.Contract.Resources;
using Cpctl.KubeClient;
using Cpctl.KubeClient.Resilience;
using Cpctl.Pki.Rotation.Provided;
using Cpctl.Pki.Signers;

namespace Cpctl.Pki.Rotation;

/// <summary><c>cpctl certs rotate</c>: validates a rotation request and submits it to the operator.</summary>
/// <param name="api">The cluster.</param>
/// <param name="name">What to rotate.</param>
/// <param name="provided">The CA to rotate to; null lets the operator make one.</param>
public sealed class RotationRequester(IKubernetesClient api, string name, CaKeyPair? provided)
{
    /// <param name="controlPlane">The current ControlPlane.</param>
    /// <returns>Lines of text that describe what the rotation would change.</returns>
    /// <exception cref="CpctlException">The input is invalid (exit code 2), or the rotation is not allowed now (3).</exception>
    public async Task<IReadOnlyList<string>> CheckAsync(ControlPlane controlPlane, CancellationToken cancellationToken)
    {
        var nodes = await ApiErrorTranslator.ExplainAsync(() =>
            api.ListAllAsync(ResourceTypes.ControlPlaneNodes, null, null, cancellationToken)
        );
        RotationPreconditions.Check(name, controlPlane, nodes);
        if (provided is null)
            return RotationDryRun.Of(name, nodes);
        if (LegacyOperatorCheck.Manages(controlPlane))
            throw LegacyOperatorCheck.Refusal("this cpctl can't rotate to a provided CA");
        await new UserSuppliedCaReader(api).RefuseInUseAsync(name, provided, nodes, cancellationToken);
        return [.. RotationDryRun.Of(name, nodes), UserSuppliedCaReader.Text(provided)];
    }

    /// <summary>Validates and submits the rotation request, and retries both after a conflict, which a status update can cause.</summary>
    /// <returns>The request's id, by which the rotation is known in the status.</returns>
    /// <exception cref="CpctlException">The cluster rejected the request.</exception>
    public async Task<string> SendAsync(TimeProvider time, CancellationToken cancellationToken)
    {
        var request = RotationRequest.At(time.GetUtcNow(), name, provided?.Fingerprint);
        await ApiErrorTranslator.ExplainAsync(() =>
            RetryPipeline.SpecChange.OnConflictAsync(token => RequestAsync(request, token), time, cancellationToken)
        );
        return request.Id;
    }

    /// <summary>Stores a provided CA before submitting the request, and removes it again if the submission fails.</summary>
    private async Task<ControlPlane> RequestAsync(RotationRequest request, CancellationToken cancellationToken)
    {
        var controlPlane = await api.GetAsync(ResourceTypes.ControlPlanes, null, ControlPlane.OnlyName, cancellationToken);
        await CheckAsync(controlPlane, cancellationToken);
        var secret = new UserSuppliedCaSecret(api);
        if (provided is not null)
            await secret.PutAsync(request, provided, cancellationToken);
        try
        {
            return await api.MergePatchAsync(ResourceTypes.ControlPlanes, controlPlane, request.PatchOf(controlPlane), cancellationToken);
        }
        catch when (provided is not null)
        {
            await secret.RemoveAsync(CancellationToken.None);
            throw;
        }
    }
}
