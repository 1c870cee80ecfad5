using Cpctl.Api.Contract;
using Cpctl.Api.Contract.Text;
using Cpctl.Etcd.Membership;
using Cpctl.Etcd.Observation;

namespace Cpctl.Recovery.Repair;

/// <summary>
/// Runs a command's step that takes an etcd member down. It first waits for the cluster-wide disruption lock, which allows only one
/// control-plane node to be disrupted at a time.
/// </summary>
/// <param name="endpoints">Client URLs of the etcd members.</param>
/// <param name="report">Prints what the command waits for.</param>
public sealed class DisruptionLockRunner(
    IDisruptionGateStore store,
    IReadOnlyCollection<string> endpoints,
    TimeProvider time,
    Func<string, Task> report
)
{
    private static readonly TimeSpan Poll = TimeSpan.FromSeconds(1);

    /// <summary>
    /// How long a command waits for the cluster-wide disruption lock: longer than another operation holds it with the default
    /// verifyTimeout.
    /// </summary>
    private static readonly TimeSpan Limit = TimeSpan.FromMinutes(12);

    private readonly GateClient _gate = new(store, time);

    public DisruptionApiInputs Facts { get; init; } = DisruptionApiInputs.None;

    /// <summary>Whether an interrupted run already disrupted the node, so that the work continues without the cluster-wide lock.</summary>
    public bool IsUnderWay { get; init; }

    /// <summary>
    /// Waits for the cluster-wide disruption lock, then runs a step unless etcd's leader or members have changed since the step was
    /// planned. The operation that held the lock during the wait may have changed either.
    /// </summary>
    /// <returns>False if the step must be planned again.</returns>
    public async Task<bool> TryRunAsync(DisruptionRequest claim, ClusterView planned, Func<Task> step, CancellationToken cancellationToken)
    {
        var isCurrent = false;
        await RunAsync(claim, RunIfCurrentAsync, cancellationToken);
        return isCurrent;

        async Task RunIfCurrentAsync()
        {
            var view = await store.ObserveAsync(endpoints, cancellationToken);
            isCurrent = view.Leader?.Id == planned.Leader?.Id && planned.Members.All(member => view.Find(member.Id) is not null);
            if (isCurrent)
                await step();
        }
    }

    /// <exception cref="CpctlException">Exit code 3: etcd can't spare the member, or another operation holds the lock.</exception>
    public async Task RunAsync(DisruptionRequest claim, Func<Task> work, CancellationToken cancellationToken)
    {
        var since = time.GetTimestamp();
        string? told = null;
        while (await _gate.AskAsync(claim, endpoints, Facts, cancellationToken) is { IsAllowed: false } refusal && !IsUnderWay)
        {
            if (refusal.Rule is not (DisruptionBlocker.GrantHeld or DisruptionBlocker.Other) || time.GetElapsedTime(since) >= Limit)
            {
                await _gate.ReleaseAsync(claim, endpoints, cancellationToken);
                throw new CpctlException(
                    ExitCode.Refused,
                    $"{claim.Node} can't be taken down for {claim.Reason} now",
                    refusal.Reason,
                    "`cpctl status` shows the members and who holds the grant. Run the same command again when that has changed."
                );
            }

            if (told != refusal.Reason)
                await report(TerminalLine.Of($"waiting: {refusal.Reason}"));
            told = refusal.Reason;
            await Task.Delay(Poll, time, cancellationToken);
        }

        await _gate.HoldAsync(claim, endpoints, work, cancellationToken);
    }
}
