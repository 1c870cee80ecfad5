using System.Net.Sockets;
using Grpc.Core;

namespace Cpctl.NodeLocal.Cri;

/// <summary>The container runtime could not be reached, or returned an error.</summary>
/// <param name="message">The request and the runtime's response.</param>
/// <param name="isUnreachable">True if there was no response: the runtime is down or restarting, so a retry makes sense.</param>
public sealed class CriException(string message, bool isUnreachable, Exception? inner = null) : Exception(message, inner)
{
    public bool IsUnreachable { get; } = isUnreachable;

    /// <summary>Explains a failed call. Rewords connection errors, because gRPC names a placeholder address, not the socket.</summary>
    internal static string Reason(RpcException error) =>
        error.Status.DebugException?.GetBaseException() switch
        {
            SocketException { SocketErrorCode: SocketError.AddressNotAvailable } => "it is not running: its socket does not exist",
            SocketException { SocketErrorCode: SocketError.ConnectionRefused } => "it is not running: its socket refuses connections",
            SocketException other => $"the connection to its socket failed: {other.Message}",
            _ => error.Status.Detail,
        };
}
