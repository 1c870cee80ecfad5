using Cpctl.Api.Contract.Resources;
using Cpctl.KubeClient.Runtime;
using Cpctl.Machines.Configuration;
using Cpctl.Machines.Service;
using Cpctl.NodeLocal;

namespace Cpctl.Agent.Machine;

/// <summary>
/// Reports when the host's machine service, while it has work to do, crashes, is not running, hangs, or can't back up its files.
/// </summary>
internal sealed class MachineServiceHealthMonitor(NodePaths paths, FailureTracker failures, TimeProvider time) : IController
{
    private const string Activity = "the machine service";
    private const string SlowActivity = "finishing a step of the machine service";
    private const string SpareActivity = "keeping the machine service's spare copies";
    private const string Remedy = "Run `systemctl status cpctl-machine` and `journalctl -u cpctl-machine` on the node.";

    /// <summary>How often the machine service must start, without running steadily in between, to count as crash-looping.</summary>
    private const int CrashLoop = 4;

    private static readonly TimeSpan Interval = TimeSpan.FromSeconds(5);

    /// <summary>
    /// How long the machine service may write nothing before it counts as not running. It rewrites its record every five seconds.
    /// </summary>
    private static readonly TimeSpan Silence = TimeSpan.FromSeconds(10);

    /// <summary>How long one step of the machine service may take before it counts as hung. The longest step installs packages.</summary>
    private static readonly TimeSpan StepLimit = TimeSpan.FromMinutes(15);

    private (DateTime Written, long Seen) _run;
    private (DateTime Written, long Seen) _report;

    public string Name => "machine-service";

    public Task RunAsync(CancellationToken cancellationToken) =>
        new PeriodicLoop(Name, time).RunAsync(_ => Check(), Interval, cancellationToken);

    internal void Check()
    {
        if (!File.Exists(paths.MachineUnitsMarker) || !File.Exists(paths.MachineRequestFile))
        {
            (_run, _report) = (default, default);
            failures.Succeeded(Activity);
            failures.Succeeded(SlowActivity);
            failures.Succeeded(SpareActivity);
            return;
        }

        var run = MachineServiceHeartbeatWriter.Read(paths);
        var (sinceRun, sinceReport) = (Unchanged(paths.MachineRunFile, ref _run), Unchanged(paths.MachineReportFile, ref _report));

        // The heartbeat file names a slow step. Trust it only if the heartbeat is fresh and the service has finished no step recently.
        var slow = sinceRun < Silence && sinceReport >= Silence ? run.Slow : null;
        var isHung = slow is not null && slow.Elapsed >= slow.Limit;
        if (slow is not null && !isHung)
            failures.Notice(SlowActivity, new FailingActivityStatus { Error = Describe(slow), Remedy = $"It may still finish. {Remedy}" });
        else
            failures.Succeeded(SlowActivity);

        if (run.Starts >= CrashLoop)
            failures.ReportNow(Activity, $"it keeps restarting: {run.Error ?? "it was killed"}", Remedy);
        else if (sinceRun >= Silence && sinceReport >= Silence)
            failures.Failed(Activity, run.Error is null ? "it is not running" : $"it is not running: {run.Error}", Remedy);
        else if (isHung)
            failures.ReportNow(Activity, $"it hangs: {Describe(slow!)}", $"Check for a disk or mount that hangs. {Remedy}");
        else if (slow is null && sinceReport >= StepLimit)
            failures.ReportNow(Activity, "its current step has not finished within 15m", Remedy);
        else
            failures.Succeeded(Activity);

        var stored = FileRepair.TryLoad(() => MachineJson.Load(paths.MachineReportFile, MachineJson.Default.MachineServiceReport));
        if (stored?.SpareProblem is { } why)
            failures.Notice(SpareActivity, new FailingActivityStatus { Error = why, Remedy = FileRepair.SpareRemedy });
        else
            failures.Succeeded(SpareActivity);
    }

    private static string Describe(MachineServiceSlowWork work) => $"{work.What} has not finished after {GoDuration.Format(work.Elapsed)}";

    /// <summary>How long a file has not been written, by the monotonic clock: the wall clock may jump.</summary>
    private TimeSpan Unchanged(string file, ref (DateTime Written, long Seen) last)
    {
        var written = File.GetLastWriteTimeUtc(file);
        if (written != last.Written)
            last = (written, time.GetTimestamp());
        return time.GetElapsedTime(last.Seen);
    }
}
