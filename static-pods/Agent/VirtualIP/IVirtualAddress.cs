namespace Cpctl.StaticPods.Agent.VirtualIP;

/// <summary>The virtual address on this machine.</summary>
internal interface IVirtualAddress
{
    /// <summary>False while the interface that has it is down.</summary>
    bool IsConnected { get; }

    /// <summary>Whether the machine had it at the last <see cref="Locate"/>, as when one agent follows another.</summary>
    bool IsPresent { get; }

    /// <summary>Finds the interface for it.</summary>
    /// <returns>Why this machine has none; null when it has.</returns>
    string? Locate();

    /// <summary>
    /// Asks the network whether another machine has it, which takes half a second. To be called after <see cref="Locate"/>.
    /// </summary>
    /// <returns>Who has it; null when nobody does.</returns>
    Task<string?> FindConflictAsync(CancellationToken cancellationToken);

    /// <summary>Adds it, or lets it live on. To be called after <see cref="Locate"/>.</summary>
    /// <param name="lifetime">Whole seconds, after which the kernel removes it, whatever becomes of the process.</param>
    /// <exception cref="IOException">The kernel refused.</exception>
    void Renew(TimeSpan lifetime);

    /// <summary>Tells the network that it is here now. What can't be sent is left out: this is called again and again.</summary>
    void Announce();

    /// <exception cref="IOException">The kernel refused.</exception>
    void Remove();
}
