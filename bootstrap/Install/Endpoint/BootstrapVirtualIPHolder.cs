using Cpctl.Agent.VirtualIP;
using Cpctl.Api.Contract;

namespace Cpctl.Bootstrap.Install.Endpoint;

/// <summary>
/// Holds the API's virtual IP on the first node during bootstrap, until the node's agent takes it over. Agents elect the holder through
/// etcd, which does not run yet. If this process dies, the kernel removes the address.
/// </summary>
public sealed class BootstrapVirtualIPHolder : IAsyncDisposable
{
    private static readonly TimeSpan Interval = TimeSpan.FromSeconds(1);
    private static readonly TimeSpan Lifetime = 3 * Interval;

    private readonly CancellationTokenSource _stop = new();
    private readonly Task _holding;

    private BootstrapVirtualIPHolder(InstallContext installation, Action<string> warn) =>
        _holding = Of(installation.Record, installation.Time) is { } address
            ? HoldAsync(address, installation, warn, _stop.Token)
            : Task.CompletedTask;

    /// <summary>Starts holding the API's virtual IP on this machine. Does nothing if the spec has no virtual IP.</summary>
    /// <param name="warn">Receives the reason when the node can't take the address.</param>
    public static BootstrapVirtualIPHolder Begin(InstallContext installation, Action<string> warn) => new(installation, warn);

    /// <summary>Checks, before anything is created, that this machine can take the virtual IP and that no other machine has it.</summary>
    /// <exception cref="CpctlException">Exit code 3: the virtual IP is in use, or this machine can't take it.</exception>
    public static async Task RefuseTakenAsync(SavedBootstrapSettings record, TimeProvider time, CancellationToken cancellationToken)
    {
        if (Of(record, time) is { } address && await address.FindProblemAsync(cancellationToken) is { } problem)
        {
            throw new CpctlException(
                ExitCode.Refused,
                "this node can't have the virtual address",
                problem,
                "Set spec.virtualIP.address to a free address of this machine's network, "
                    + "and spec.virtualIP.interface if the machine has several networks."
            );
        }
    }

    public async ValueTask DisposeAsync()
    {
        await _stop.CancelAsync();
        await _holding.ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
        _stop.Dispose();
    }

    private static LocalVirtualIP? Of(SavedBootstrapSettings record, TimeProvider time) =>
        record.ControlPlane.Spec.VirtualIP is { } spec ? new LocalVirtualIP(spec, record.Addresses.Split(','), time) : null;

    private static async Task HoldAsync(
        LocalVirtualIP address,
        InstallContext installation,
        Action<string> warn,
        CancellationToken cancellationToken
    )
    {
        var isHere = false;
        string? said = null;

        // Hold the virtual IP until the first revision is applied. The agent can take it over only then, because it needs the node's etcd.
        while (!installation.Journal.IsDone(PhaseNames.Revision))
        {
            var problem = isHere ? null : await address.FindProblemAsync(cancellationToken);
            try
            {
                if (problem is null)
                    address.Renew(Lifetime);
            }
            catch (IOException e)
            {
                problem = e.Message;
            }

            isHere = problem is null;
            if (isHere)
                address.Announce();
            else if (problem != said)
                warn(problem!);
            said = problem;
            await Task.Delay(Interval, installation.Time, cancellationToken);
        }
    }
}
