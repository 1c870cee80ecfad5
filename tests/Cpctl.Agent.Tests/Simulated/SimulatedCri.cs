using Cpctl.NodeLocal.Cri;

namespace Cpctl.Agent.Tests.Simulated;

/// <summary>The container runtime's view of a simulated node.</summary>
internal sealed class SimulatedCri(SimulatedNode node) : ICri
{
    public List<string> Pulled { get; } = [];

    /// <summary>What a registry says about an image that can't be had.</summary>
    public string Refusal { get; set; } = "not found";

    /// <summary>The images that the runtime lists, by digest.</summary>
    public List<string> Digests { get; } = [];

    public Func<bool> ReachesRegistry { get; set; } = () => true;

    public CriException? ListFailure { get; set; }

    /// <summary>Whether the registry accepts these credentials.</summary>
    public Func<RegistryCredentials?, bool> Accepts { get; set; } = _ => true;

    public string? ImageOfSandboxes { get; set; }

    public ReportedRuntimeConfig Settings { get; set; } = new();

    /// <summary>Whether a pod's later containers are in the sandbox of its first, as they are unless the node reboots.</summary>
    public bool KeepsSandboxes { get; set; }

    /// <summary>The time from which containers are dated, one second for each.</summary>
    public DateTimeOffset Epoch { get; set; } = DateTimeOffset.UnixEpoch;

    /// <summary>How every container that has ended did so.</summary>
    public (int Code, TimeSpan Ran) Exit { get; set; } = (3, TimeSpan.Zero);

    /// <summary>Names of the pods whose container was stopped.</summary>
    public List<string> Stopped { get; } = [];

    public Task<CriVersion> VersionAsync(CancellationToken cancellationToken) => Task.FromResult(new CriVersion("simulated", "1", "v1"));

    public Task<IReadOnlyList<CriSandbox>> ListSandboxesAsync(
        IReadOnlyDictionary<string, string>? labels,
        CancellationToken cancellationToken
    ) => ListFailure is { } failure ? throw failure : Task.FromResult<IReadOnlyList<CriSandbox>>([.. node.Pods.Select(ToSandbox)]);

    public Task<CriSandbox?> TryGetSandboxAsync(string id, CancellationToken cancellationToken) =>
        Task.FromResult(
            node.Pods.Where(pod => Id(pod) == id).Select(pod => ToSandbox(pod) with { Image = ImageOfSandboxes }).FirstOrDefault()
        );

    public Task<IReadOnlyList<CriContainer>> ListContainersAsync(
        string? sandboxId,
        IReadOnlyDictionary<string, string>? labels,
        CancellationToken cancellationToken
    ) =>
        Task.FromResult<IReadOnlyList<CriContainer>>([
            .. node
                .Pods.Where(pod => sandboxId is null || sandboxId == Id(pod))
                .Select(pod => new CriContainer(
                    "c" + Id(pod),
                    Id(KeepsSandboxes ? node.Pods.First(first => first.Name == pod.Name) : pod),
                    pod.Component,
                    pod.Attempt,
                    "",
                    "",
                    State(pod),
                    At(pod.Id),
                    Empty,
                    Empty
                )),
        ]);

    public Task<CriContainerStatus?> TryGetContainerAsync(string id, CancellationToken cancellationToken) =>
        Task.FromResult(node.Pods.Where(pod => "c" + Id(pod) == id).Select(ToStatus).FirstOrDefault());

    public Task StopContainerAsync(string id, TimeSpan grace, CancellationToken cancellationToken)
    {
        Stopped.AddRange(node.Pods.Where(pod => "c" + Id(pod) == id).Select(pod => pod.Name));
        return Task.CompletedTask;
    }

    public Task RemoveContainerAsync(string id, CancellationToken cancellationToken)
    {
        node.Forget(pod => "c" + Id(pod) == id);
        return Task.CompletedTask;
    }

    public Task StopSandboxAsync(string id, CancellationToken cancellationToken) => Task.CompletedTask;

    public Task RemoveSandboxAsync(string id, CancellationToken cancellationToken)
    {
        node.Forget(pod => Id(pod) == id);
        return Task.CompletedTask;
    }

    public Task<CriImage?> TryGetImageAsync(string image, CancellationToken cancellationToken) =>
        Task.FromResult(node.AbsentImages.Contains(image) ? null : new CriImage(image, [image], [], 1));

    public Task<IReadOnlyList<CriImage>> ListImagesAsync(CancellationToken cancellationToken) =>
        Task.FromResult<IReadOnlyList<CriImage>>([.. Digests.Select(digest => new CriImage(digest, [], [digest], 1))]);

    public Task<ReportedRuntimeConfig> SettingsAsync(CancellationToken cancellationToken) => Task.FromResult(Settings);

    public Task<string> PullImageAsync(string image, RegistryCredentials? credentials, CancellationToken cancellationToken)
    {
        Pulled.Add(image);
        if (!Accepts(credentials))
            throw new CriException("401 Unauthorized", isUnreachable: false);
        return node.AbsentImages.Contains(image) || !ReachesRegistry()
            ? throw new CriException($"{image}: {Refusal}", isUnreachable: false)
            : Task.FromResult(image);
    }

    private static Dictionary<string, string> Empty => [];

    private static string Id(SimulatedPod pod) => pod.Id.ToString(System.Globalization.CultureInfo.InvariantCulture);

    private DateTimeOffset At(int id) => Epoch.AddSeconds(id);

    private static CriContainerState State(SimulatedPod pod) =>
        !pod.IsAlive ? CriContainerState.Exited
        : pod.IsRunning ? CriContainerState.Running
        : CriContainerState.Created;

    private CriContainerStatus ToStatus(SimulatedPod pod) =>
        new(
            "c" + Id(pod),
            pod.Component,
            pod.Attempt,
            State(pod),
            At(pod.Id),
            At(pod.Id),
            pod.IsAlive ? null : At(pod.Id) + Exit.Ran,
            Exit.Code,
            "",
            "",
            "Error",
            "",
            $"var/log/pods/{pod.Name}.log",
            Empty,
            Empty
        );

    private CriSandbox ToSandbox(SimulatedPod pod)
    {
        var labels = new Dictionary<string, string>(StringComparer.Ordinal);
        if (pod.Revision is { } revision)
            labels["cpctl.dev/revision"] = revision.ToString(System.Globalization.CultureInfo.InvariantCulture);

        return new CriSandbox(Id(pod), pod.Name + "-cp1", "kube-system", Id(pod), 0, pod.IsAlive, "", At(pod.Id), labels, Empty);
    }
}
