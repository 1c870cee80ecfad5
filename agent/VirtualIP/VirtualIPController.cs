using Cpctl.Agent.Logging;
using Cpctl.Api.Contract.Resources;
using Cpctl.Api.Contract.Status;
using Cpctl.Cluster.Events;
using Cpctl.Cluster.Status;
using Cpctl.Etcd.Client;
using Cpctl.KubeClient.Metrics;
using Cpctl.KubeClient.Runtime;
using Microsoft.Extensions.Logging;

namespace Cpctl.Agent.VirtualIP;

/// <summary>Takes part in the election for the virtual IP, and keeps that address configured while this node is the one elected.</summary>
/// <param name="node">This node's name.</param>
/// <param name="wanted">spec.virtualIP; null for none.</param>
/// <param name="open">Creates the handle for the address on this machine.</param>
/// <param name="lease">The election's record, shared by all control-plane nodes.</param>
/// <param name="server">The node's own API server.</param>
/// <param name="isLeaving">Whether the node is leaving its cluster.</param>
/// <param name="report">Records an Event for this node.</param>
/// <param name="logger">Logs each move of the address.</param>
public sealed class VirtualIPController(
    string node,
    Func<VirtualIPSpec?> wanted,
    Func<VirtualIPSpec, ILocalVirtualIP> open,
    IVirtualIPLease lease,
    VirtualIPEligibility server,
    Func<bool> isLeaving,
    Action<EventContent> report,
    TimeProvider time,
    ILogger logger
) : IController
{
    public static readonly MetricDefinition Held = new(
        "cpctl_virtual_ip_held",
        MetricKind.Gauge,
        "1 if the node has the virtual address of spec.virtualIP, 0 if another node should have it."
    );

    /// <summary>The interval between two rounds of the election for the virtual IP.</summary>
    private static readonly TimeSpan Interval = TimeSpan.FromMilliseconds(250);

    /// <summary>How long the election may fail before that is reported. An etcd election or member restart is shorter.</summary>
    private static readonly TimeSpan FailureTolerance = TimeSpan.FromSeconds(10);

    /// <summary>The slower poll interval, used while no virtual IP is configured or a problem waits for a user to fix it.</summary>
    private static readonly TimeSpan Idle = TimeSpan.FromSeconds(5);

    /// <summary>The timeout for clearing the etcd record of who holds the virtual IP when the process exits.</summary>
    private static readonly TimeSpan FreeingLimit = TimeSpan.FromSeconds(2);
    private static readonly TimeSpan BetweenTries = TimeSpan.FromMilliseconds(50);

    /// <summary>
    /// How many times a node repeats its announcement of a newly taken virtual IP to the network (once per renewal), because frames can be
    /// lost. After that, every tenth renewal announces the address and checks for conflicts.
    /// </summary>
    private const int FirstAnnouncements = 5;
    private const int BetweenAnnouncements = 10;

    private VirtualIPSpec? _spec;
    private ILocalVirtualIP? _address;
    private VirtualIPHolderRecord? _record;
    private long _recordSince;
    private (long At, TimeSpan Lifetime)? _renewed;
    private long? _failingSince;
    private Task<string?>? _conflictProbe;
    private int _renewals;
    private string? _problem;

    public string Name => "virtual-ip";

    public StatusFieldAge Age { get; private set; } = new(StatusFieldFreshness.VirtualIP, time);

    /// <summary>The virtual IP's state for the node's status; null if the cluster has none.</summary>
    public VirtualIPStatus? Status { get; private set; }

    private bool HasAddress => _renewed is var (at, lifetime) && time.GetElapsedTime(at) < lifetime;

    private bool IsRenewalDue => _renewed is not var (at, _) || time.GetElapsedTime(at) > VirtualIPElection.Renewal - (Interval / 2);

    public Task RunAsync(CancellationToken cancellationToken) =>
        new PeriodicLoop(Name, time).RunAsync(
            async token =>
            {
                var start = time.GetTimestamp();
                var pause = await TurnAsync(token);
                Age = Age.Renewed();
                return pause - time.GetElapsedTime(start);
            },
            cancellationToken
        );

    /// <summary>Runs one round of the election for the virtual IP.</summary>
    /// <returns>The time from the start of this round to the start of the next.</returns>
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
            // Carry on: either the failure is transient, or the virtual IP expires in the kernel and another node takes it.
            _failingSince ??= time.GetTimestamp();
            Report(_problem ?? (time.GetElapsedTime(_failingSince.Value) >= FailureTolerance ? e.Message : null));
            return Interval;
        }
    }

    /// <summary>
    /// Releases the virtual IP, so that another node can take it at once. Call it when the agent stops and no newer agent replaces it on
    /// this node.
    /// </summary>
    public async Task ReleaseAddressAsync()
    {
        if (_address is null || !HasAddress)
            return;

        using var limit = new CancellationTokenSource(FreeingLimit, time);
        try
        {
            GiveUp(_address, "its agent ends");

            // Retry until the record in etcd is cleared. The local member may be shutting down too; a retry uses another member.
            while (!await TryFreeAsync(limit.Token))
                await Task.Delay(BetweenTries, time, limit.Token);
        }
        catch (Exception e) when (e is IOException or OperationCanceledException)
        {
            // Only log the failure: another node takes the virtual IP once its record in etcd is stale.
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

            // Read the virtual IP's record again, because a renewal that timed out may still have been written.
            _record = await lease.ReadAsync(cancellationToken);
            return _record.Holder != node;
        }
        catch (EtcdException)
        {
            return false;
        }
    }

    /// <summary>Applies a change of spec.virtualIP.</summary>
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

    private async Task<TimeSpan> ActAsync(ILocalVirtualIP address, CancellationToken cancellationToken)
    {
        var obstacle =
            isLeaving() ? "the node leaves the cluster"
            : !await server.PollAsync(cancellationToken) ? "its API server is not ready"
            : HasAddress && IsRenewalDue && !address.IsConnected ? "its network interface is down"
            : null;

        // A node that has never been eligible has nothing to release, and no reason to follow the election.
        if (obstacle is null ? !IsRenewalDue : _record is null && _problem is null)
            return Interval;

        var record = await lease.ReadAsync(cancellationToken);
        var isHandedOver = record.Holder is null && _record?.Holder is not null;
        Remember(record);
        switch (VirtualIPElection.Next(node, record, time.GetElapsedTime(_recordSince), obstacle is null, HasAddress))
        {
            case VirtualIPElectionStep.Take:
                return await TakeAsync(address, record, isHandedOver, cancellationToken);
            case VirtualIPElectionStep.Renew:
                await RenewAsync(address, record, cancellationToken);
                break;
            case VirtualIPElectionStep.Release:
                await ReleaseAsync(address, record, obstacle ?? "another node has taken it", cancellationToken);
                break;
            case VirtualIPElectionStep.Challenge:
                return await ChallengeAsync(record, cancellationToken);
            default:
                Report(null);
                break;
        }

        return Interval;
    }

    private async Task<TimeSpan> ChallengeAsync(VirtualIPHolderRecord record, CancellationToken cancellationToken)
    {
        try
        {
            Remember(await lease.WriteAsync(record with { IsChallenged = true }, cancellationToken) ?? record);
            return Interval;
        }
        catch (EtcdException e) when (e.IsNoSpace)
        {
            // etcd is full. Back off, so that if space frees up briefly, the virtual IP's holder renews before this node tries a takeover.
            return Idle;
        }
    }

    private void Remember(VirtualIPHolderRecord record)
    {
        if (record != _record)
            (_record, _recordSince) = (record, time.GetTimestamp());
    }

    /// <param name="isHandedOver">
    /// Another node has just released the address, so the conflict probe is skipped to spare clients the wait.
    /// </param>
    private async Task<TimeSpan> TakeAsync(
        ILocalVirtualIP address,
        VirtualIPHolderRecord record,
        bool isHandedOver,
        CancellationToken cancellationToken
    )
    {
        if (
            (address.Locate() ?? (isHandedOver || address.IsPresent ? null : await address.FindConflictAsync(cancellationToken))) is
            { } problem
        )
        {
            // This is no address conflict if the record in etcd has changed: the probe then found the node that has just won the election.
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
            report(EventContent.Normal(EventReasons.VirtualIPTaken, $"this node has the virtual address {_spec.Address} now{before}"));
        }

        return Interval;
    }

    /// <summary>Renews this node's hold on the virtual IP, and returns whether the node has the address now.</summary>
    private async Task<bool> RenewAsync(ILocalVirtualIP address, VirtualIPHolderRecord record, CancellationToken cancellationToken)
    {
        var start = time.GetTimestamp();
        var confirmed = await ConfirmAsync(record, cancellationToken);
        var lifetime = VirtualIPElection.Lifetime(time.GetElapsedTime(start));
        if (confirmed is null || lifetime <= TimeSpan.Zero)
            return false;

        address.Renew(lifetime);
        if (time.GetElapsedTime(start) + lifetime > VirtualIPElection.Term)
        {
            // Drop the virtual IP: this process was paused before it extended the address's lifetime, so another node may hold it by now.
            Drop(address);
            return false;
        }

        Remember(confirmed);
        _renewed = (start, time.GetElapsedTime(start) + lifetime);
        await DefendAsync(address, cancellationToken);
        return true;
    }

    /// <summary>Confirms in etcd that this node holds the virtual IP. Returns the record; null if another node changed it.</summary>
    private async Task<VirtualIPHolderRecord?> ConfirmAsync(VirtualIPHolderRecord record, CancellationToken cancellationToken)
    {
        try
        {
            return await lease.WriteAsync(record.For(node), cancellationToken);
        }
        catch (EtcdException e) when (e.IsNoSpace && record == record.For(node))
        {
            // etcd is full, and users need the virtual IP to fix that. Renew by a read: a takeover must first change the record, then wait.
            return await lease.ReadAsync(cancellationToken) == record ? record : null;
        }
    }

    /// <summary>
    /// Announces the virtual IP and probes for conflicts. A conflict is reported, and the cluster keeps the address (RFC 5227, 2.4 c).
    /// </summary>
    private async Task DefendAsync(ILocalVirtualIP address, CancellationToken cancellationToken)
    {
        Report(_conflictProbe is { IsCompletedSuccessfully: true } ? await _conflictProbe : null);
        var isTime = _renewals % BetweenAnnouncements == 0;
        if (_renewals++ <= FirstAnnouncements || isTime)
            address.Announce();
        if (isTime)
            _conflictProbe = address.FindConflictAsync(cancellationToken);
    }

    /// <summary>
    /// Removes the virtual IP from this machine and only then frees its record in etcd, because another node takes a free record at once.
    /// </summary>
    private async Task ReleaseAsync(ILocalVirtualIP address, VirtualIPHolderRecord record, string why, CancellationToken cancellationToken)
    {
        GiveUp(address, why);
        if (record.Holder == node)
            await lease.WriteAsync(record.For(null), cancellationToken);
    }

    private void GiveUp(ILocalVirtualIP address, string why)
    {
        Drop(address);
        AgentLog.VirtualIPReleased(logger, _spec!.Address, why);
        report(EventContent.Normal(EventReasons.VirtualIPReleased, $"this node released the virtual address {_spec.Address}: {why}"));
    }

    private void Drop(ILocalVirtualIP address)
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
            report(EventContent.Warning(EventReasons.VirtualIPProblem, problem));
        }

        _problem = problem;
    }
}
