using Cpctl.Etcd.Client;
using Cpctl.KubeClient;

namespace Cpctl.Etcd.Observation;

/// <summary>
/// Builds a <see cref="ClusterView"/> by querying the members directly. Used by the operator, agents and <c>cpctl status</c>.
/// </summary>
public sealed class ClusterObserver(EtcdClientPool pool)
{
    /// <summary>
    /// How long to wait for the endpoint that answered last time before the other endpoints are queried too. A healthy member returns its
    /// list in milliseconds.
    /// </summary>
    private static readonly TimeSpan HeadStart = TimeSpan.FromMilliseconds(100);

    /// <summary>The endpoint that returned the last member list.</summary>
    private volatile string? _lastSource;

    /// <summary>Observes the cluster. A member that does not answer is recorded in the view and causes no exception.</summary>
    /// <param name="endpoints">
    /// Candidate client URLs. The first that answers supplies the member list, which names the other members.
    /// </param>
    public async Task<ClusterView> ObserveAsync(IReadOnlyCollection<string> endpoints, CancellationToken cancellationToken)
    {
        pool.Refresh();
        var (source, list, problem) = await FirstAsync(endpoints, (m, c) => m.MembersAsync(c), cancellationToken);
        if (source is null)
            (_, list, _) = await FirstAsync(endpoints, (m, c) => m.RememberedMembersAsync(c), cancellationToken);

        if (list is null)
            return ClusterView.Unknown(problem ?? "no endpoint is known");

        var members = await Task.WhenAll(list.Members.Select(m => ObserveAsync(m, cancellationToken)));

        // Listing alarms writes to every member's raft log, so skip it when no member's status reports one.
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

    private async Task<(EtcdMemberClient? Source, MemberList? List, string? Problem)> FirstAsync(
        IReadOnlyCollection<string> endpoints,
        Func<EtcdMemberClient, CancellationToken, Task<MemberList>> ask,
        CancellationToken cancellationToken
    )
    {
        using var enough = CancellationTokenSource.CreateLinkedTokenSource(cancellationToken);
        var last = _lastSource;
        var asked = new List<Task<(string Endpoint, MemberList List)>>();
        foreach (var endpoint in endpoints.Distinct(StringComparer.OrdinalIgnoreCase).OrderByDescending(one => one == last))
        {
            asked.Add(QueryAsync(endpoint));

            // If last time's endpoint answers promptly, skip the others. That saves load, because agents and operators poll constantly.
            if (endpoint == last && await SucceedsSoonAsync(asked[0]))
                break;
        }

        string? problem = null;
        (string Endpoint, MemberList List)? found = null;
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
                // Ignore the error: the call was cancelled because another endpoint answered first.
            }
        }

        _lastSource = found?.Endpoint;
        return (found is { } first ? pool.At(first.Endpoint) : null, found?.List, problem);

        async Task<(string, MemberList)> QueryAsync(string endpoint) => (endpoint, await ask(pool.At(endpoint), enough.Token));
    }

    /// <summary>
    /// Whether the call succeeds within the short wait after which other endpoints are queried too. Uses the network layer's clock, as the
    /// calls' deadlines do.
    /// </summary>
    private static async Task<bool> SucceedsSoonAsync(Task call)
    {
        await call.WaitAsync(HeadStart, Network.Current.Time).ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
        return call.IsCompletedSuccessfully;
    }

    private async Task<ObservedMember> ObserveAsync(EtcdMemberListEntry info, CancellationToken cancellationToken)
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
            return new ObservedMember(info, status, ServesQuorumReads: false, e.Message)
            {
                IsRefusing = e.Failure == EtcdFailureKind.Refused,
            };
        }
    }

    private static async Task<IReadOnlyList<EtcdAlarm>> AlarmsAsync(EtcdMemberClient member, CancellationToken cancellationToken)
    {
        try
        {
            return await member.AlarmsAsync(cancellationToken);
        }
        catch (EtcdException)
        {
            // Assume no alarms if listing them fails: the member answered a moment ago, and alarms also appear in its status errors.
            return [];
        }
    }
}
