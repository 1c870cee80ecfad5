using Cpctl.Etcd.Client;

namespace Cpctl.Etcd.Membership;

/// <summary>
/// Takes a <see cref="ClusterView"/> from the members themselves: the operator's and the agents' eyes, and those of <c>cpctl status</c>.
/// </summary>
public sealed class ClusterObserver(EtcdMemberPool pool)
{
    /// <summary>Never throws for a member that does not answer: that is what the view tells. All members are asked at once.</summary>
    /// <param name="endpoints">
    /// https://host:port of members that may exist; the first that answers gives the list, the list gives the rest.
    /// </param>
    /// <param name="cancellationToken">Cancels the observation.</param>
    public async Task<ClusterView> ObserveAsync(IReadOnlyCollection<string> endpoints, CancellationToken cancellationToken)
    {
        pool.Refresh();
        var (source, list, problem) = await FirstAsync(endpoints, (m, c) => m.MembersAsync(c), cancellationToken);
        if (source is null)
            (_, list, _) = await FirstAsync(endpoints, (m, c) => m.RememberedMembersAsync(c), cancellationToken);

        if (list is null)
            return ClusterView.Unknown(problem ?? "no endpoint is known");

        var members = await Task.WhenAll(list.Members.Select(m => ObserveAsync(m, cancellationToken)));

        // The question for alarms is a write to every member's log, and a member's status says whether there are any.
        var hasNoAlarm = members.All(m => m.Status is not { Errors.Count: > 0 }) && members.Any(m => m.ServesQuorumReads);
        return new ClusterView
        {
            ClusterId = list.ClusterId,
            IsLinearizable = source is not null,
            Problem = source is null ? problem : null,
            Members = members,
            Alarms = source is null || hasNoAlarm ? [] : await AlarmsAsync(source, cancellationToken),
        };
    }

    private async Task<(EtcdMember? Source, MemberList? List, string? Problem)> FirstAsync(
        IReadOnlyCollection<string> endpoints,
        Func<EtcdMember, CancellationToken, Task<MemberList>> ask,
        CancellationToken cancellationToken
    )
    {
        using var enough = CancellationTokenSource.CreateLinkedTokenSource(cancellationToken);
        var asked = endpoints.Select(pool.At).Distinct().Select(async m => (Member: m, List: await ask(m, enough.Token))).ToList();
        string? problem = null;
        (EtcdMember, MemberList)? found = null;
        await foreach (var answer in Task.WhenEach(asked).WithCancellation(CancellationToken.None))
        {
            try
            {
                found ??= await answer;
                await enough.CancelAsync();
            }
            catch (EtcdException e)
            {
                problem = problem is null ? e.Message : $"{problem}; {e.Message}";
            }
            catch (OperationCanceledException) when (!cancellationToken.IsCancellationRequested)
            {
                // Another one was faster.
            }
        }

        return (found?.Item1, found?.Item2, problem);
    }

    private async Task<ObservedMember> ObserveAsync(MemberInfo info, CancellationToken cancellationToken)
    {
        if (info.ClientUrl is not { } url)
            return new ObservedMember(info, null, ServesQuorumReads: false, "it has not started yet");

        MemberStatus? status = null;
        try
        {
            var member = pool.At(url);
            status = await member.StatusAsync(cancellationToken);
            if (status.MemberId != info.Id)
            {
                return new ObservedMember(
                    info,
                    null,
                    ServesQuorumReads: false,
                    $"{url} is answered by member {MemberId.ToText(status.MemberId)}"
                );
            }

            if (!info.IsLearner)
                await member.ProbeAsync(cancellationToken);

            return new ObservedMember(info, status, ServesQuorumReads: !info.IsLearner, Problem: null);
        }
        catch (EtcdException e)
        {
            return new ObservedMember(info, status, ServesQuorumReads: false, e.Message) { IsRefusing = e.Failure == EtcdFailure.Refused };
        }
    }

    private static async Task<IReadOnlyList<EtcdAlarm>> AlarmsAsync(EtcdMember member, CancellationToken cancellationToken)
    {
        try
        {
            return await member.AlarmsAsync(cancellationToken);
        }
        catch (EtcdException)
        {
            // It answered a moment ago; its alarms also show as errors in its status.
            return [];
        }
    }
}
