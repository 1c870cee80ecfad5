using Cpctl.Api.Contract.Resources;
using Cpctl.Api.Contract.Text;
using Cpctl.Machines.Configuration;

namespace Cpctl.Machines.Service;

/// <summary>
/// Tracks what the machine service is doing, and for how long. <see cref="MachineServiceHeartbeatWriter"/> saves it to disk.
/// </summary>
public sealed class MachineServiceActivity(TimeProvider time)
{
    /// <summary>
    /// The duration after which work counts as slow, and the margin after a program's timeout before it counts as hung. It must exceed the
    /// 10 s that timeout(1) waits between SIGTERM and SIGKILL.
    /// </summary>
    private static readonly TimeSpan SlowAfter = TimeSpan.FromSeconds(15);

    private const string FileAccess = "the access to its files";

    private static readonly TimeSpan FileLimit = TimeSpan.FromSeconds(45);

    private volatile RunningOperation _work = new(FileAccess, time.GetTimestamp(), FileLimit);

    /// <summary>The current work; null unless it is slow.</summary>
    internal MachineServiceSlowWork? Slow =>
        _work is var work && time.GetElapsedTime(work.Began) is var elapsed && elapsed >= SlowAfter
            ? new MachineServiceSlowWork(work.What, TimeSpan.FromSeconds(Math.Floor(elapsed.TotalSeconds)), work.Limit)
            : null;

    internal void BeginProgram(IReadOnlyList<string> command, string limit) =>
        _work = new($"`{NameList.Of(command, " ")}`", time.GetTimestamp(), GoDuration.Parse(limit) + SlowAfter);

    /// <summary>Records that the service is doing file I/O, which is all it does at the start of a step and between programs.</summary>
    internal void BeginFileAccess() => _work = new(FileAccess, time.GetTimestamp(), FileLimit);

    private sealed record RunningOperation(string What, long Began, TimeSpan Limit);
}
