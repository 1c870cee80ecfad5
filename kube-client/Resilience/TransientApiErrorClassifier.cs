using System.Net;

namespace Cpctl.KubeClient.Resilience;

/// <summary>Identifies transient failures, after which the same request may soon succeed.</summary>
public static class TransientApiErrorClassifier
{
    /// <summary>True if no API server responded, or the server is starting, stopping or overloaded.</summary>
    public static bool Is(Exception exception) =>
        exception
            is KubernetesTransportException
                or KubernetesApiException { Status: HttpStatusCode.TooManyRequests or >= HttpStatusCode.InternalServerError };
}
