using Cpctl.NodeLocal;
using Cpctl.NodeLocal.Cri.Protocol;
using Cpctl.Simulation.Kernel;
using Google.Protobuf;
using Google.Protobuf.Collections;
using Grpc.Core;
using Container = Cpctl.NodeLocal.Cri.Protocol.Container;

namespace Cpctl.Simulation.Hosts;

/// <summary>containerd's socket.</summary>
internal sealed class CriServer(Machine machine) : Server
{
    public const string Version = "2.1.4";

    private const string Config = $$"""
        { "sandboxImage": "{{Runtime.Pause}}", "registry": { "configPath": "{{NodePaths.RegistryHostsFolder}}" } }
        """;

    private readonly Runtime _runtime = machine.Part<Runtime>();

    public override async Task<IMessage> CallAsync(IMessage request, CancellationToken cancellationToken)
    {
        switch (request)
        {
            case StopContainerRequest stop:
                await Runtime.StopAsync(RunOf(stop.ContainerId).Process, stop.Timeout).WaitAsync(cancellationToken);
                return new StopContainerResponse();
            case RemoveContainerRequest remove:
                RunOf(remove.ContainerId).Process.Kill();
                _runtime.Runs.RemoveAll(run => run.Status.Id == remove.ContainerId);
                return new RemoveContainerResponse();
            case StopPodSandboxRequest stop:
                _runtime.Stop(SandboxOf(stop.PodSandboxId));
                return new StopPodSandboxResponse();
            case RemovePodSandboxRequest remove:
                _runtime.Remove(SandboxOf(remove.PodSandboxId));
                return new RemovePodSandboxResponse();
            case PullImageRequest pull:
                return _runtime.TryPull(pull.Image.Image)
                    ? new PullImageResponse { ImageRef = pull.Image.Image }
                    : throw NotFound($"failed to pull and unpack image \"{pull.Image.Image}\"");
            default:
                return Read(request);
        }
    }

    private static RpcException NotFound(string what) => new(new Status(StatusCode.NotFound, $"{what}: not found"));

    private static Image ImageOf(string name) =>
        new()
        {
            Id = name,
            RepoTags = { name },
            Size = 1 << 25,
        };

    private static bool Matches(MapField<string, string> selector, MapField<string, string> labels) =>
        selector.All(wanted => labels.TryGetValue(wanted.Key, out var value) && value == wanted.Value);

    private static Container Listed(ContainerRun run) =>
        new()
        {
            Id = run.Status.Id,
            PodSandboxId = run.Sandbox.Status.Id,
            Metadata = run.Status.Metadata,
            Image = run.Status.Image,
            ImageRef = run.Status.ImageRef,
            State = run.Status.State,
            CreatedAt = run.Status.CreatedAt,
            Labels = { run.Status.Labels },
        };

    private IMessage Read(IMessage request) =>
        request switch
        {
            VersionRequest => new VersionResponse
            {
                RuntimeName = "containerd",
                RuntimeVersion = $"v{Version}",
                RuntimeApiVersion = "v1",
            },
            StatusRequest => new StatusResponse { Info = { { "config", Config } } },
            ListPodSandboxRequest list => new ListPodSandboxResponse
            {
                Items =
                {
                    from sandbox in _runtime.Sandboxes
                    where Matches(list.Filter.LabelSelector, sandbox.Status.Labels)
                    select sandbox.Status.Clone(),
                },
            },
            ListContainersRequest list => new ListContainersResponse
            {
                Containers =
                {
                    from run in _runtime.Runs
                    where list.Filter.PodSandboxId.Length == 0 || list.Filter.PodSandboxId == run.Sandbox.Status.Id
                    where Matches(list.Filter.LabelSelector, run.Status.Labels)
                    select Listed(run),
                },
            },
            ContainerStatusRequest one => new ContainerStatusResponse { Status = RunOf(one.ContainerId).Status.Clone() },
            ListImagesRequest => new ListImagesResponse { Images = { _runtime.Images.Select(ImageOf) } },
            ImageStatusRequest { Image.Image: var name } => new ImageStatusResponse
            {
                Image = _runtime.Images.Contains(name) ? ImageOf(name) : null,
            },
            _ => throw machine.World.NotModelled($"containerd on {machine} is sent {request.Descriptor.Name}"),
        };

    private ContainerRun RunOf(string id) => _runtime.Runs.Find(run => run.Status.Id == id) ?? throw NotFound(id);

    private Sandbox SandboxOf(string id) => _runtime.Sandboxes.Find(sandbox => sandbox.Status.Id == id) ?? throw NotFound(id);
}
