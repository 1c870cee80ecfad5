using System.Globalization;
using Cpctl.Api.Contract;
using Cpctl.Api.Contract.Text;
using Cpctl.Bootstrap.Members;
using Cpctl.Etcd.Client;
using Cpctl.Etcd.Maintenance;
using Cpctl.Etcd.Membership;
using Cpctl.Etcd.Observation;
using Cpctl.NodeLocal.Host;

namespace Cpctl.Recovery.Repair;

/// <summary>
/// <c>cpctl etcd defrag</c>, <c>move-leader</c> and <c>alarms disarm</c>. Works one step at a time, and observes the members again before
/// each step.
/// </summary>
/// <param name="report">Prints one line for each action that was taken, or would be in a dry run.</param>
public sealed class MemberMaintenance(NodeServices services, Func<string, Task> report)
{
    /// <param name="names">The members to defragment; all voters when empty.</param>
    public async Task DefragmentAsync(IReadOnlyCollection<string> names, bool dryRun, CancellationToken cancellationToken)
    {
        using var etcd = NodeEtcdAccess.Open(services);
        var left = Named(await etcd.ObserveQuorumAsync(cancellationToken), names).Select(member => member.Id).ToHashSet();
        var claimant = $"command {Guid.NewGuid():N}";
        while (left.Count > 0)
        {
            var view = await etcd.ObserveQuorumAsync(cancellationToken);
            if (QuorumRules.MayDefragment(view) is { IsAllowed: false, Reason: var obstacle })
                throw Refused("no member can be defragmented now", obstacle);
            if (dryRun)
            {
                await SayPlanAsync(view, left);
                return;
            }

            var step = Defragmentation.Next(view, [.. view.Voters.Where(member => left.Contains(member.Id))], Holes);
            if (step is null)
                break;
            var hasRun = await new DisruptionLockRunner(new EtcdGateStore(etcd.Pool), view.ClientUrls, services.Time, report).TryRunAsync(
                Defragmentation.ClaimOf(step, view, claimant)!,
                view,
                () => DoAsync(etcd, view, step, cancellationToken),
                cancellationToken
            );
            if (hasRun && step is MaintenanceStep.Defragment done)
                left.Remove(done.MemberId);
        }
    }

    /// <param name="name">The next etcd leader; null for the healthy voter with the newest data.</param>
    public async Task MoveLeaderAsync(string? name, bool dryRun, CancellationToken cancellationToken)
    {
        using var etcd = NodeEtcdAccess.Open(services);
        var view = await etcd.ObserveQuorumAsync(cancellationToken);
        var leader = view.Leader!;
        var target = name is null ? view.SuccessorOf(leader.Id) : Named(view, [name]).Single();
        if (target is null)
            throw Refused("leadership can't be moved", $"{leader.Info.Display} is the only healthy voter");
        if (target.IsLearner || !target.IsHealthy)
            throw Refused($"{target.Info.Display} can't lead", target.Problem ?? "it is a learner, which can't vote");
        if (target.Id == leader.Id)
        {
            await SayAsync($"{target.Info.Display} leads already");
            return;
        }

        if (!dryRun)
        {
            await EtcdErrorTranslator.ExplainAsync(() =>
                etcd.Pool.At(leader.Info.ClientUrl!).MoveLeaderAsync(target.Id, cancellationToken)
            );
        }

        await SayAsync($"leadership {(dryRun ? "would move" : "moved")} from {leader.Info.Display} to {target.Info.Display}");
    }

    public async Task DisarmAsync(bool dryRun, CancellationToken cancellationToken)
    {
        using var etcd = NodeEtcdAccess.Open(services);
        var view = await etcd.ObserveQuorumAsync(cancellationToken);
        if (view.Alarms.Any(alarm => alarm.Kind == EtcdAlarmKind.Corrupt))
        {
            throw Refused(
                "a Corrupt alarm can't be disarmed",
                "members hold different keys, and writes could increase the damage",
                "`cpctl etcd repair` replaces the member that differs and disarms the alarm."
            );
        }
        foreach (var alarm in view.Alarms)
        {
            if (!dryRun)
            {
                await EtcdErrorTranslator.ExplainAsync(() =>
                    etcd.Pool.At(view.Leader!.Info.ClientUrl!).DisarmAsync(alarm, cancellationToken)
                );
            }

            await SayAsync(
                $"alarm {alarm.Kind} of {view.Find(alarm.MemberId)?.Info.Display ?? MemberId.ToText(alarm.MemberId)} "
                    + $"{(dryRun ? "would be disarmed" : "disarmed; etcd raises it again at the next write if the database is still full")}"
            );
        }

        if (view.Alarms.Count == 0)
            await SayAsync($"no alarms");
    }

    private static IReadOnlyList<ObservedMember> Named(ClusterView view, IReadOnlyCollection<string> names)
    {
        var unknown = names.Where(name => !view.Members.Any(member => Is(member, name))).ToList();
        if (unknown.Count > 0)
        {
            throw new CpctlException(
                ExitCode.BadInput,
                $"there is no member {string.Join(", ", unknown)}",
                $"members are {string.Join(", ", view.Members.Select(member => member.Info.Display))}",
                "Use names or ids from `cpctl etcd members`."
            );
        }

        return [.. view.Members.Where(member => names.Count == 0 ? member.IsVoter : names.Any(name => Is(member, name)))];
    }

    private static bool Is(ObservedMember member, string name) => member.Info.Name == name || MemberId.ToText(member.Id) == name;

    private async Task SayPlanAsync(ClusterView view, HashSet<ulong> members)
    {
        foreach (
            var member in view
                .Voters.Where(member => members.Contains(member.Id))
                .OrderBy(member => member.Id == view.Leader!.Id)
                .ThenBy(member => member.Id)
        )
        {
            if (member.Id == view.Leader!.Id && view.SuccessorOf(member.Id) is { } successor)
                await SayAsync($"would move leadership from {member.Info.Display} to {successor.Info.Display}");
            await SayAsync($"would defragment {member.Info.Display}: {Holes(member)}");
        }
    }

    private async Task DoAsync(NodeEtcdAccess etcd, ClusterView view, MaintenanceStep step, CancellationToken cancellationToken)
    {
        var started = services.Time.GetTimestamp();
        await EtcdErrorTranslator.ExplainAsync(() => new MaintenanceExecutor(etcd.Pool).ExecuteAsync(view, step, cancellationToken));
        await SayAsync($"{step.Text} ({services.Time.GetElapsedTime(started).TotalSeconds:0.0} s)");
    }

    private static string Holes(ObservedMember member) =>
        string.Create(
            CultureInfo.InvariantCulture,
            $"{Defragmentation.ReclaimableBytes(member) / 1e6:0.0} of {member.Status!.DbSize / 1e6:0.0} MB would be freed"
        );

    private Task SayAsync(TerminalLine text) => report(text.ToString());

    private static CpctlException Refused(
        string what,
        string why,
        string remedy = "Check the members with `cpctl etcd status`, and try again when they are healthy."
    ) => new(ExitCode.Refused, what, why, remedy);
}
