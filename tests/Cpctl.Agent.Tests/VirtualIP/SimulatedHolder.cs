using Cpctl.Agent.VirtualIP;
using Cpctl.Api.Contract.Resources;
using Cpctl.Cluster.Events;
using Cpctl.Etcd.Client;
using Microsoft.Extensions.Logging.Abstractions;
using Microsoft.Extensions.Time.Testing;

namespace Cpctl.Agent.Tests.VirtualIP;

/// <summary>
/// Simulates a node that may hold the virtual IP. Its kernel removes addresses late, and its agent can freeze in the middle of a renewal.
/// </summary>
internal sealed class SimulatedHolder : ILocalVirtualIP, IVirtualIPLease
{
    private readonly FakeTimeProvider _time;
    private readonly SharedRecord _etcd;
    private readonly VirtualIPController _holder;
    private DateTimeOffset _until;
    private DateTimeOffset _next;
    private Task<TimeSpan>? _turn;
    private TaskCompletionSource? _standstill;

    public SimulatedHolder(string name, SharedRecord etcd, Func<bool> isAnyServerReady, FakeTimeProvider time)
    {
        (Name, _etcd, _time) = (name, etcd, time);
        _holder = new VirtualIPController(
            name,
            () => Spec,
            _ => this,
            this,
            new VirtualIPEligibility(
                (address, _) => Task.FromResult(address == "other" ? isAnyServerReady() : HasReadyServer),
                _ => Task.FromResult(HasRunningServer),
                () => ["other"],
                () => IsDraining,
                time
            ),
            () => false,
            Events.Add,
            time,
            NullLogger.Instance
        );
    }

    public string Name { get; }

    public VirtualIPSpec? Spec { get; set; } = new() { Address = "10.0.0.10" };

    public List<EventContent> Events { get; } = [];

    public VirtualIPStatus? Status => _holder.Status;

    public bool HasReadyServer { get; set; } = true;

    public bool IsDraining { get; set; }

    public bool HasRunningServer { get; set; } = true;

    public bool IsPresent => HasAddress;

    public bool IsCutOff { get; set; }

    public bool IsConnected { get; set; } = true;

    /// <summary>The problem that the network reports when this node probes whether the virtual IP has an owner.</summary>
    public string? Problem { get; set; }

    public bool HasAddress => _time.GetUtcNow() < _until;

    /// <summary>Whether the agent is frozen, as by SIGSTOP.</summary>
    public bool StandsStill
    {
        get => _standstill is not null;
        set
        {
            var ended = value ? null : _standstill;
            _standstill = value ? _standstill ?? new TaskCompletionSource() : null;
            ended?.SetResult();
        }
    }

    /// <summary>Begins a turn if it is time for one.</summary>
    public void Run()
    {
        if (_turn is { IsCompletedSuccessfully: true })
        {
            _next += _turn.GetAwaiter().GetResult();
            _turn = null;
        }

        if (_turn is not null || StandsStill || _time.GetUtcNow() < _next)
            return;
        _next = _time.GetUtcNow();
        _turn = _holder.TurnAsync(CancellationToken.None);
    }

    public Task EndAsync() => _holder.ReleaseAddressAsync();

    public string? Locate() => IsConnected ? null : "10.0.0.10 is outside this machine's networks";

    public Task<string?> FindConflictAsync(CancellationToken cancellationToken) => Task.FromResult(Problem);

    public void Renew(TimeSpan lifetime) => _until = _time.GetUtcNow() + lifetime + VirtualIPElection.KernelDelay;

    public void Announce() { }

    public void Remove() => _until = default;

    public async Task<VirtualIPHolderRecord> ReadAsync(CancellationToken cancellationToken)
    {
        await StandAsync();
        return _etcd.Record;
    }

    public async Task<VirtualIPHolderRecord?> WriteAsync(VirtualIPHolderRecord record, CancellationToken cancellationToken)
    {
        await StandAsync();
        var written = _etcd.Write(record);
        await StandAsync();
        return written;
    }

    private async Task StandAsync()
    {
        if (_standstill is { } standstill)
            await standstill.Task;
        if (IsCutOff)
            throw new EtcdException(EtcdFailureKind.Timeout, new Uri("https://127.0.0.1:2379"), "no answer within the deadline");
    }
}
