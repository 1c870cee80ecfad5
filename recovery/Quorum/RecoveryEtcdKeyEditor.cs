using System.Text;
using System.Text.Json;
using System.Text.Json.Nodes;
using Cpctl.Api.Contract.Resources;
using Cpctl.Etcd.Client;
using Cpctl.Etcd.Database;
using Cpctl.Etcd.Restoration;

namespace Cpctl.Recovery.Quorum;

/// <summary>
/// Decides which etcd keys a quorum recovery changes or drops. Nearly all are kept, because the same cluster continues on one of its own
/// nodes. Pure.
/// </summary>
/// <param name="member">The only member of the new etcd.</param>
/// <param name="epoch">The new etcd's epoch. Other nodes see that it is higher than theirs, and give up their etcd data.</param>
/// <param name="pausesBackups">See <see cref="QuorumRecoveryRule.PausesBackups"/>.</param>
internal sealed class RecoveryEtcdKeyEditor(RestoredMember member, long epoch, bool pausesBackups = false)
{
    /// <summary>
    /// The key prefixes of leader-election Leases, whose holders may be gone. They are dropped, so nobody waits for their expiry.
    /// </summary>
    public static readonly string[] Leaderships = [WellKnownEtcdKeys.ComponentLeases, WellKnownEtcdKeys.OperatorLeases];

    public RestoreKeyAction Edit(ReadOnlySpan<byte> key, ReadOnlySpan<byte> value)
    {
        if (WellKnownEtcdKeys.Is(key, WellKnownEtcdKeys.ControlPlane))
            return RestoreKeyAction.Replace(ControlPlane(value));
        var name = Encoding.UTF8.GetString(key);
        return Leaderships.Any(folder => name.StartsWith(folder, StringComparison.Ordinal)) ? RestoreKeyAction.Drop : RestoreKeyAction.Keep;
    }

    /// <summary>Returns the stored ControlPlane with its status switched to the new etcd, with no members reported yet.</summary>
    public static byte[] WithNewEtcd(JsonObject stored, RestoredMember first, long newEpoch)
    {
        if (stored["status"] is not JsonObject status)
            stored["status"] = status = [];
        status["etcd"] = new JsonObject
        {
            ["clusterId"] = MemberId.ToText(first.ClusterId),
            ["epoch"] = newEpoch,
            ["members"] = new JsonArray(),
            ["alarms"] = new JsonArray(),
        };
        return Encoding.UTF8.GetBytes(stored.ToJsonString() + "\n");
    }

    private byte[] ControlPlane(ReadOnlySpan<byte> value)
    {
        try
        {
            var stored = StrictJson.Parse(value)?.AsObject() ?? throw new JsonException("it is empty");
            if (pausesBackups && stored["spec"]?["backup"] is JsonObject backup)
                backup["paused"] = true;
            return WithNewEtcd(stored, member, epoch);
        }
        catch (Exception e) when (e is JsonException or InvalidOperationException)
        {
            throw new InvalidDataException($"the ControlPlane object can't be read: {e.Message}", e);
        }
    }
}
