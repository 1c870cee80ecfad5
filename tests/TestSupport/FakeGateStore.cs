using System.Text.Json;
using Cpctl.Etcd.Client;
using Cpctl.Etcd.Membership;
using Cpctl.Etcd.Observation;
using Microsoft.Extensions.Time.Testing;

namespace Cpctl.TestSupport;

/// <summary>The gate's key in memory. Like etcd, it answers only with a quorum.</summary>
internal sealed class FakeGateStore : IDisruptionGateStore
{
    private long _revision;

    public FakeTimeProvider Time { get; } = new();

    public ClusterView View { get; set; } = ClusterView.Unknown("nobody answered");

    public bool RefusesWrites { get; set; }

    /// <summary>Runs once, after the next observation and before its result is used.</summary>
    public Action? AfterObservation { get; set; }

    public byte[]? Bytes
    {
        get;
        set => (field, _revision) = (value, _revision + 1);
    }

    public DisruptionGateState Record
    {
        get => Bytes is null ? new() : JsonSerializer.Deserialize(Bytes, DisruptionGateJson.Default.DisruptionGateState)!;
        set => Bytes = JsonSerializer.SerializeToUtf8Bytes(value, DisruptionGateJson.Default.DisruptionGateState);
    }

    public void Grant(DisruptionRequest claim) =>
        Record = new() { ClusterId = MemberId.ToText(View.ClusterId), Holder = DisruptionQueueEntry.Of(claim, default) };

    public Task<EtcdKeyValue?> ReadAsync(IReadOnlyCollection<string> endpoints, CancellationToken cancellationToken) =>
        View.IsLinearizable
            ? Task.FromResult(Bytes is null ? null : new EtcdKeyValue(EtcdGateStore.Key, Bytes, 1, _revision, 1))
            : throw new IOException("no quorum");

    public Task<bool> SwapAsync(byte[] record, long revision, CancellationToken cancellationToken)
    {
        if (RefusesWrites || !View.IsLinearizable)
            throw new IOException("etcdserver: request timed out");

        var isCurrent = revision == _revision;
        if (isCurrent)
            Bytes = record;
        return Task.FromResult(isCurrent);
    }

    public Task<ClusterView> ObserveAsync(IReadOnlyCollection<string> endpoints, CancellationToken cancellationToken)
    {
        var (view, after) = (View, AfterObservation);
        AfterObservation = null;
        after?.Invoke();
        return Task.FromResult(view);
    }
}
