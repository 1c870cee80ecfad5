using Cpctl.Etcd.Client;
using Cpctl.Etcd.Observation;

namespace Cpctl.Etcd.Membership;

/// <summary>
/// Stores in an etcd key which operation may disrupt a control-plane node, so that access needs a quorum but no API server.
/// </summary>
public sealed class EtcdGateStore(EtcdClientPool pool) : IDisruptionGateStore
{
    /// <summary>The etcd key that holds the disruption gate's state. It is outside the API server's prefix.</summary>
    public const string Key = "cpctl.dev/gate";

    private readonly ClusterObserver _observer = new(pool);

    /// <summary>The etcd endpoint that answered the last read.</summary>
    private string? _source;

    public async Task<EtcdKeyValue?> ReadAsync(IReadOnlyCollection<string> endpoints, CancellationToken cancellationToken)
    {
        var problem = "no endpoint is known";
        foreach (var endpoint in endpoints.OrderByDescending(one => one == _source))
        {
            try
            {
                var value = await pool.At(endpoint).GetAsync(Key, cancellationToken);
                _source = endpoint;
                return value;
            }
            catch (Exception e) when (e is EtcdException or InvalidDataException or UnauthorizedAccessException)
            {
                problem = e.Message;
            }
        }

        throw new IOException(problem);
    }

    public async Task<bool> SwapAsync(byte[] record, long revision, CancellationToken cancellationToken)
    {
        try
        {
            return (await pool.At(_source!).PutIfUnchangedAsync(Key, record, revision, cancellationToken)).Succeeded;
        }
        catch (EtcdException e)
        {
            throw new IOException(e.Message, e);
        }
    }

    public async Task<ClusterView> ObserveAsync(IReadOnlyCollection<string> endpoints, CancellationToken cancellationToken)
    {
        try
        {
            return await _observer.ObserveAsync(endpoints, cancellationToken);
        }
        catch (Exception e) when (e is IOException or InvalidDataException or UnauthorizedAccessException)
        {
            return ClusterView.Unknown($"the etcd client certificate can't be used: {e.Message}");
        }
    }
}
