namespace Cpctl.Agent.Planning;

/// <summary>A step that has failed at every attempt.</summary>
/// <param name="Text">The step's description, which identifies it.</param>
/// <param name="Error">The message of the last error.</param>
/// <param name="Duration">The time between the first attempt and the last.</param>
internal sealed record FailingStep(string Text, string Error, TimeSpan Duration);
