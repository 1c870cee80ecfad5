namespace Cpctl.Api.Contract.Resources;

/// <summary>A virtual IP address, held by one control-plane node whose API server is ready.</summary>
public sealed record VirtualIPSpec
{
    /// <summary>One IP address, or an IPv4 and an IPv6 address separated by a comma.</summary>
    public string Address { get; set; } = "";

    /// <summary>The network interface for the address; null selects the one whose network contains it.</summary>
    public string? Interface { get; set; }
}

public static class VirtualIPExtensions
{
    extension(ControlPlaneSpec spec)
    {
        /// <summary>The spec's virtual IP addresses; empty if it has none.</summary>
        public IReadOnlyList<string> VirtualAddresses => spec.VirtualIP?.Address.Split(',') ?? [];
    }
}
