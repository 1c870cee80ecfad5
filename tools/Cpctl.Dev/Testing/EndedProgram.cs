namespace Cpctl.Dev.Testing;

/// <summary>A finished test program and its verdict.</summary>
internal sealed record EndedProgram(TestProgram Program, ProgramVerdict Verdict);
