using Cpctl.NodeLocal.Cri.Protocol;
using Grpc.Core;

namespace Cpctl.NodeLocal.Cri;

/// <summary>CRI v1 over the runtime's unix socket.</summary>
public sealed class CriClient : ICri, IDisposable
{
    /// <summary>The error that containerd returns for every call while it is starting and loading its containers.</summary>
    private const string StillStarting = "server is not initialized yet";

    private static readonly TimeSpan StartPause = TimeSpan.FromMilliseconds(100);

    /// <summary>How long a call is retried while containerd starts. Below the call timeouts, so callers get containerd's error.</summary>
    private static readonly TimeSpan StartTimeout = TimeSpan.FromSeconds(5);

    /// <summary>
    /// The timeout of a query to the runtime. containerd answers queries in milliseconds; a hung runtime must not hang the agent.
    /// </summary>
    private static readonly TimeSpan QueryTimeout = TimeSpan.FromSeconds(10);

    /// <summary>Time beyond the grace period for the runtime to stop the container and clean up.</summary>
    private static readonly TimeSpan StopMargin = TimeSpan.FromSeconds(30);

    private static readonly TimeSpan PullTimeout = TimeSpan.FromMinutes(10);

    private readonly ChannelBase _channel;
    private readonly RuntimeService.RuntimeServiceClient _runtime;
    private readonly ImageService.ImageServiceClient _images;
    private readonly string _socket;
    private readonly TimeProvider _time;

    public CriClient(string socket, TimeProvider time)
    {
        _socket = socket;
        _time = time;

        // Raise gRPC's 4 MB limit, which the ListImages response exceeds on a node with many images.
        _channel = UnixSocketHandler.Channel(socket, maxAnswerBytes: 64 << 20);
        _runtime = new RuntimeService.RuntimeServiceClient(_channel);
        _images = new ImageService.ImageServiceClient(_channel);
    }

    public async Task<CriVersion> VersionAsync(CancellationToken cancellationToken)
    {
        var answer = await Ask(
            "Version",
            QueryTimeout,
            o => _runtime.VersionAsync(new VersionRequest { Version = "v1" }, o),
            cancellationToken
        );
        return new CriVersion(answer.RuntimeName, answer.RuntimeVersion, answer.RuntimeApiVersion);
    }

    public async Task<IReadOnlyList<CriSandbox>> ListSandboxesAsync(
        IReadOnlyDictionary<string, string>? labels,
        CancellationToken cancellationToken
    )
    {
        var filter = new PodSandboxFilter();
        Fill(filter.LabelSelector, labels);
        var request = new ListPodSandboxRequest { Filter = filter };
        var answer = await Ask("ListPodSandbox", QueryTimeout, o => _runtime.ListPodSandboxAsync(request, o), cancellationToken);
        return [.. answer.Items.Select(CriMapping.ToSandbox)];
    }

    public async Task<CriSandbox?> TryGetSandboxAsync(string id, CancellationToken cancellationToken)
    {
        var request = new PodSandboxStatusRequest { PodSandboxId = id, Verbose = true };
        var answer = await TryAsk("PodSandboxStatus", QueryTimeout, o => _runtime.PodSandboxStatusAsync(request, o), cancellationToken);
        return answer?.Status is { } status ? CriMapping.ToSandbox(status) with { Image = ContainerdStatusParser.ImageOf(answer) } : null;
    }

    public async Task<IReadOnlyList<CriContainer>> ListContainersAsync(
        string? sandboxId,
        IReadOnlyDictionary<string, string>? labels,
        CancellationToken cancellationToken
    )
    {
        var filter = new ContainerFilter { PodSandboxId = sandboxId ?? "" };
        Fill(filter.LabelSelector, labels);
        var request = new ListContainersRequest { Filter = filter };
        var answer = await Ask("ListContainers", QueryTimeout, o => _runtime.ListContainersAsync(request, o), cancellationToken);
        return [.. answer.Containers.Select(CriMapping.ToContainer)];
    }

    public async Task<CriContainerStatus?> TryGetContainerAsync(string id, CancellationToken cancellationToken)
    {
        var request = new ContainerStatusRequest { ContainerId = id };
        var answer = await TryAsk("ContainerStatus", QueryTimeout, o => _runtime.ContainerStatusAsync(request, o), cancellationToken);
        return answer?.Status is { } status ? CriMapping.ToStatus(status) : null;
    }

    public async Task StopContainerAsync(string id, TimeSpan grace, CancellationToken cancellationToken)
    {
        var request = new StopContainerRequest { ContainerId = id, Timeout = (long)Math.Ceiling(grace.TotalSeconds) };
        try
        {
            await TryAsk("StopContainer", grace + StopMargin, o => _runtime.StopContainerAsync(request, o), cancellationToken);
        }
        catch (CriException e) when (e.Message.Contains("ttrpc: closed", StringComparison.Ordinal))
        {
            // Treat the container as stopped: the kubelet stopped it at the same time, and containerd's shim has already exited.
        }
    }

    public Task RemoveContainerAsync(string id, CancellationToken cancellationToken) =>
        TryAsk(
            "RemoveContainer",
            StopMargin,
            o => _runtime.RemoveContainerAsync(new RemoveContainerRequest { ContainerId = id }, o),
            cancellationToken
        );

    public Task StopSandboxAsync(string id, CancellationToken cancellationToken) =>
        TryAsk(
            "StopPodSandbox",
            StopMargin,
            o => _runtime.StopPodSandboxAsync(new StopPodSandboxRequest { PodSandboxId = id }, o),
            cancellationToken
        );

    public Task RemoveSandboxAsync(string id, CancellationToken cancellationToken) =>
        TryAsk(
            "RemovePodSandbox",
            StopMargin,
            o => _runtime.RemovePodSandboxAsync(new RemovePodSandboxRequest { PodSandboxId = id }, o),
            cancellationToken
        );

    public async Task<CriImage?> TryGetImageAsync(string image, CancellationToken cancellationToken)
    {
        var request = new ImageStatusRequest { Image = new ImageSpec { Image = image } };
        var answer = await TryAsk("ImageStatus", QueryTimeout, o => _images.ImageStatusAsync(request, o), cancellationToken);
        return answer?.Image is { } found ? CriMapping.ToImage(found) : null;
    }

    public async Task<IReadOnlyList<CriImage>> ListImagesAsync(CancellationToken cancellationToken)
    {
        var answer = await Ask("ListImages", QueryTimeout, o => _images.ListImagesAsync(new ListImagesRequest(), o), cancellationToken);
        return [.. answer.Images.Select(CriMapping.ToImage)];
    }

    public async Task<string> PullImageAsync(string image, RegistryCredentials? credentials, CancellationToken cancellationToken)
    {
        var request = new PullImageRequest { Image = new ImageSpec { Image = image } };
        if (credentials is not null)
            request.Auth = CriMapping.ToAuth(credentials);
        var answer = await Ask($"PullImage {image}", PullTimeout, o => _images.PullImageAsync(request, o), cancellationToken);
        return answer.ImageRef;
    }

    public async Task<ReportedRuntimeConfig> SettingsAsync(CancellationToken cancellationToken) =>
        ContainerdStatusParser.Read(
            await Ask("Status", QueryTimeout, o => _runtime.StatusAsync(new StatusRequest { Verbose = true }, o), cancellationToken)
        );

    public void Dispose() => ((IDisposable)_channel).Dispose();

    private static void Fill(Google.Protobuf.Collections.MapField<string, string> selector, IReadOnlyDictionary<string, string>? labels)
    {
        foreach (var (key, value) in labels ?? new Dictionary<string, string>())
            selector.Add(key, value);
    }

    private async Task<T?> TryAsk<T>(
        string what,
        TimeSpan timeout,
        Func<CallOptions, AsyncUnaryCall<T>> call,
        CancellationToken cancellationToken
    )
        where T : class
    {
        try
        {
            return await Ask(what, timeout, call, cancellationToken);
        }
        catch (CriException e) when (e.InnerException is RpcException { StatusCode: StatusCode.NotFound })
        {
            return null;
        }
    }

    private async Task<T> Ask<T>(
        string what,
        TimeSpan timeout,
        Func<CallOptions, AsyncUnaryCall<T>> call,
        CancellationToken cancellationToken
    )
    {
        var deadline = _time.GetUtcNow().UtcDateTime + timeout;
        var began = _time.GetTimestamp();
        while (true)
        {
            try
            {
                using var pending = call(new CallOptions(deadline: deadline, cancellationToken: cancellationToken));
                return await pending.ResponseAsync;
            }
            catch (RpcException) when (cancellationToken.IsCancellationRequested)
            {
                throw new OperationCanceledException(cancellationToken);
            }
            catch (RpcException e) when (e.Status.Detail == StillStarting && _time.GetElapsedTime(began) < StartTimeout)
            {
                await Task.Delay(StartPause, _time, cancellationToken);
            }
            catch (RpcException e)
            {
                // Don't report a timeout as "unreachable": a slow container runtime is still running, and so are its pods.
                var said = e.StatusCode == StatusCode.DeadlineExceeded ? "it took too long" : CriException.Reason(e);
                throw new CriException($"container runtime at {_socket}: {what}: {said}", e.StatusCode == StatusCode.Unavailable, e);
            }
        }
    }
}
