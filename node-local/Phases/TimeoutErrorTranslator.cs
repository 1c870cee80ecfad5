using System.Net;
using System.Net.Sockets;
using Cpctl.Api.Contract;
using Cpctl.KubeClient;
using Grpc.Core;

namespace Cpctl.NodeLocal.Phases;

/// <summary>Turns any library's timeout into an error for the user. On an overloaded machine, every request can time out.</summary>
public static class TimeoutErrorTranslator
{
    /// <param name="exception">What ended the work. The caller has ruled out that the user interrupted it.</param>
    /// <param name="work">What was running, such as "the phase etcd".</param>
    /// <returns>The error to show; null if the exception is not a timeout, or is already a <see cref="CpctlException"/>.</returns>
    public static CpctlException? Explain(Exception exception, string work) =>
        exception is CpctlException || !Is(exception)
            ? null
            : new CpctlException(
                ExitCode.Failed,
                $"{work} timed out",
                exception is OperationCanceledException { InnerException: not TimeoutException }
                    ? "a request got no answer within its time limit"
                    : exception.Message,
                "The machine or the cluster may be overloaded: check `uptime` and `cpctl status`. "
                    + "Then run the same command again: it continues where it stopped.",
                exception
            );

    private static bool Is(Exception exception) =>
        exception switch
        {
            TimeoutException
            or TaskCanceledException
            or OperationCanceledException { CancellationToken.CanBeCanceled: true }
            or SocketException { SocketErrorCode: SocketError.TimedOut }
            or RpcException { StatusCode: StatusCode.DeadlineExceeded }
            or ITimeoutAwareFailure { IsTimeout: true }
            or KubernetesTransportException { InnerException: OperationCanceledException }
            or KubernetesApiException { Status: HttpStatusCode.GatewayTimeout or HttpStatusCode.TooManyRequests } => true,

            // Check the message, because an API server reports an etcd timeout as an internal error.
            KubernetesApiException api => api.ServerMessage.Contains("etcdserver: request timed out", StringComparison.Ordinal),
            AggregateException all => all.InnerExceptions.All(Is),
            _ => exception.InnerException is { } cause && Is(cause),
        };
}
