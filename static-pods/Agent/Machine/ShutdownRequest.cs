using Cpctl.StaticPods.Agent.Reporting;
using Cpctl.StaticPods.Agent.Slots;

namespace Cpctl.StaticPods.Agent.Machine;

/// <summary>
/// The host's request to stop the control plane in order, because the machine shuts down. The host repeats it until that is done. It lapses
/// when the host stops asking, so that a shutdown that does not happen leaves nothing stopped.
/// </summary>
/// <param name="holdsAddress">Whether the node has the virtual address.</param>
/// <param name="wakeup">Of the agent's loop.</param>
/// <param name="time">Clock.</param>
internal sealed class ShutdownRequest(Func<bool> holdsAddress, Wakeup wakeup, TimeProvider time)
{
    /// <summary>Longer than the host waits for one answer before it asks again.</summary>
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
    /// Until the address has moved, clients that connect get no answer instead of a refusal. Their TCP asks again after a second, and
    /// reaches the next holder.
    /// </summary>
    private async Task DelayRefusalsAsync(CancellationToken cancellationToken)
    {
        try
        {
            await new Nft(["nft"], time).ApplyAsync(NftScript.DropRefusals, cancellationToken);
        }
        catch (SlotException)
        {
            // Then a few connections are refused; the API server drains all the same.
        }
    }
}
