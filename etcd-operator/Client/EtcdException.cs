using Cpctl.NodeLocal.Phases;
using Grpc.Core;

namespace Cpctl.Etcd.Client;

/// <summary>A call to one etcd member failed. The message names the member and repeats what etcd said.</summary>
public sealed class EtcdException(EtcdFailureKind failure, Uri endpoint, string reason, Exception? inner = null)
    : Exception($"etcd at {endpoint.Authority}: {reason}", inner),
        ITimeoutAwareFailure
{
    internal const string Compacted = "etcdserver: mvcc: required revision has been compacted";

    /// <summary>etcd's errors for unauthenticated clients when its authentication is on (rpctypes/error.go, 3.4 to 3.6).</summary>
    private static readonly string[] AuthErrors =
    [
        "etcdserver: user name is empty",
        "etcdserver: permission denied",
        "etcdserver: user name not found",
        "etcdserver: invalid auth token",
        "etcdserver: authentication failed",
    ];

    public EtcdFailureKind Failure { get; } = failure;

    public Uri Endpoint { get; } = endpoint;

    public bool IsTimeout => Failure == EtcdFailureKind.Timeout;

    /// <summary>etcd's error message when <see cref="Failure"/> is <see cref="EtcdFailureKind.Refused"/>.</summary>
    public string Reason { get; } = reason;

    /// <summary>Whether etcd refused a write because its database reached the quota (ErrGRPCNoSpace). Reads still work.</summary>
    public bool IsNoSpace => Reason.EndsWith("database space exceeded", StringComparison.Ordinal);

    /// <summary>Whether the read or watch failed because etcd has compacted the requested revision.</summary>
    public bool IsCompacted => Reason == Compacted;

    internal static EtcdException From(Uri endpoint, RpcException error)
    {
        var reason = error.Status.Detail;

        // The status is Unavailable both when etcd has no leader and when gRPC cannot connect. Only etcd's errors have these prefixes.
        var fromEtcd =
            reason.StartsWith("etcdserver:", StringComparison.Ordinal)
            || reason.StartsWith("rpc not supported", StringComparison.Ordinal)
            || reason.StartsWith("raft:", StringComparison.Ordinal);
        var failure = error.StatusCode switch
        {
            StatusCode.DeadlineExceeded or StatusCode.Cancelled => EtcdFailureKind.Timeout,
            _ when reason.StartsWith("etcdserver: request timed out", StringComparison.Ordinal) => EtcdFailureKind.Timeout,
            _ when reason == "etcdserver: server stopped" => EtcdFailureKind.Unreachable,
            StatusCode.Unavailable or StatusCode.Internal when !fromEtcd => EtcdFailureKind.Unreachable,
            _ => EtcdFailureKind.Refused,
        };
        var text = failure switch
        {
            EtcdFailureKind.Timeout when !fromEtcd => "no answer within the deadline",
            EtcdFailureKind.Unreachable => RootCause(error),
            _ when AuthErrors.Any(said => reason.StartsWith(said, StringComparison.Ordinal)) =>
                $"authentication is enabled in etcd, which cpctl and the API server do not support ({reason}); "
                    + "disable it with `etcdctl auth disable` as etcd's user root",
            _ => reason,
        };
        return new EtcdException(failure, endpoint, text, error);
    }

    private static string RootCause(RpcException error)
    {
        Exception? cause = error.Status.DebugException;
        while (cause?.InnerException is not null)
            cause = cause.InnerException;

        return cause?.Message ?? error.Status.Detail;
    }
}

/// <summary>How a call to a member failed. Each kind needs different handling.</summary>
public enum EtcdFailureKind
{
    /// <summary>The connection to the etcd member failed, or the member stopped. It is unknown whether a change was made.</summary>
    Unreachable,

    /// <summary>The client's or etcd's deadline passed. It is not known whether a change was made.</summary>
    Timeout,

    /// <summary>etcd rejected the request; nothing was changed.</summary>
    Refused,
}
