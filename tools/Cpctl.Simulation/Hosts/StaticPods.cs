using System.Text.Json.Nodes;
using Cpctl.Api.Contract;
using Cpctl.Api.Contract.Configuration;
using Cpctl.Simulation.Kernel;
using Cpctl.Simulation.Networking;

namespace Cpctl.Simulation.Hosts;

/// <summary>The kubelet's work on the manifest folder. Its back-offs and probe results end with the kubelet's process.</summary>
internal sealed class StaticPods(SimulatedProcess kubelet, string node)
{
    private static readonly TimeSpan FirstBackOff = TimeSpan.FromSeconds(10);
    private static readonly TimeSpan LongestBackOff = TimeSpan.FromMinutes(5);
    private static readonly TimeSpan CollectionInterval = TimeSpan.FromMinutes(1);

    private readonly Runtime _runtime = kubelet.Machine.Part<Runtime>();
    private readonly Dictionary<(string File, DateTime Written), PodFile?> _parsed = [];
    private readonly Dictionary<string, (TimeSpan Wait, TimeSpan Since)> _backOffs = new(StringComparer.Ordinal);
    private readonly HashSet<SimulatedProcess> _probed = [];
    private readonly HashSet<SimulatedProcess> _stopping = [];
    private TimeSpan _nextCollection = kubelet.World.Clock.Elapsed + CollectionInterval;

    public List<PodFile> Wanted { get; private set; } = [];

    private TimeSpan Now => kubelet.World.Clock.Elapsed;

    public ContainerRun? LastRun(PodFile pod) => _runtime.Runs.FindLast(run => run.Pod.Uid == pod.Uid);

    /// <param name="hasSeenApi">A kubelet removes no pod until it has listed its pods in the API once.</param>
    public void Sync(bool hasSeenApi)
    {
        var folder = kubelet.Paths.ManifestsDirectory;
        var files = (Directory.Exists(folder) ? Directory.GetFiles(folder) : []).Where(file => Path.GetFileName(file)[0] != '.');
        Wanted = [.. files.Order(StringComparer.Ordinal).Select(Read).OfType<PodFile>().DistinctBy(pod => (pod.Namespace, pod.Name))];
        foreach (var sandbox in _runtime.Sandboxes.FindAll(one => hasSeenApi && !Wanted.Exists(pod => pod.Uid == one.Pod.Uid)))
        {
            if (LastRun(sandbox.Pod) is { Process.IsAlive: true } run)
                _ = StopAsync(run);
            else if (sandbox.IsReady)
                _runtime.Stop(sandbox);
            else if (Now >= _nextCollection)
                _runtime.Remove(sandbox);
        }

        if (Now >= _nextCollection)
            _nextCollection = Now + CollectionInterval;
        foreach (var pod in Wanted)
            Start(pod);
        foreach (var run in _runtime.Runs.FindAll(run => run.Process.IsAlive && _probed.Add(run.Process)))
            _ = ProbeAsync(run);
    }

    private PodFile? Read(string file)
    {
        var version = (file, FileCache.Get<string, DateTime>(file, File.GetLastWriteTimeUtc));
        if (_parsed.TryGetValue(version, out var known))
            return known;

        try
        {
            var read = PureCalls.Current.Call(File.ReadAllText(file), static text => Yaml.Read(text));
            return _parsed[version] = read is JsonObject pod && pod["spec"] is JsonObject ? new PodFile(pod, node) : null;
        }
        catch (YamlFormatException e)
        {
            kubelet.Log($"Could not process manifest file {Path.GetFileName(file)}: {e.Message}");
            return _parsed[version] = null;
        }
    }

    private void Start(PodFile pod)
    {
        var last = LastRun(pod);
        if (_runtime.Runs.Exists(run => run.Process.IsAlive && run.Pod.Name == pod.Name) || (last is not null && !pod.Restarts))
            return;

        // The first restart is immediate. The back-off is forgotten when a container has run for twice its longest wait.
        var hasFailed = _backOffs.TryGetValue(pod.Uid, out var backOff) && last?.EndedAt - backOff.Since <= 2 * LongestBackOff;
        if ((hasFailed && Now - last!.EndedAt < backOff.Wait) || pod.Mount(kubelet.Machine) is not null || !_runtime.TryPull(pod.Image))
            return;

        var wait = hasFailed ? 2 * backOff.Wait : FirstBackOff;
        if (last is not null)
            _backOffs[pod.Uid] = (wait < LongestBackOff ? wait : LongestBackOff, Now);
        _runtime.Runs.RemoveAll(run => run.Pod.Uid == pod.Uid && run.Process != last?.Process);
        _runtime.Start(kubelet.Machine, pod, last is null ? 0 : last.Status.Metadata.Attempt + 1);
    }

    private async Task StopAsync(ContainerRun run)
    {
        if (!_stopping.Add(run.Process))
            return;

        var end = Now + TimeSpan.FromSeconds(run.Pod.GraceSeconds);
        if (run.Pod.Main["lifecycle"]?["preStop"] is { } hook)
            await AnswersAsync(hook, run.Pod.GraceSeconds);
        if (kubelet.IsAlive)
            await Runtime.StopAsync(run.Process, Math.Max(2, (end - Now).TotalSeconds));
    }

    /// <summary>Runs the startup probe, then the liveness probe. To save time, no probe runs more often than every ten seconds.</summary>
    private async Task ProbeAsync(ContainerRun run)
    {
        const int interval = 10;
        foreach (var kind in new[] { "startupProbe", "livenessProbe" })
        {
            var failed = 0;
            while (run.Pod.Main[kind] is { } probe)
            {
                await kubelet.World.DelayAsync(interval);
                if (!kubelet.IsAlive || !run.Process.IsAlive)
                    return;

                failed = await AnswersAsync(probe, probe["timeoutSeconds"].Number(1)) ? 0 : failed + 1;
                if (failed == 0 && kind == "startupProbe")
                    break;

                if (failed * interval >= probe["failureThreshold"].Number(3) * probe["periodSeconds"].Number(interval))
                {
                    kubelet.Log($"{run.Pod.Name} failed its {kind}, and will be restarted");
                    await StopAsync(run);
                    return;
                }
            }
        }
    }

    private async Task<bool> AnswersAsync(JsonNode probe, int timeoutSeconds)
    {
        var get = probe["httpGet"]!;
        if (SimulatedNetwork.Find(kubelet.Machine, $"{get["host"]}", get["port"].Number(0)) is not { } listener)
            return false;

        using var limit = new CancellationTokenSource(TimeSpan.FromSeconds(timeoutSeconds), kubelet.World.Clock);
        using var request = new HttpRequestMessage(HttpMethod.Get, $"{get["scheme"] ?? "http"}://localhost:{get["port"]}{get["path"]}");
        try
        {
            using var answer = await listener.Server.HandleAsync(new(request, [], new(kubelet, [])), limit.Token).WaitAsync(limit.Token);
            return answer.IsSuccessStatusCode;
        }
        catch (Exception e) when (e is OperationCanceledException or HttpRequestException or IOException)
        {
            return false;
        }
    }
}
