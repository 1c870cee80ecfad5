using Cpctl.KubeClient.Runtime;
using Cpctl.NodeLocal;
using Cpctl.NodeLocal.Host;
using Cpctl.NodeLocal.Kubelets;

namespace Cpctl.Agent.Repair;

/// <summary>
/// Keeps cpctl-repair.service running on the host, and reports what that service can't repair. The agent can't reach systemd, so it starts
/// the service indirectly: it makes <see cref="KubeletPreStartHook"/> run before each kubelet start, and restarts the kubelet. This also
/// installs the service on nodes that an earlier cpctl release set up.
/// </summary>
/// <param name="isResting">Whether the node runs its revision and nothing is under way.</param>
internal sealed class HostRepairWatch(NodePaths paths, Func<bool> isResting, FailureTracker failures, TimeProvider time) : IController
{
    public const string Activity = "repairing the host's units";

    private const string Remedy = "Run `cpctl machine repair` on the node, which prints the cause.";

    private static readonly TimeSpan Interval = TimeSpan.FromSeconds(10);

    /// <summary>
    /// How long the host's repair unit may write no report before it counts as stopped. It reports every 20 s; a run may take a minute.
    /// </summary>
    private static readonly TimeSpan Silence = TimeSpan.FromMinutes(3);

    private (DateTime Written, long At)? _heard;
    private bool _hasRestarted;

    public string Name => "host-repair";

    public Task RunAsync(CancellationToken cancellationToken) =>
        new PeriodicLoop(Name, time).RunAsync(_ => Check(), Interval, cancellationToken);

    internal void Check()
    {
        var report = File.Exists(paths.RepairReportFile) ? File.ReadAllText(paths.RepairReportFile) : null;
        if (report is not null && File.GetLastWriteTimeUtc(paths.RepairReportFile) is var written && written != _heard?.Written)
            (_heard, _hasRestarted) = ((written, time.GetTimestamp()), false);

        var isSilent = _heard is { } heard && time.GetElapsedTime(heard.At) >= Silence;
        if (isResting())
        {
            // A newly added hook runs at the kubelet's next start. Restart the kubelet for that only if KubeletStartedFile shows that
            // systemd runs the script that calls the hook. Otherwise the hook waits for the next boot.
            var isNew = AddHook() && report is null && File.Exists(paths.KubeletStartedFile);
            if (isNew || (isSilent && !_hasRestarted))
            {
                KubeletRestartRequester.Request(paths);
                _hasRestarted = true;
            }
        }

        if (isSilent)
            failures.Failed(Activity, "cpctl-repair.service does not run, so nothing would bring a lost agent back", Remedy);
        else if (report is { Length: > 0 })
            failures.Failed(Activity, report.ReplaceLineEndings("; "), Remedy);
        else
            failures.Succeeded(Activity);
    }

    /// <summary>Appends <paramref name="line"/> to a file that lacks it. cpctl-repair.service later rewrites the whole file.</summary>
    private static bool Append(string file, string before, string line)
    {
        var text = File.Exists(file) ? File.ReadAllText(file) : "";
        return !text.Contains(line, StringComparison.Ordinal) && AtomicFile.Write(file, $"{text}\n{before}{line}\n", FileModes.Public);
    }

    /// <summary>Adds the pre-start hook to the kubelet's guard script, and returns whether it was missing.</summary>
    private bool AddHook()
    {
        if (File.Exists(paths.KubeletDropInFile))
            Append(paths.KubeletDropInFile, "[Service]\n", KubeletPreStartHook.DropInLine(paths));

        return Append(paths.KubeletGuardFile, "", KubeletPreStartHook.GuardLine(paths.OnNode(paths.BinDirectory)));
    }
}
