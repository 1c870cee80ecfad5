using System.Net;

namespace Cpctl.KubeClient;

/// <summary>
/// The API server answered with an error. If no server answered, the client throws <see cref="KubernetesTransportException"/> instead.
/// Misuse of the client throws <see cref="ArgumentException"/> or <see cref="InvalidOperationException"/>.
/// </summary>
/// <param name="status">HTTP status, or the code of a watch's ERROR event.</param>
/// <param name="reason">metav1.Status reason, as in NotFound, AlreadyExists, Conflict, Expired; empty when the body had none.</param>
public sealed class KubernetesApiException(HttpStatusCode status, string reason, string message)
    : Exception($"{message} ({(int)status}{(reason.Length == 0 ? "" : " " + reason)})")
{
    public HttpStatusCode Status { get; } = status;

    public string Reason { get; } = reason;

    /// <summary>The server's message, without the status.</summary>
    public string ServerMessage { get; } = message;

    /// <summary>The request path; null if it is unknown, as in a watch.</summary>
    public string? Path { get; init; }

    /// <summary>The webhook, quota or similar mechanism that refused the request; null for any other failure.</summary>
    public ApiRejectionCause? Cause => ApiRejectionClassifier.Classify(Status, ServerMessage, Path);

    /// <summary>How long the server asks the client to wait; null if it does not say.</summary>
    public TimeSpan? RetryAfter { get; init; }

    public bool IsNotFound => Status == HttpStatusCode.NotFound;

    public bool IsAlreadyExists => Reason == "AlreadyExists";

    public bool IsConflict => Status == HttpStatusCode.Conflict && Reason != "AlreadyExists";

    /// <summary>
    /// Whether the server answered 410 Gone: the resource version or continue token is too old, and the caller must list again.
    /// </summary>
    public bool IsExpired => Status == HttpStatusCode.Gone;
}
