using System.Security.Authentication;

namespace Cpctl.KubeClient.Http;

/// <summary>Explains why an HTTP request got no answer.</summary>
public static class HttpFailure
{
    /// <summary>The cause's message. HttpClient and SslStream each wrap it in an exception that only says "see inner exception".</summary>
    public static string Reason(Exception failure) =>
        (failure.InnerException is AuthenticationException tls ? tls.GetBaseException() : failure.InnerException ?? failure).Message;
}
