using System.Net;

namespace Cpctl.KubeClient.Resilience;

/// <summary>
/// Retries an idempotent write to an API server that has only just started. Its namespaces, CRDs and admission plugins become ready one
/// after the other, and the write fails until those that it needs are ready.
/// </summary>
public sealed class ApiStartupRetry(TimeProvider time)
{
    public Task<T> TryAsync<T>(Func<Task<T>> write, CancellationToken cancellationToken) =>
        RetryPipeline.ApiServerStarts.RunAsync(_ => write(), IsTransient, time, cancellationToken);

    private static bool IsTransient(Exception exception) =>
        exception switch
        {
            KubernetesTransportException => true,
            KubernetesApiException { IsConflict: true } => true,

            // Retry an admission policy's refusal: a restore relaxes the policy, and the API server needs a moment to see that change.
            KubernetesApiException { Cause.Kind: ApiRejectionKind.AdmissionPolicy } => true,

            // Retry a 403 (RBAC roles are not loaded yet, or admission does not see the namespace yet) and a 404 (the CRD is not served
            // yet).
            KubernetesApiException api => api.Status
                is HttpStatusCode.Forbidden
                    or HttpStatusCode.NotFound
                    or HttpStatusCode.TooManyRequests
                || (int)api.Status >= 500,
            _ => false,
        };
}
