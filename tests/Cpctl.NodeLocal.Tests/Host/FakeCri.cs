using Cpctl.NodeLocal.Cri;

namespace Cpctl.NodeLocal.Tests.Host;

/// <summary>A container runtime with a list of images, in which nothing runs unless a test says so.</summary>
internal sealed class FakeCri : ICri
{
    public string Name { get; set; } = "containerd";

    public List<string> Images { get; } = [];

    /// <summary>Names of the pods that run, as the runtime knows them (with the node's name); each with one container.</summary>
    public List<string> Pods { get; } = [];

    /// <summary>The namespace and the container's name for some of the <see cref="Pods"/>.</summary>
    public Dictionary<string, (string Namespace, string Name)> Containers { get; } = [];

    public string Version { get; set; } = "1.6.20";

    /// <summary>Called with a pod's name just before it ends.</summary>
    public Action<string> Ending { get; set; } = _ => { };

    /// <summary>Set to make every call fail, as when containerd is down.</summary>
    public CriException? Fault { get; set; }

    public Task<CriVersion> VersionAsync(CancellationToken cancellationToken) => Answer(new CriVersion(Name, Version, "v1"));

    public Task<CriImage?> TryGetImageAsync(string image, CancellationToken cancellationToken) =>
        Answer(Images.Contains(image) ? new CriImage("id", [image], [], 1) : null);

    public Task<IReadOnlyList<CriImage>> ListImagesAsync(CancellationToken cancellationToken) =>
        Answer<IReadOnlyList<CriImage>>([.. Images.Select(image => new CriImage(image, [image], [], 1))]);

    public Task<IReadOnlyList<CriSandbox>> ListSandboxesAsync(
        IReadOnlyDictionary<string, string>? labels,
        CancellationToken cancellationToken
    ) =>
        Answer<IReadOnlyList<CriSandbox>>([
            .. Pods.Select(pod => new CriSandbox(pod, pod, "", "", 0, IsReady: true, "", default, Labels(pod), Nothing)),
        ]);

    public Task<CriSandbox?> TryGetSandboxAsync(string id, CancellationToken cancellationToken) => Answer<CriSandbox?>(null);

    public Task<IReadOnlyList<CriContainer>> ListContainersAsync(
        string? sandboxId,
        IReadOnlyDictionary<string, string>? labels,
        CancellationToken cancellationToken
    ) =>
        Answer<IReadOnlyList<CriContainer>>([
            .. Pods.Where(pod => labels is null || labels.All(Labels(pod).Contains))
                .Select(pod => new CriContainer(pod, pod, "", 0, "", "", StateOf(pod), default, Labels(pod), Nothing)),
        ]);

    /// <summary>Detailed statuses of the containers of <see cref="Pods"/>. A container without an entry counts as running.</summary>
    public Dictionary<string, CriContainerStatus> Statuses { get; } = [];

    public Task<CriContainerStatus?> TryGetContainerAsync(string id, CancellationToken cancellationToken) =>
        Answer(Statuses.GetValueOrDefault(id));

    public Task StopContainerAsync(string id, TimeSpan grace, CancellationToken cancellationToken) => End(id);

    public Task RemoveContainerAsync(string id, CancellationToken cancellationToken) => End(id);

    public Task StopSandboxAsync(string id, CancellationToken cancellationToken) => End(id);

    public Task RemoveSandboxAsync(string id, CancellationToken cancellationToken) => End(id);

    /// <summary>The images that were pulled, with the credentials used. A pulled image is then present.</summary>
    public List<(string Image, RegistryCredentials? Credentials)> Pulled { get; } = [];

    public ReportedRuntimeConfig Settings { get; set; } = new();

    /// <summary>Images that can't be pulled, and what the runtime says.</summary>
    public Dictionary<string, string> Refusals { get; } = [];

    public Task<string> PullImageAsync(string image, RegistryCredentials? credentials, CancellationToken cancellationToken)
    {
        Pulled.Add((image, credentials));
        if (Refusals.TryGetValue(image, out var refusal))
            return Task.FromException<string>(new CriException(refusal, isUnreachable: false));
        Images.Add(image);
        return Answer(image);
    }

    public Task<ReportedRuntimeConfig> SettingsAsync(CancellationToken cancellationToken) => Answer(Settings);

    private static Dictionary<string, string> Nothing { get; } = [];

    private Dictionary<string, string> Labels(string pod) =>
        Containers.TryGetValue(pod, out var container)
            ? new()
            {
                [CriLabels.PodName] = pod,
                [CriLabels.PodNamespace] = container.Namespace,
                [CriLabels.ContainerName] = container.Name,
            }
            : new() { [CriLabels.PodName] = pod };

    private CriContainerState StateOf(string pod) => Statuses.GetValueOrDefault(pod)?.State ?? CriContainerState.Running;

    private Task<int> End(string pod)
    {
        if (Fault is null && Pods.Remove(pod))
            Ending(pod);
        return Answer(0);
    }

    private Task<T> Answer<T>(T value) => Fault is null ? Task.FromResult(value) : Task.FromException<T>(Fault);
}
