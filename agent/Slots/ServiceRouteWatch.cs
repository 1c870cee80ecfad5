using Cpctl.Agent.Nftables;

namespace Cpctl.Agent.Slots;

/// <summary>
/// Applies <see cref="ServiceRoute"/> only while this node's API server is ready. Otherwise kube-proxy sends the clients of the kubernetes
/// Service to other nodes.
/// </summary>
/// <param name="isReady">Whether the node's API server is ready; null before the first observation.</param>
/// <param name="renew">Writes the rules, with or without the one for the Service.</param>
internal sealed class ServiceRouteWatch(Func<bool?> isReady, Func<bool, CancellationToken, Task> renew, TimeProvider time)
{
    /// <summary>
    /// The number of consecutive unready polls after which the route is removed; enough to outlast the switch of API servers in a rollout.
    /// </summary>
    private const int UnreadyThreshold = 3;

    private static readonly TimeSpan Interval = TimeSpan.FromSeconds(3);

    public async Task RunAsync(CancellationToken cancellationToken)
    {
        bool? leads = null;
        var unready = 0;
        while (true)
        {
            unready = isReady() == false ? unready + 1 : 0;
            var wanted = unready < UnreadyThreshold;
            if (leads != wanted && await TryRenewAsync(wanted, cancellationToken))
                leads = wanted;
            await Task.Delay(Interval, time, cancellationToken);
        }
    }

    private async Task<bool> TryRenewAsync(bool leadsService, CancellationToken cancellationToken)
    {
        try
        {
            await renew(leadsService, cancellationToken);
            return true;
        }
        catch (SlotException)
        {
            // The old rules still apply. The agent's loop detects and reports problems with nft.
            return false;
        }
    }
}
