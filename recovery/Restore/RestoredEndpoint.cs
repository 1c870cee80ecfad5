namespace Cpctl.Recovery.Restore;

/// <summary>Chooses the endpoint of a restored cluster.</summary>
internal static class RestoredEndpoint
{
    /// <summary>
    /// Keeps a DNS name or a load balancer's address, because clients use it. An old node's own address can't reach this machine, so it is
    /// replaced by this node's.
    /// </summary>
    /// <param name="old">host:port.</param>
    /// <param name="oldAddresses">The addresses of the control-plane nodes in the backup.</param>
    /// <param name="own">This node's host:port.</param>
    public static string Choose(string? old, IEnumerable<string> oldAddresses, string own)
    {
        var colon = old?.LastIndexOf(':') ?? -1;
        return colon <= 0 || oldAddresses.Contains(old![..colon].Trim('[', ']'), StringComparer.OrdinalIgnoreCase) ? own : old!;
    }
}
