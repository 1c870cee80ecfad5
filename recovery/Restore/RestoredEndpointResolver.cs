namespace Cpctl.Recovery.Restore;

internal static class RestoredEndpointResolver
{
    /// <summary>
    /// Returns the restored cluster's API endpoint. A DNS name or load balancer address from the backup is kept, because clients use it.
    /// The address of an old control-plane node does not lead to this machine, so this node's address replaces it.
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
