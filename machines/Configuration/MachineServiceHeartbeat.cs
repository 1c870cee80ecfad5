namespace Cpctl.Machines.Configuration;

/// <summary>The machine service's record of its recent runs. The service rewrites this file every few seconds as a heartbeat.</summary>
/// <param name="Starts">How often the service has started since its last stable run.</param>
/// <param name="Error">The error that ended the last run; null if none did, or if the process was killed.</param>
/// <param name="Slow">What the service is doing, if that has taken unusually long; otherwise null.</param>
public sealed record MachineServiceHeartbeat(int Starts = 0, string? Error = null, MachineServiceSlowWork? Slow = null);

/// <summary>A program or other work that the machine service waits for.</summary>
/// <param name="Limit">The duration from which the work counts as hung.</param>
public sealed record MachineServiceSlowWork(string What, TimeSpan Elapsed, TimeSpan Limit);
