namespace Cpctl.Dev.Benchmarks.Backups;

/// <summary>A command that a benchmark runs in alternation with others.</summary>
/// <param name="Name">The name in the report.</param>
/// <param name="Command">The program and its arguments.</param>
/// <param name="Before">A bash command that runs before each measurement and is not timed.</param>
internal sealed record Contender(string Name, IReadOnlyList<string> Command, string Before);
