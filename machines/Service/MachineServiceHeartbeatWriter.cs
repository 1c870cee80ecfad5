using Cpctl.Machines.Configuration;
using Cpctl.NodeLocal;

namespace Cpctl.Machines.Service;

/// <summary>
/// Keeps the <see cref="MachineServiceHeartbeat"/> file, from which the agent learns that the machine service crashes or has stopped.
/// </summary>
public static class MachineServiceHeartbeatWriter
{
    private static readonly TimeSpan Interval = TimeSpan.FromSeconds(5);

    /// <summary>
    /// The machine service no longer counts as crash-looping once it has run this long and then finished a step. The time is long enough to
    /// cover the service's first check for configuration drift.
    /// </summary>
    private static readonly TimeSpan Steady = TimeSpan.FromSeconds(25);

    /// <summary>Runs the service and passes its exceptions on, so that systemd restarts it.</summary>
    public static async Task RunAsync(NodePaths paths, Func<MachineServiceActivity, Task> serve, TimeProvider time)
    {
        var before = Read(paths);
        var run = before with { Starts = before.Starts + 1, Slow = null };
        Save(paths, run, time);
        var started = time.GetTimestamp();
        var progress = new MachineServiceActivity(time);
        var serving = Task.Run(() => serve(progress));
        while (!serving.IsCompleted)
        {
            var reported = File.GetLastWriteTimeUtc(paths.MachineReportFile);
            var isPastStart = time.GetElapsedTime(started) >= Steady;
            await serving.WaitAsync(Interval, time).ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
            if (isPastStart && File.GetLastWriteTimeUtc(paths.MachineReportFile) != reported)
                run = new MachineServiceHeartbeat();
            Save(paths, run with { Slow = progress.Slow }, time);
        }

        Save(
            paths,
            serving.Exception?.InnerException is { } error ? run with { Error = error.Message } : new MachineServiceHeartbeat(),
            time
        );
        await serving;
    }

    /// <summary>Reads the machine service's record of its recent runs; a missing or damaged file counts as an empty record.</summary>
    public static MachineServiceHeartbeat Read(NodePaths paths)
    {
        try
        {
            return MachineJson.Load(paths.MachineRunFile, MachineJson.Default.MachineServiceHeartbeat) ?? new();
        }
        catch (Exception e) when (e is InvalidDataException or IOException or UnauthorizedAccessException)
        {
            return new();
        }
    }

    private static void Save(NodePaths paths, MachineServiceHeartbeat run, TimeProvider time)
    {
        try
        {
            MachineJson.Renew(paths.MachineRunFile, run, MachineJson.Default.MachineServiceHeartbeat, time);
        }
        catch (Exception e) when (e is IOException or UnauthorizedAccessException)
        {
            // Ignore the write error: the service may be reverting a configuration. The agent reports the missing heartbeat.
        }
    }
}
