namespace Cpctl.Bootstrap.Sequence;

/// <summary>Receives a sequence's progress. Calls come from one sequence at a time, but from any thread.</summary>
public interface IPhaseProgress
{
    /// <summary>A phase begins; the one before it has ended.</summary>
    void Begin(string phase);

    /// <summary>What the phase is doing or waiting for right now.</summary>
    void Report(string message);

    /// <summary>Something the user should know even when all ends well.</summary>
    void Warn(string message);

    /// <summary>The phase is done.</summary>
    void End(string phase);

    /// <summary>The phase failed. The caller of the sequence reports the error itself.</summary>
    void Fail(string phase);
}
