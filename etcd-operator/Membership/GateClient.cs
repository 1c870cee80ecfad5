using System.Text.Json;
using Cpctl.Api.Contract.Resources;
using Cpctl.Etcd.Client;
using Cpctl.KubeClient.Runtime;

namespace Cpctl.Etcd.Membership;

/// <summary>
/// Acquires, renews and releases the permission to disrupt a control-plane node (the grant), by compare-and-swap on a record in etcd. It
/// observes the members after it has read the record, so a successful swap proves that no grant began or ended since the observation. Not
/// thread-safe.
/// </summary>
public sealed class GateClient(IDisruptionGateStore store, TimeProvider time)
{
    /// <summary>The number of compare-and-swap attempts while other processes keep changing the disruption gate's state.</summary>
    private const int Attempts = 3;
    private const string Contended = "others changed the grant at the same time";

    /// <summary>When this process first saw each entry of the disruption gate's state, as monotonic timestamps.</summary>
    private Dictionary<DisruptionQueueEntry, long> _firstSeen = [];

    /// <summary>Requests or confirms the permission to disrupt a node, right before the caller acts. A refused request is queued.</summary>
    public async Task<GateDecision> AskAsync(
        DisruptionRequest claim,
        IReadOnlyCollection<string> endpoints,
        DisruptionApiInputs facts,
        CancellationToken cancellationToken
    )
    {
        for (var attempt = 1; ; attempt++)
        {
            var reading = await ReadAsync(endpoints, cancellationToken);
            var state = await ObserveAsync(reading, endpoints, facts, cancellationToken);
            var (decision, record) = DisruptionGate.Ask(state, claim);
            if (decision.IsAllowed && record.Holder is { } holder && claim.Continues(holder.Claim))
                record = record with { Holder = holder with { IsConfirmed = true } };

            if (await WriteAsync(reading, state, record, cancellationToken) is not { } problem || !decision.IsAllowed)
                return decision;

            if (attempt == Attempts)
            {
                TrackedWorkAttempt.Fail(problem);
                return GateDecision.Refuse(problem) with { IsUnstored = problem != Contended };
            }
        }
    }

    /// <summary>
    /// Renews the permission to disrupt a node while the work runs, and then releases it. If the work fails, the permission is left to
    /// expire instead, because the failed work may still take effect.
    /// </summary>
    public async Task HoldAsync(
        DisruptionRequest claim,
        IReadOnlyCollection<string> endpoints,
        Func<Task> work,
        CancellationToken cancellationToken
    )
    {
        using var done = CancellationTokenSource.CreateLinkedTokenSource(cancellationToken);
        var renewing = RenewAsync(claim, endpoints, done.Token);
        try
        {
            await work();
        }
        finally
        {
            await done.CancelAsync();
            await renewing.ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
        }

        await ReleaseAsync(claim, endpoints, cancellationToken);
    }

    /// <summary>
    /// Releases an operation's permission to disrupt a node, or removes the operation from the queue. If the write to etcd fails, the entry
    /// expires by itself.
    /// </summary>
    public Task ReleaseAsync(DisruptionRequest claim, IReadOnlyCollection<string> endpoints, CancellationToken cancellationToken) =>
        ChangeAsync(endpoints, record => record.Without(claim), cancellationToken);

    public async Task<DisruptionGateReadResult> ReadAsync(IReadOnlyCollection<string> endpoints, CancellationToken cancellationToken)
    {
        try
        {
            var value = await store.ReadAsync(endpoints, cancellationToken);
            return new(WithAges(Parse(value)), value?.ModRevision ?? 0, Problem: null);
        }
        catch (IOException e)
        {
            return DisruptionGateReadResult.Empty with { Problem = e.Message };
        }
    }

    /// <summary>
    /// Observes the etcd members, and combines them with the previously read record of which operation may disrupt a node.
    /// </summary>
    public async Task<DisruptionInputs> ObserveAsync(
        DisruptionGateReadResult reading,
        IReadOnlyCollection<string> endpoints,
        DisruptionApiInputs facts,
        CancellationToken cancellationToken
    )
    {
        var view = await store.ObserveAsync(endpoints, cancellationToken);
        var isVoid = view.ClusterId != 0 && reading.Record.ClusterId != MemberId.ToText(view.ClusterId);
        return new(isVoid ? new DisruptionGateState() : reading.Record.WithoutExpired(), view, time.GetUtcNow()) { Facts = facts };
    }

    /// <summary>
    /// Stores in etcd which operation may disrupt a node. The write is skipped without a quorum or under an alarm, because etcd would
    /// reject it. The decision is still valid then, because in those states only work that restores the cluster is allowed.
    /// </summary>
    /// <returns>Null if the decision stands; otherwise why it must be made again.</returns>
    public async Task<string?> WriteAsync(
        DisruptionGateReadResult reading,
        DisruptionInputs state,
        DisruptionGateState record,
        CancellationToken cancellationToken
    ) =>
        state.View.HealthyVoters == 0 || state.View.Alarms.Count > 0
            ? null
            : await SwapAsync(reading, record with { ClusterId = MemberId.ToText(state.View.ClusterId) }, cancellationToken);

    private static byte[] Serialize(DisruptionGateState record) =>
        JsonSerializer.SerializeToUtf8Bytes(record, DisruptionGateJson.Default.DisruptionGateState);

    /// <summary>
    /// Parses the disruption gate's stored state. A damaged one counts as empty and is overwritten, because it would otherwise block every
    /// operation for good.
    /// </summary>
    private static DisruptionGateState Parse(EtcdKeyValue? value)
    {
        var record = value is null ? null : JsonRecordReader.TryRead(value.Value.Span, DisruptionGateJson.Default.DisruptionGateState);
        return record is null || record.Waiting.Concat<object?>(record.Overdue).Contains(null) ? new() : record;
    }

    private async Task<string?> SwapAsync(DisruptionGateReadResult reading, DisruptionGateState record, CancellationToken cancellationToken)
    {
        if (reading.Problem is { } problem)
            return $"the grant can't be read: {problem}";

        var next = Serialize(record);
        if ((record.IsEmpty && reading.Record.IsEmpty) || next.AsSpan().SequenceEqual(Serialize(reading.Record)))
            return null;

        try
        {
            if (!await store.SwapAsync(next, reading.Revision, cancellationToken))
                return Contended;

            WithAges(record);
            return null;
        }
        catch (IOException e)
        {
            return $"the grant can't be written: {e.Message}";
        }
    }

    private async Task ChangeAsync(
        IReadOnlyCollection<string> endpoints,
        Func<DisruptionGateState, DisruptionGateState> change,
        CancellationToken cancellationToken
    )
    {
        for (var attempt = 0; attempt < Attempts; attempt++)
        {
            var reading = await ReadAsync(endpoints, cancellationToken);
            if (reading.Problem is not null || await SwapAsync(reading, change(reading.Record), cancellationToken) is null)
                return;
        }
    }

    private async Task RenewAsync(DisruptionRequest claim, IReadOnlyCollection<string> endpoints, CancellationToken cancellationToken)
    {
        while (true)
        {
            await Task.Delay(DisruptionQueueEntry.RenewalInterval, time, cancellationToken);
            await ChangeAsync(
                endpoints,
                record =>
                    record.Holder is { } held && claim.Continues(held.Claim)
                        ? record with
                        {
                            Holder = held.Renewed(time.GetUtcNow()),
                        }
                        : record,
                cancellationToken
            );
        }
    }

    /// <summary>
    /// Returns the record with each entry's age: how long this process has seen the entry unchanged. Stops tracking entries that are gone.
    /// </summary>
    private DisruptionGateState WithAges(DisruptionGateState record)
    {
        var known = _firstSeen;
        _firstSeen = [];
        return record with { Holder = record.Holder is { } holder ? Aged(holder) : null, Waiting = [.. record.Waiting.Select(Aged)] };

        DisruptionQueueEntry Aged(DisruptionQueueEntry ticket)
        {
            var stored = ticket with { Age = TimeSpan.Zero };
            var seen = _firstSeen[stored] = known.TryGetValue(stored, out var before) ? before : time.GetTimestamp();
            return ticket with { Age = time.GetElapsedTime(seen) };
        }
    }
}

/// <summary>The disruption gate's state as it was read from etcd, expired entries included.</summary>
/// <param name="Revision">etcd's revision of the record's last change; 0 if there is no record.</param>
/// <param name="Problem">Why the record could not be read; null if it was.</param>
public sealed record DisruptionGateReadResult(DisruptionGateState Record, long Revision, string? Problem)
{
    public static DisruptionGateReadResult Empty { get; } = new(new DisruptionGateState(), 0, Problem: null);
}
