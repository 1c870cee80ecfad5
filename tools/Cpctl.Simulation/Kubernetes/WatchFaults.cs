namespace Cpctl.Simulation.Kubernetes;

/// <summary>What goes wrong with the watches of one machine's clients.</summary>
internal sealed class WatchFaults
{
    public Action? Expiring { get; set; }

    /// <summary>How late each event arrives.</summary>
    public TimeSpan Lag { get; set; }

    /// <summary>Makes the open watches miss all events for some seconds, and then end with 410.</summary>
    public void Expire() => Expiring?.Invoke();
}
