using Cpctl.Api.Contract.Resources;
using Cpctl.Api.Kubernetes.Metrics;
using Cpctl.Api.Kubernetes.Runtime;
using Cpctl.Etcd.Client;
using Cpctl.StaticPods.Events;
using Microsoft.Extensions.Logging;

namespace Cpctl.StaticPods.Agent.VirtualIP;

/// <summary>Takes part in the election of the node that has the virtual address, and keeps the address while it is this one.</summary>
/// <param name="node">This node's name.</param>
/// <param name="wanted">spec.virtualIP; null for none.</param>
/// <param name="open">The address on this machine.</param>
/// <param name="lease">What the nodes share.</param>
/// <param name="server">The node's own API server.</param>
/// <param name="isLeaving">The node leaves its cluster.</param>
/// <param name="tell">Takes an event of this node.</param>
/// <param name="time">Clock.</param>
/// <param name="logger">Told of each move.</param>
internal sealed class AddressHolder(
    string node,
    Func<VirtualIPSpec?> wanted,
    Func<VirtualIPSpec, IVirtualAddress> open,
    IHolderLease lease,
    ServerEligibility server,
    Func<bool> isLeaving,
    Action<EventText> tell,
    TimeProvider time,
    ILogger logger
) : IController
{
    public static readonly MetricDefinition Held = new(
        "cpctl_virtual_ip_held",
        MetricKind.Gauge,
        "1 if the node has the virtual address of spec.virtualIP, 0 if another node should have it."
    );

    /// <summary>Between two turns.</summary>
    private static readonly TimeSpan Interval = TimeSpan.FromMilliseconds(250);

    /// <summary>An election in etcd or the restart of a member is over sooner, and is no problem to report.</summary>
    private static readonly TimeSpan FailureTolerance = TimeSpan.FromSeconds(10);

    /// <summary>Without a virtual address, and after a problem that a person has to correct.</summary>
    private static readonly TimeSpan Idle = TimeSpan.FromSeconds(5);

    /// <summary>For freeing the record when the process ends.</summary>
    private static readonly TimeSpan FreeingLimit = TimeSpan.FromSeconds(2);
    private static readonly TimeSpan BetweenTries = TimeSpan.FromMilliseconds(50);

    /// <summary>
    /// The first renewals announce the address again, for frames get lost; later, every tenth does, and checks for conflicts.
    /// </summary>
    private const int FirstAnnouncements = 5;
    private const int BetweenAnnouncements = 10;

    private VirtualIPSpec? _spec;
    private IVirtualAddress? _address;
    private HolderRecord? _record;
    private long _recordSince;
    private (long At, TimeSpan Lifetime)? _renewed;
    private long? _failingSince;
    private Task<string?>? _conflictProbe;
    private int _renewals;
    private string? _problem;

    public string Name => "virtual-ip";

    /// <summary>For the node's status; null without a virtual address.</summary>
    public VirtualIPStatus? Status { get; private set; }

    private bool HasAddress => _renewed is var (at, lifetime) && time.GetElapsedTime(at) < lifetime;

    private bool IsRenewalDue => _renewed is not var (at, _) || time.GetElapsedTime(at) > Election.Renewal - (Interval / 2);

    public async Task RunAsync(CancellationToken cancellationToken)
    {
        while (true)
        {
            var start = time.GetTimestamp();
            var pause = await TurnAsync(cancellationToken) - time.GetElapsedTime(start);
            if (pause > TimeSpan.Zero)
                await Task.Delay(pause, time, cancellationToken);
        }
    }

    /// <summary>One turn.</summary>
    /// <returns>From its beginning to that of the next.</returns>
    internal async Task<TimeSpan> TurnAsync(CancellationToken cancellationToken)
    {
        try
        {
            await FollowAsync(cancellationToken);
            var pause = _address is null ? Idle : await ActAsync(_address, cancellationToken);
            _failingSince = null;
            return pause;
        }
        catch (Exception e) when (e is EtcdException or IOException or InvalidDataException or UnauthorizedAccessException)
        {
            // It passes, or the kernel removes the address and another node takes it.
            _failingSince ??= time.GetTimestamp();
            Report(_problem ?? (time.GetElapsedTime(_failingSince.Value) >= FailureTolerance ? e.Message : null));
            return Interval;
        }
    }

    /// <summary>Lets another node take the address at once. For when this agent has ended and no other one of the node goes on.</summary>
    public async Task LetGoAsync()
    {
        if (_address is null || !HasAddress)
            return;

        using var limit = new CancellationTokenSource(FreeingLimit, time);
        try
        {
            GiveUp(_address, "its agent ends");

            // When the machine shuts down, its own etcd ends, too: another member is asked then.
            while (!await TryFreeAsync(limit.Token))
                await Task.Delay(BetweenTries, time, limit.Token);
        }
        catch (Exception e) when (e is IOException or OperationCanceledException)
        {
            // The others wait until the record is old.
            AgentLog.VirtualIPNotFreed(logger, e.Message);
        }
    }

    private async Task<bool> TryFreeAsync(CancellationToken cancellationToken)
    {
        try
        {
            if (_record is not { } record || record.Holder != node)
                return true;
            if (await lease.WriteAsync(record.For(null), cancellationToken) is not null)
                return true;

            // A renewal that was given up may have been written all the same.
            _record = await lease.ReadAsync(cancellationToken);
            return _record.Holder != node;
        }
        catch (EtcdException)
        {
            return false;
        }
    }

    /// <summary>Takes up a changed spec.</summary>
    private async Task FollowAsync(CancellationToken cancellationToken)
    {
        var spec = wanted();
        if (spec == _spec)
            return;

        if (_address is not null && HasAddress)
            await ReleaseAsync(_address, _record!, "spec.virtualIP has changed", cancellationToken);
        _spec = spec;
        _address = spec is null ? null : open(spec);
        Status = spec is null ? null : new VirtualIPStatus();
        (_problem, _record) = (null, null);
    }

    private async Task<TimeSpan> ActAsync(IVirtualAddress address, CancellationToken cancellationToken)
    {
        var obstacle =
            isLeaving() ? "the node leaves the cluster"
            : !await server.PollAsync(cancellationToken) ? "its API server is not ready"
            : HasAddress && IsRenewalDue && !address.IsConnected ? "its network interface is down"
            : null;
        if (obstacle is null && !IsRenewalDue)
            return Interval;

        var record = await lease.ReadAsync(cancellationToken);
        var isHandedOver = record.Holder is null && _record?.Holder is not null;
        Remember(record);
        switch (Election.Next(node, record, time.GetElapsedTime(_recordSince), obstacle is null, HasAddress))
        {
            case ElectionStep.Take:
                return await TakeAsync(address, record, isHandedOver, cancellationToken);
            case ElectionStep.Renew:
                await RenewAsync(address, record, cancellationToken);
                break;
            case ElectionStep.Release:
                await ReleaseAsync(address, record, obstacle ?? "another node has taken it", cancellationToken);
                break;
            case ElectionStep.Challenge:
                return await ChallengeAsync(record, cancellationToken);
            default:
                Report(null);
                break;
        }

        return Interval;
    }

    private async Task<TimeSpan> ChallengeAsync(HolderRecord record, CancellationToken cancellationToken)
    {
        try
        {
            Remember(await lease.WriteAsync(record with { IsChallenged = true }, cancellationToken) ?? record);
            return Interval;
        }
        catch (EtcdException e) when (e.IsNoSpace)
        {
            // The holder can't write either. It should be the first to write when there is room: that may not last.
            return Idle;
        }
    }

    private void Remember(HolderRecord record)
    {
        if (record != _record)
            (_record, _recordSince) = (record, time.GetTimestamp());
    }

    /// <param name="isHandedOver">Another node had it a moment ago: clients need not wait until the network is asked.</param>
    private async Task<TimeSpan> TakeAsync(
        IVirtualAddress address,
        HolderRecord record,
        bool isHandedOver,
        CancellationToken cancellationToken
    )
    {
        if (
            (address.Locate() ?? (isHandedOver || address.IsPresent ? null : await address.FindConflictAsync(cancellationToken))) is
            { } problem
        )
        {
            // Another node was faster: the network knows it by its announcement.
            if (await lease.ReadAsync(cancellationToken) != record)
                return Interval;
            Report(problem);
            return Idle;
        }

        (_renewals, _conflictProbe) = (0, null);
        if (await RenewAsync(address, record, cancellationToken) && record.Holder != node)
        {
            var before = record.Holder is { } other ? $", which {other} had before" : "";
            AgentLog.VirtualIPTaken(logger, _spec!.Address, before);
            tell(EventText.Normal(EventReasons.VirtualIPTaken, $"this node has the virtual address {_spec.Address} now{before}"));
        }

        return Interval;
    }

    /// <returns>Whether this node has the address now.</returns>
    private async Task<bool> RenewAsync(IVirtualAddress address, HolderRecord record, CancellationToken cancellationToken)
    {
        var start = time.GetTimestamp();
        var confirmed = await ConfirmAsync(record, cancellationToken);
        var lifetime = Election.Lifetime(time.GetElapsedTime(start));
        if (confirmed is null || lifetime <= TimeSpan.Zero)
            return false;

        address.Renew(lifetime);
        if (time.GetElapsedTime(start) + lifetime > Election.Term)
        {
            // This process stood still before the kernel heard of it: another node may have the address.
            Drop(address);
            return false;
        }

        Remember(confirmed);
        _renewed = (start, time.GetElapsedTime(start) + lifetime);
        await DefendAsync(address, cancellationToken);
        return true;
    }

    /// <returns>The record, which names this node; null when somebody has changed it.</returns>
    private async Task<HolderRecord?> ConfirmAsync(HolderRecord record, CancellationToken cancellationToken)
    {
        try
        {
            return await lease.WriteAsync(record.For(node), cancellationToken);
        }
        catch (EtcdException e) when (e.IsNoSpace && record == record.For(node))
        {
            // People need the address to make room. A read is enough: whoever challenges the record later waits for the term to end.
            return await lease.ReadAsync(cancellationToken) == record ? record : null;
        }
    }

    /// <summary>A machine that takes the address later is reported, and the cluster keeps the address (RFC 5227, 2.4 c).</summary>
    private async Task DefendAsync(IVirtualAddress address, CancellationToken cancellationToken)
    {
        Report(_conflictProbe is { IsCompletedSuccessfully: true } ? await _conflictProbe : null);
        var isTime = _renewals % BetweenAnnouncements == 0;
        if (_renewals++ <= FirstAnnouncements || isTime)
            address.Announce();
        if (isTime)
            _conflictProbe = address.FindConflictAsync(cancellationToken);
    }

    /// <summary>The address goes first: whoever reads the free record takes it.</summary>
    private async Task ReleaseAsync(IVirtualAddress address, HolderRecord record, string why, CancellationToken cancellationToken)
    {
        GiveUp(address, why);
        if (record.Holder == node)
            await lease.WriteAsync(record.For(null), cancellationToken);
    }

    private void GiveUp(IVirtualAddress address, string why)
    {
        Drop(address);
        AgentLog.VirtualIPReleased(logger, _spec!.Address, why);
        tell(EventText.Normal(EventReasons.VirtualIPReleased, $"this node released the virtual address {_spec.Address}: {why}"));
    }

    private void Drop(IVirtualAddress address)
    {
        _renewed = null;
        address.Remove();
        Report(null);
    }

    private void Report(string? problem)
    {
        if (_spec is not null)
            Status = new VirtualIPStatus { Held = HasAddress, Problem = problem };
        if (problem is not null && problem != _problem)
        {
            AgentLog.VirtualIPProblem(logger, problem);
            tell(EventText.Warning(EventReasons.VirtualIPProblem, problem));
        }

        _problem = problem;
    }
}
