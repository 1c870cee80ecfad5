using Cpctl.Api.Contract;
using Cpctl.Api.Contract.Status;
using Cpctl.Bootstrap.Members;
using Cpctl.Etcd.Client;
using Cpctl.Etcd.Launch;
using Cpctl.Etcd.Maintenance;
using Cpctl.Etcd.Membership;
using Cpctl.Etcd.Observation;
using Cpctl.NodeLocal;
using Cpctl.NodeLocal.Host;

namespace Cpctl.Recovery.Repair;

/// <summary>
/// <c>cpctl etcd repair</c>: removes the corrupt member and disarms the Corrupt alarm, so that etcd accepts writes again. It then waits for
/// that node's agent and the operator to add the member back. Each step is decided from a fresh comparison of the members, so the command
/// can be rerun after any interruption.
/// </summary>
/// <param name="report">Prints one line for each action that was taken, or would be in a dry run.</param>
public sealed class MemberRepair(NodeServices services, Func<string, Task> report)
{
    /// <summary>The phase name under which the journal records every step of a repair.</summary>
    private const string Phase = "repair";

    private static readonly TimeSpan Poll = TimeSpan.FromSeconds(1);

    /// <summary>
    /// How long to retry a repair step. It covers elections, and the 5 s of connectivity that etcd requires to change members.
    /// </summary>
    private static readonly TimeSpan Settling = TimeSpan.FromSeconds(30);

    private static readonly TimeSpan Rejoining = TimeSpan.FromMinutes(10);

    /// <param name="given">The member that the user names as corrupt; null picks the one that differs from the majority.</param>
    /// <param name="dryRun">Only prints the first step.</param>
    /// <param name="wait">Waits until the removed members vote again.</param>
    /// <exception cref="CpctlException">
    /// Exit code 3: nothing can be repaired now. Exit code 4: etcd does not answer. Exit code 1: a member has not joined again.
    /// </exception>
    public async Task RunAsync(string? given, bool dryRun, bool wait, CancellationToken cancellationToken)
    {
        using var etcd = NodeEtcdAccess.Open(services);
        var first = await etcd.ObserveQuorumAsync(cancellationToken);
        CheckIdentity(first);
        if (dryRun)
        {
            var step = Checked(
                await EtcdErrorTranslator.ExplainAsync(() =>
                    new DivergedMemberRepair(etcd.Pool).DecideAsync(first, given, cancellationToken)
                )
            );
            await report(step is MemberRepairStep.Nothing ? step.Text : $"would {step.Text}");
            return;
        }

        using var only = NodeOperationLock.Take(services.Paths);
        using var journal = new PhaseJournal(services.Paths.RepairJournal, services.Time);
        var removed = await RepairAsync(etcd, first, given, journal, cancellationToken);
        if (removed.Count == 0 || !wait)
            return;

        await RejoinedAsync(etcd, first, removed, cancellationToken);
        await report($"{string.Join(", ", removed.Select(member => member.Name))} votes again, and all members hold the same keys");
    }

    private async Task<List<EtcdMemberListEntry>> RepairAsync(
        NodeEtcdAccess etcd,
        ClusterView first,
        string? given,
        PhaseJournal journal,
        CancellationToken cancellationToken
    )
    {
        var repair = new DivergedMemberRepair(etcd.Pool);
        var observer = new ClusterObserver(etcd.Pool);
        List<EtcdMemberListEntry> removed = [];
        var view = first;
        long? failingSince = null;
        while (true)
        {
            try
            {
                var step = Checked(await repair.DecideAsync(view, removed.Count == 0 ? given : null, cancellationToken));
                if (step is MemberRepairStep.Nothing)
                {
                    await report(step.Text);
                    return removed;
                }

                await WithGrantAsync(etcd, view, step, () => ExecuteAsync(step), cancellationToken);
                failingSince = null;
            }
            catch (Exception e)
                when (e is EtcdException or CpctlException
                    && IsTransient(removed, e)
                    && (failingSince is not { } since || services.Time.GetElapsedTime(since) < Settling)
                )
            {
                // Retry the step: etcd is electing a leader, or has not settled yet after the corrupt member's removal.
                failingSince ??= services.Time.GetTimestamp();
            }
            catch (EtcdException e)
            {
                throw EtcdErrorTranslator.Explained(e);
            }

            await Task.Delay(Poll, services.Time, cancellationToken);

            // Query all etcd members that were seen at the start, because the member on this node may be the one that was removed.
            view = await observer.ObserveAsync(first.ClientUrls, cancellationToken);
        }

        async Task ExecuteAsync(MemberRepairStep step)
        {
            journal.Append(Phase, step.Text, PhaseJournalState.Started);
            await repair.DoAsync(view, step, cancellationToken);
            journal.Append(Phase, step.Text, PhaseJournalState.Done);
            await report($"done: {step.Text}");
            if (step is MemberRepairStep.Remove remove)
                removed.Add(view.Find(remove.MemberId)!.Info);
        }
    }

    /// <summary>
    /// Executes one repair step. Removing the corrupt member requires the cluster-wide disruption lock, which is stored in etcd and so is
    /// read only from the other members. If etcd's leader or members change while the step waits for the lock, the removal is skipped.
    /// </summary>
    private Task WithGrantAsync(
        NodeEtcdAccess etcd,
        ClusterView view,
        MemberRepairStep step,
        Func<Task> execute,
        CancellationToken cancellationToken
    ) =>
        step is MemberRepairStep.Remove remove && view.Find(remove.MemberId) is { } wrong
            ? new DisruptionLockRunner(
                new EtcdGateStore(etcd.Pool),
                [.. view.ClientUrls.Except(wrong.Info.ClientUrls)],
                services.Time,
                report
            ).TryRunAsync(DisruptionRequest.Of(wrong, DisruptionKinds.Repair), view, execute, cancellationToken)
            : execute();

    /// <summary>
    /// Whether a failed repair step should be retried. An etcd error always is. A safety refusal is retried only after the repair has
    /// removed a member, because the removal can leave the cluster unhealthy for a moment.
    /// </summary>
    private static bool IsTransient(List<EtcdMemberListEntry> removed, Exception e) => e is EtcdException || removed.Count > 0;

    private async Task RejoinedAsync(
        NodeEtcdAccess etcd,
        ClusterView first,
        List<EtcdMemberListEntry> removed,
        CancellationToken cancellationToken
    )
    {
        await report(
            $"waiting for {string.Join(", ", removed.Select(member => member.Name))}: its agent archives the old data and joins again"
        );
        var observer = new ClusterObserver(etcd.Pool);
        var since = services.Time.GetTimestamp();
        string? problem = null;
        while (services.Time.GetElapsedTime(since) < Rejoining)
        {
            var view = await observer.ObserveAsync(first.ClientUrls, cancellationToken);
            var missing = removed.Find(member =>
                !member.PeerUrls.Any(url => view.FindByPeerUrl(url) is { IsVoter: true, IsHealthy: true })
            );
            problem = missing is null ? null : $"{missing.Name} does not vote yet";
            try
            {
                if (
                    missing is null
                    && await new DivergedMemberRepair(etcd.Pool).DecideAsync(view, null, cancellationToken) is MemberRepairStep.Nothing
                )
                {
                    return;
                }
            }
            catch (EtcdException e)
            {
                problem = e.Message;
            }

            await Task.Delay(Poll, services.Time, cancellationToken);
        }

        throw new CpctlException(
            ExitCode.Failed,
            $"{string.Join(", ", removed.Select(member => member.Name))} has not joined again within {Rejoining.TotalMinutes:0} minutes",
            problem ?? "the members could not be compared",
            "etcd accepts writes again, and the node continues without this command. "
                + "`cpctl status` on the node shows what it waits for. If the machine does not come back, run `cpctl node remove`."
        );
    }

    private void CheckIdentity(ClusterView view)
    {
        if (
            MemberIdentity.TryLoad(services.Paths.MembershipFile) is { } identity
            && MemberId.TryParse(identity.ClusterId, out var cluster)
            && cluster != view.ClusterId
        )
        {
            throw new CpctlException(
                ExitCode.Refused,
                "another etcd cluster answers; nothing was changed",
                $"this node's member belongs to cluster {identity.ClusterId}, "
                    + $"and {MemberId.ToText(view.ClusterId)} answers at its addresses",
                "Run the command on a node of the cluster that you want to repair; "
                    + "`cpctl etcd members` shows to which cluster a node belongs."
            );
        }
    }

    private static MemberRepairStep Checked(MemberRepairStep step) =>
        step is MemberRepairStep.Refuse refuse
            ? throw new CpctlException(ExitCode.Refused, "nothing can be repaired now", refuse.Why, refuse.Remedy)
            : step;
}
