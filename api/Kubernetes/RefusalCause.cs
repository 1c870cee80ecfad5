namespace Cpctl.Api.Kubernetes;

/// <summary>
/// Why an API server refused a request, beyond what it was asked: something that a person has set up in the cluster, or lost.
/// </summary>
/// <param name="Kind">What refuses.</param>
/// <param name="Name">The webhook, policy, quota, APIService or key in etcd; null when the server does not say.</param>
/// <param name="What">What happens, with the name; a clause.</param>
/// <param name="Remedy">What to do about it; a clause in the imperative.</param>
public sealed record RefusalCause(RefusalKind Kind, string? Name, string What, string Remedy);

/// <summary>What in a cluster refuses requests that are themselves in order and permitted.</summary>
public enum RefusalKind
{
    /// <summary>An admission webhook was asked and said no.</summary>
    WebhookDenied,

    /// <summary>An admission webhook with failurePolicy Fail could not be asked.</summary>
    WebhookNotCalled,

    /// <summary>A ValidatingAdmissionPolicy or MutatingAdmissionPolicy.</summary>
    AdmissionPolicy,

    /// <summary>A ResourceQuota.</summary>
    Quota,

    /// <summary>A LimitRange.</summary>
    LimitRange,

    /// <summary>API Priority and Fairness, or the API server's limits of requests in flight.</summary>
    FlowControl,

    /// <summary>An APIService whose server is down.</summary>
    AggregatedApi,

    /// <summary>A value in etcd that none of the API server's keys decrypts.</summary>
    Encryption,
}
