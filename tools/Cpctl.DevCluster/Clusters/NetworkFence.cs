using Cpctl.DevCluster.Processes;

namespace Cpctl.DevCluster.Clusters;

/// <summary>
/// Rejects every packet that a cluster's bridge would pass to an address outside the cluster. The engine's internal networks do not serve:
/// they drop such packets silently, and give nodes no default route.
/// </summary>
/// <param name="networkId">The engine names the bridge after it.</param>
internal sealed class NetworkFence(string networkId, string subnet)
{
    private const int BridgeNameDigits = 12;

    private string Bridge => "br-" + networkId[..BridgeNameDigits];

    /// <summary>The iptables rules that reject forwarded packets, and packets for the host's other addresses.</summary>
    private string[][] Rules =>
        [
            ["DOCKER-USER", "-i", Bridge, "!", "-o", Bridge, "-j", "REJECT"],
            ["INPUT", "-i", Bridge, "!", "-d", subnet, "-j", "REJECT"],
        ];

    /// <summary>Adds the missing rules. A network survives a reboot of the host, but its rules do not.</summary>
    public async Task CloseAsync(CancellationToken cancellationToken)
    {
        foreach (var rule in Rules)
        {
            if ((await IptablesAsync("--check", rule, cancellationToken)).ExitCode != 0)
                (await IptablesAsync("--insert", rule, cancellationToken)).EnsureSuccess();
        }
    }

    /// <summary>Removes the rules that exist.</summary>
    public async Task RemoveAsync(CancellationToken cancellationToken)
    {
        foreach (var rule in Rules)
            await IptablesAsync("--delete", rule, cancellationToken);
    }

    private static Task<CommandResult> IptablesAsync(string action, string[] rule, CancellationToken cancellationToken) =>
        new Command("iptables", ["--wait", action, .. rule]).RunAsync(cancellationToken);
}
