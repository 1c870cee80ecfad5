using Cpctl.NodeLocal.Cri.Containerd.Protocol;
using Cpctl.NodeLocal.Images;
using Grpc.Core;

namespace Cpctl.NodeLocal.Cri;

/// <summary>
/// Reads image manifests and layers through containerd's native gRPC API, which shares the CRI socket and is the same in containerd 1.6 to
/// 2. cpctl needs it only to extract a new kubelet from an image, so each call opens its own connection.
/// </summary>
public sealed class ContainerdContentClient(string socket, TimeProvider time) : IImageContentReader
{
    /// <summary>The timeout of one call to containerd; long enough to read a layer with a kubelet from a busy disk.</summary>
    private static readonly TimeSpan Limit = TimeSpan.FromMinutes(5);

    /// <summary>The gRPC header that selects the containerd namespace in which CRI keeps its images.</summary>
    private static readonly Metadata Namespace = new() { { "containerd-namespace", "k8s.io" } };

    public Task<string> TargetAsync(string name, CancellationToken cancellationToken) =>
        QueryAsync(
            $"image {name}",
            "Pull it again.",
            async (channel, options) =>
                (await new Containerd.Protocol.Images.ImagesClient(channel).GetAsync(new GetImageRequest { Name = name }, options))
                    .Image
                    .Target
                    .Digest,
            cancellationToken
        );

    public Task ReadAsync(string digest, Stream target, CancellationToken cancellationToken) =>
        QueryAsync(
            $"layer or manifest {digest}",
            "containerd's setting discard_unpacked_layers must be false; then remove the image and pull it again. "
                + "Or bring the image with `cpctl images load`, which keeps layers.",
            async (channel, options) =>
            {
                using var call = new Content.ContentClient(channel).Read(new ReadContentRequest { Digest = digest }, options);
                while (await call.ResponseStream.MoveNext(cancellationToken))
                    await target.WriteAsync(call.ResponseStream.Current.Data.Memory, cancellationToken);
                return true;
            },
            cancellationToken
        );

    private async Task<T> QueryAsync<T>(
        string what,
        string remedy,
        Func<ChannelBase, CallOptions, Task<T>> ask,
        CancellationToken cancellationToken
    )
    {
        var channel = UnixSocketHandler.Channel(socket);
        using var connection = (IDisposable)channel;
        var options = new CallOptions(Namespace, time.GetUtcNow().UtcDateTime + Limit, cancellationToken);
        try
        {
            return await ask(channel, options);
        }
        catch (RpcException) when (cancellationToken.IsCancellationRequested)
        {
            throw new OperationCanceledException(cancellationToken);
        }
        catch (RpcException e) when (e.StatusCode == StatusCode.NotFound)
        {
            throw new ImageContentException($"containerd does not have {what}. {remedy}", e);
        }
        catch (RpcException e) when (e.StatusCode == StatusCode.Unimplemented)
        {
            throw new ImageContentException(
                $"the container runtime at {socket} does not give files of images: only containerd does. "
                    + "Use the machine's own kubelet there: set spec.kubelet.source.type to None in a NodePool.",
                e
            );
        }
        catch (RpcException e)
        {
            var reason = CriException.Reason(e);
            throw new CriException($"container runtime at {socket}: {what}: {reason}", e.StatusCode == StatusCode.Unavailable, e);
        }
    }
}
