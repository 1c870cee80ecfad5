using Cpctl.Agent.ClusterApi;
using Cpctl.Agent.Nftables;
using Cpctl.Agent.Slots;

namespace Cpctl.Agent.Shutdown;

/// <summary>
/// The host's request to stop the control plane gracefully before the machine shuts down. The host repeats the request until the agent is
/// done. A request that is not repeated expires, so that a cancelled shutdown leaves nothing stopped.
/// </summary>
/// <param name="holdsAddress">Whether the node has the virtual IP.</param>
/// <param name="wakeup">Wakes the agent's loop.</param>
internal sealed class ShutdownRequest(Func<bool> holdsAddress, WakeupSignal wakeup, TimeProvider time)
{
    /// <summary>
    /// How long a shutdown request stays active unless it is repeated. It is longer than the host's timeout for one request.
    /// </summary>
    private static readonly TimeSpan Lapse = TimeSpan.FromSeconds(15);

    private long _asked;
    private volatile bool _wasAsked;

    public bool IsActive => _wasAsked && time.GetElapsedTime(Interlocked.Read(ref _asked)) < Lapse;

    public bool HoldsAddress => holdsAddress();

    public async Task RenewAsync(CancellationToken cancellationToken)
    {
        if (!IsActive && HoldsAddress)
            await DelayRefusalsAsync(cancellationToken);
        Interlocked.Exchange(ref _asked, time.GetTimestamp());
        _wasAsked = true;
        wakeup.Set();
    }

    /// <summary>
    /// Drops connection attempts instead of refusing them until the virtual IP has moved. TCP retransmits after a second and then reaches
    /// the node that has taken the address.
    /// </summary>
    private async Task DelayRefusalsAsync(CancellationToken cancellationToken)
    {
        try
        {
            await new NftCli(["nft"], time).ApplyAsync(NftScript.DropRefusals, cancellationToken);
        }
        catch (NftablesException)
        {
            // Ignore the failure: a few connections will be refused, but the API server still drains.
        }
    }
}
