namespace Cpctl.Machines.Configuration;

/// <summary>The machine service's record of its recent runs. It rewrites the file every few seconds as a sign of life.</summary>
/// <param name="Starts">How often it has started since it last ran steadily.</param>
/// <param name="Error">The error that ended the last run; null if none did, or if the process was killed.</param>
public sealed record MachineRun(int Starts = 0, string? Error = null);
