using System.Globalization;
using System.Text;
using Cpctl.Etcd.Client;
using Cpctl.KubeClient.Resilience;

namespace Cpctl.Etcd.Observation;

/// <summary>
/// Verifies, before a voter is removed, that the others are up to date and serving: writes a new value through one of them and waits until
/// a serializable read finds it on every healthy one.
/// </summary>
internal sealed class ReplicationProbe(EtcdClientPool pool, TimeProvider time)
{
    /// <summary>
    /// The etcd key of the test write. It is outside the API server's prefix, and is reused so that test keys do not pile up.
    /// </summary>
    internal const string Key = "cpctl.dev/proof-of-service";

    private static readonly TimeSpan Limit = TimeSpan.FromSeconds(5);
    private static readonly TimeSpan Poll = TimeSpan.FromMilliseconds(20);

    /// <exception cref="EtcdException">The test write failed or was not replicated; no voter may be removed.</exception>
    internal async Task RunAsync(ClusterView view, ulong leaving, CancellationToken cancellationToken)
    {
        var rest = view.Voters.Where(m => m.Id != leaving && m.IsHealthy).Select(m => pool.At(m.Info.ClientUrl!)).ToList();
        var value = string.Create(
            CultureInfo.InvariantCulture,
            $"without {MemberId.ToText(leaving)} {time.GetUtcNow():O} {Guid.NewGuid():N}"
        );
        var revision = await rest[0].PutAsync(Key, Encoding.UTF8.GetBytes(value), cancellationToken);
        await Task.WhenAll(rest.Select(m => SeeAsync(m, revision, cancellationToken)));
    }

    private async Task SeeAsync(EtcdMemberClient member, long revision, CancellationToken cancellationToken)
    {
        if (await new Polling(time, Poll).TryUntilAsync(Limit, CheckAsync, report: null, cancellationToken) is { } missing)
            throw new EtcdException(EtcdFailureKind.Timeout, member.Endpoint, $"{missing} within {Limit.TotalSeconds:0} s");

        async Task<string?> CheckAsync(CancellationToken token) =>
            await member.GetFromThisMemberAsync(Key, token) is { } found && found.ModRevision >= revision
                ? null
                : "a write through the other members has not arrived here";
    }
}
