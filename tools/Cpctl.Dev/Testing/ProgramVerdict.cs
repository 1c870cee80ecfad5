namespace Cpctl.Dev.Testing;

/// <summary>The combined result of a test program's run and its rerun, if any.</summary>
/// <param name="Passed">Tests that passed, flaky ones left out.</param>
/// <param name="Failures">One text for each that failed: its name, and why.</param>
internal sealed record ProgramVerdict(int Passed, IReadOnlyList<string> Failures, IReadOnlyList<FlakyTest> Flaky);
