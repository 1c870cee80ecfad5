using System.Globalization;

namespace Cpctl.EndToEnd.Tests.Faults;

/// <summary>The settings of tests with random faults, read from environment variables: see docs/development.md.</summary>
internal static class FaultSettings
{
    public static int Seed { get; } = Number("CPCTL_FAULT_SEED", Environment.TickCount);

    public static int Rounds => Number("CPCTL_FAULT_ROUNDS", 200);

    public static int AtOnce => Number("CPCTL_FAULT_AT_ONCE", 10);

    /// <summary>
    /// Whether to include faults that take very long: true for runs of 200 faults or more, and when faults are selected by name.
    /// </summary>
    public static bool HasTime => Rounds >= 200 || Only.Length > 0;

    private static string Only => Environment.GetEnvironmentVariable("CPCTL_FAULT_ONLY") ?? "";

    public static bool Selects(string name) => Only.Split(',').Any(part => name.Contains(part, StringComparison.Ordinal));

    private static int Number(string name, int otherwise) =>
        Environment.GetEnvironmentVariable(name) is { Length: > 0 } text ? int.Parse(text, CultureInfo.InvariantCulture) : otherwise;
}
