namespace Cpctl.Agent.VirtualIP;

/// <summary>The virtual IP on this machine.</summary>
public interface ILocalVirtualIP
{
    /// <summary>Whether the virtual IP's network interface is up.</summary>
    bool IsConnected { get; }

    /// <summary>Whether the machine had the address at the last <see cref="Locate"/>, as it does after an agent was replaced.</summary>
    bool IsPresent { get; }

    /// <summary>Finds the network interface for the address.</summary>
    /// <returns>Why there is no suitable interface; null when one was found.</returns>
    string? Locate();

    /// <summary>
    /// Probes the network for another machine with the address, which takes half a second. Call <see cref="Locate"/> first.
    /// </summary>
    /// <returns>A description of the conflict; null when there is none.</returns>
    Task<string?> FindConflictAsync(CancellationToken cancellationToken);

    /// <summary>Adds the address or extends its lifetime. Call <see cref="Locate"/> first.</summary>
    /// <param name="lifetime">Whole seconds, after which the kernel removes the address even if this process has died.</param>
    /// <exception cref="IOException">The kernel refused.</exception>
    void Renew(TimeSpan lifetime);

    /// <summary>Announces the address to the network. Failures are ignored, because announcements are repeated.</summary>
    void Announce();

    /// <exception cref="IOException">The kernel refused.</exception>
    void Remove();
}
