using Cpctl.NodeLocal.Phases;

namespace Cpctl.NodeLocal.Tests.Phases;

/// <summary>A progress sink that keeps only warnings.</summary>
internal sealed class SilentProgress : IPhaseProgress
{
    public List<string> Warnings { get; } = [];

    public void Begin(string phase) { }

    public void Report(string message) { }

    public void Warn(string message) => Warnings.Add(message);

    public void End(string phase) { }

    public void Fail(string phase) { }
}
