using System.Net.Sockets;
using Cpctl.Api.Contract;
using Grpc.Core;
using Grpc.Net.Client;

namespace Cpctl.NodeLocal;

/// <summary>Creates HTTP handlers that connect to a local program's Unix socket.</summary>
public static class UnixSocketHandler
{
    /// <param name="path">The socket, which need not exist yet.</param>
    public static SocketsHttpHandler To(string path) =>
        new()
        {
            ConnectCallback = (_, cancellationToken) => ConnectAsync(path, cancellationToken),
            UseProxy = false,
            InitialHttp2StreamWindowSize = Http2FlowControlWindow.Bytes,
        };

    /// <summary>Creates a gRPC channel to a socket. The channel implements <see cref="IDisposable"/>.</summary>
    /// <param name="maxAnswerBytes">The maximum size of one response; the default is the same as gRPC's.</param>
    internal static ChannelBase Channel(string path, int maxAnswerBytes = 4 << 20) =>
        HostPlatform.Current.Channel(
            new Uri("http://localhost"),
            new GrpcChannelOptions
            {
                HttpHandler = To(path),
                DisposeHttpClient = true,
                MaxReceiveMessageSize = maxAnswerBytes,
            }
        );

    private static async ValueTask<Stream> ConnectAsync(string path, CancellationToken cancellationToken)
    {
        var socket = new Socket(AddressFamily.Unix, SocketType.Stream, ProtocolType.Unspecified);
        try
        {
            await socket.ConnectAsync(new UnixDomainSocketEndPoint(path), cancellationToken);
            return new NetworkStream(socket, ownsSocket: true);
        }
        catch
        {
            socket.Dispose();
            throw;
        }
    }
}
