using System.Text;
using Cpctl.Etcd.Client;

namespace Cpctl.DevCluster.Load;

/// <summary>Writes a new key with each request. After a failure it switches to the next member, as etcd clients do.</summary>
/// <param name="name">The writer's name, which is also the prefix of its keys.</param>
/// <param name="members">One write function for each member.</param>
/// <param name="first">The index of the member to start with.</param>
/// <param name="ledger">Records the acknowledged keys.</param>
public sealed class EtcdWriter(string name, IReadOnlyList<PutKey> members, int first, WriteLedger ledger, LoadClock clock)
{
    private static readonly byte[] Value = Encoding.UTF8.GetBytes(new string('v', 128));

    private int _member = first % members.Count;

    public RouteLog Log { get; } = new(name);

    public Task RunAsync(double perSecond, CancellationToken cancellationToken) =>
        PacedLoop.RunAsync(perSecond, number => WriteAsync($"{name}/{number:D8}"), clock.Time, cancellationToken);

    internal async Task WriteAsync(string key)
    {
        var started = clock.Now;
        string? failure = null;
        try
        {
            // Never cancelled: a write that is under way when the load ends still counts.
            await members[_member](key, Value, CancellationToken.None);
            ledger.Acknowledge(key, clock.Now);
        }
        catch (EtcdException e)
        {
            failure = e.Message;
            _member = (_member + 1) % members.Count;
        }
        Log.Add(new Attempt(started, clock.Now, IsWrite: true, failure));
    }
}
