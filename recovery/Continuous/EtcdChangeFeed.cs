using Cpctl.Etcd.Client;
using Cpctl.StaticPods.Rendering;

namespace Cpctl.Recovery.Continuous;

/// <summary>An etcd watch on all keys, read with a deadline. It fails over to the next member after an error or an idle timeout.</summary>
internal sealed class EtcdChangeFeed(SegmentWriterOptions setup) : IAsyncDisposable
{
    /// <summary>
    /// The idle timeout of the watch. Kubernetes renews a Lease every two seconds, so a member that is silent this long has stopped.
    /// </summary>
    private static readonly TimeSpan IdleTimeout = TimeSpan.FromSeconds(4);

    private readonly EtcdClientPool _pool = new(setup.Credentials);
    private CancellationTokenSource? _stop;
    private IAsyncEnumerator<EtcdWatchBatch>? _watch;
    private Task<bool>? _next;
    private long _heard;
    private int _turn;

    public bool IsOpen => _watch is not null;

    /// <summary>Fetches the current revision from a member that has a quorum and belongs to the expected etcd cluster.</summary>
    /// <exception cref="EtcdException">No such member answers.</exception>
    public async Task<long> RevisionAsync(CancellationToken cancellationToken) => (await MemberAsync(cancellationToken)).Revision;

    /// <exception cref="EtcdException">No member answers.</exception>
    public async Task OpenAsync(long after, CancellationToken cancellationToken)
    {
        var (member, _) = await MemberAsync(cancellationToken);
        _stop = new CancellationTokenSource();
        _watch = member.WatchAllAsync(after, _stop.Token).GetAsyncEnumerator(_stop.Token);
        _heard = setup.Time.GetTimestamp();
    }

    /// <param name="deadline">Ends this call's wait, and leaves the watch open.</param>
    /// <returns>Null at the deadline.</returns>
    /// <exception cref="EtcdException">The watch broke. The caller closes it.</exception>
    public async Task<EtcdWatchBatch?> ReadAsync(Task deadline)
    {
        _next ??= _watch!.MoveNextAsync().AsTask();
        if (await Task.WhenAny(deadline, _next) != _next)
        {
            if (setup.Time.GetElapsedTime(_heard) > IdleTimeout)
                await CloseAsync();

            return null;
        }

        var next = _next;
        (_next, _heard) = (null, setup.Time.GetTimestamp());
        await next;
        return _watch!.Current;
    }

    public async Task CloseAsync()
    {
        if (_watch is null)
            return;

        await _stop!.CancelAsync();
        await ((Task?)_next ?? Task.CompletedTask).ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
        await _watch.DisposeAsync();
        _stop.Dispose();
        (_watch, _next, _turn) = (null, null, _turn + 1);
    }

    public async ValueTask DisposeAsync()
    {
        await CloseAsync();
        _stop?.Dispose();
        _pool.Dispose();
    }

    private async Task<(EtcdMemberClient Member, long Revision)> MemberAsync(CancellationToken cancellationToken)
    {
        _pool.Refresh();
        var endpoints = setup.Endpoints();
        for (var left = endpoints.Count - 1; ; left--, _turn++)
        {
            var member = _pool.At(endpoints[_turn % endpoints.Count]);
            try
            {
                await member.ProbeAsync(cancellationToken);
                var status = await member.StatusAsync(cancellationToken);
                return MemberId.ToText(status.ClusterId) == setup.History.EtcdClusterId
                    ? (member, status.Revision)
                    : throw new EtcdException(EtcdFailureKind.Refused, member.Endpoint, "it belongs to another etcd cluster");
            }
            catch (EtcdException) when (left > 0)
            {
                // Ignore the error and try the next etcd member, which may have a quorum.
            }
        }
    }
}
