using Cpctl.Api.Contract.Text;
using Cpctl.NodeLocal.Cri;
using Cpctl.NodeLocal.Cri.Protocol;
using Cpctl.Simulation.Etcd;
using Cpctl.Simulation.Kernel;
using Cpctl.Simulation.Kubernetes;
using Cpctl.Simulation.Programs;
using Container = Cpctl.Simulation.Kernel.Container;

namespace Cpctl.Simulation.Hosts;

/// <summary>A machine's images, sandboxes and containers. Only the images survive a reboot.</summary>
internal sealed class Runtime
{
    public const string Pause = "registry.k8s.io/pause:3.10";

    private int _created;

    public Action<Container>? Started { get; set; }

    public IEnumerable<(Container Container, SimulatedProcess Process)> Running =>
        Runs.Where(run => run.Process.IsAlive).Select(run => (run.Container, run.Process));

    public SortedSet<string> Images { get; } = new(StringComparer.Ordinal) { Pause };

    public List<Sandbox> Sandboxes { get; } = [];

    /// <summary>The running and exited containers, oldest first.</summary>
    public List<ContainerRun> Runs { get; } = [];

    public static long Nanoseconds(Machine machine) => (machine.Now - DateTimeOffset.UnixEpoch).Ticks * TimeSpan.NanosecondsPerTick;

    /// <summary>Sends SIGTERM, and kills the process after the grace period.</summary>
    public static async Task StopAsync(SimulatedProcess process, double graceSeconds)
    {
        process.Terminate();
        await process.World.DelayAsync(graceSeconds, process.Gone).ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
        process.Kill();
    }

    public bool TryPull(string image)
    {
        if (!Container.IsFatal(image))
            Images.Add(image);
        return Images.Contains(image);
    }

    public void Remove(Sandbox sandbox)
    {
        Stop(sandbox);
        Runs.RemoveAll(run => run.Sandbox == sandbox);
        Sandboxes.Remove(sandbox);
    }

    public void Stop(Sandbox sandbox)
    {
        sandbox.Status.State = PodSandboxState.SandboxNotready;
        foreach (var run in Runs.FindAll(run => run.Sandbox == sandbox))
            run.Process.Kill();
    }

    public void Start(Machine machine, PodFile pod, uint attempt)
    {
        var sandbox = Sandboxes.Find(one => one.IsReady && one.Pod.Uid == pod.Uid) ?? AddSandbox(machine, pod);
        var (container, name) = (pod.ToContainer(machine), pod.Main["name"]!.ToString());
        var status = new ContainerStatus
        {
            Id = $"{++_created:x12}",
            Metadata = new ContainerMetadata { Name = name, Attempt = attempt },
            State = ContainerState.ContainerRunning,
            CreatedAt = Nanoseconds(machine),
            StartedAt = Nanoseconds(machine),
            Image = new ImageSpec { Image = pod.Image },
            ImageRef = pod.Image,
            Labels = { PodLabels(pod), { CriLabels.ContainerName, name } },
            LogPath = $"/var/log/pods/{pod.Namespace}_{pod.Name}_{pod.Uid}/{name}/{attempt}.log",
        };
        var process = machine.Start(container.Pod, started => RunAsync(started, container));
        var run = new ContainerRun(sandbox, status, container, process);
        Runs.Add(run);
        process.Ending += () => _ = RecordExitAsync(run);
        Started?.Invoke(container);
    }

    private static Dictionary<string, string> PodLabels(PodFile pod) =>
        new(StringComparer.Ordinal)
        {
            [CriLabels.PodName] = pod.Name,
            [CriLabels.PodNamespace] = pod.Namespace,
            ["io.kubernetes.pod.uid"] = pod.Uid,
        };

    /// <summary>Completes at once, because the process has ended.</summary>
    private static async Task RecordExitAsync(ContainerRun run)
    {
        var (status, machine) = (run.Status, run.Process.Machine);
        (status.State, status.FinishedAt) = (ContainerState.ContainerExited, Nanoseconds(machine));
        status.ExitCode = await run.Process.Ended;
        status.Reason = status.ExitCode == 0 ? "Completed" : "Error";
        run.EndedAt = machine.World.Clock.Elapsed;
        var lines = run.Process.LastLines.SelectMany(text => text.Split('\n'));
        HostSystem.Write(machine.Paths.At(status.LogPath), string.Concat(lines.Select(Line)));

        string Line(string text) => $"{Rfc3339.Microseconds(machine.Now)} stderr F {text}\n";
    }

    private static Task<int> RunAsync(SimulatedProcess process, Container container)
    {
        if (process.Machine.Broken.Exists(component => container.Pod.StartsWith(component, StringComparison.Ordinal)))
        {
            process.Log("failed to create containerd task: OCI runtime create failed");
            return Task.FromResult(128);
        }

        switch (container.Arguments.Select(word => Path.GetFileName(word)).ToArray())
        {
            case ["etcd", ..] or ["ld.so", _, _, "cpctl", "etcd-launch", ..]:
                return EtcdProgram.RunAsync(process, container);
            case ["kube-apiserver", ..]:
                return ApiServerProgram.RunAsync(process, container);
            case ["kube-controller-manager" or "kube-scheduler", ..]:
                return ElectedProgram.RunAsync(process, container);
            case ["cpctl", "version"]:
                return Task.FromResult(0);
            case ["cpctl", ..]:
                return CpctlProgram.RunAsync(process, container);
            default:
                process.World.Violate("not modelled", $"{process} runs {string.Join(' ', container.Arguments)}");
                return Task.FromResult(1);
        }
    }

    private Sandbox AddSandbox(Machine machine, PodFile pod)
    {
        var status = new PodSandbox
        {
            Id = $"{++_created:x12}",
            Metadata = new PodSandboxMetadata
            {
                Name = pod.Name,
                Namespace = pod.Namespace,
                Uid = pod.Uid,
            },
            CreatedAt = Nanoseconds(machine),
            Labels = { Map("labels"), PodLabels(pod) },
            Annotations = { Map("annotations"), { "kubernetes.io/config.hash", pod.Uid }, { "kubernetes.io/config.source", "file" } },
        };
        Sandboxes.Add(new Sandbox(pod, status));
        return Sandboxes[^1];

        Dictionary<string, string> Map(string field) =>
            pod.Pod["metadata"]![field].Copy().ToDictionary(pair => pair.Key, pair => $"{pair.Value}", StringComparer.Ordinal);
    }
}

internal sealed record Sandbox(PodFile Pod, PodSandbox Status)
{
    public bool IsReady => Status.State == PodSandboxState.SandboxReady;
}

internal sealed record ContainerRun(Sandbox Sandbox, ContainerStatus Status, Container Container, SimulatedProcess Process)
{
    public PodFile Pod => Sandbox.Pod;

    public TimeSpan EndedAt { get; set; }
}
