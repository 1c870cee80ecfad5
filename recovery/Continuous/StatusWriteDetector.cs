using System.Text;
using System.Text.Json;
using Cpctl.Etcd.Client;
using Cpctl.Etcd.Database;

namespace Cpctl.Recovery.Continuous;

/// <summary>
/// Detects etcd writes that change only the status of the ControlPlane or a ControlPlaneNode. They occur every few seconds, include the
/// writer's own reports, and do not matter to a restore, so an idle cluster must not write a segment for each.
/// </summary>
internal sealed class StatusWriteDetector
{
    /// <summary>The hash of each object without its status, as it was last seen.</summary>
    private readonly Dictionary<string, int> _seen = [];

    public bool Includes(EtcdKeyChange change)
    {
        var key = change.Key.Span;
        if (
            !WellKnownEtcdKeys.IsBelow(key, WellKnownEtcdKeys.ControlPlane)
            && !WellKnownEtcdKeys.IsBelow(key, WellKnownEtcdKeys.ControlPlaneNodes)
        )
        {
            return false;
        }

        var name = Encoding.UTF8.GetString(key);
        var before = _seen.Remove(name, out var seen) ? seen : (int?)null;
        if (change.IsDeletion || HashWithoutStatus(StoredKeyValue.Parse(change.Pair.Span).Value) is not { } hash)
            return false;

        _seen[name] = hash;
        return hash == before;
    }

    /// <returns>Null if the value is not JSON, as when it is encrypted.</returns>
    private static int? HashWithoutStatus(ReadOnlySpan<byte> value)
    {
        var hash = new HashCode();
        var reader = new Utf8JsonReader(value);
        try
        {
            while (reader.Read())
            {
                // managedFields is ignored too, because it holds the time of each write.
                if (
                    reader.TokenType == JsonTokenType.PropertyName
                    && (reader.CurrentDepth == 1 ? reader.ValueTextEquals("status"u8) : reader.ValueTextEquals("managedFields"u8))
                )
                {
                    reader.Skip();
                }
                else
                {
                    hash.AddBytes(reader.ValueSpan);
                }
            }

            return hash.ToHashCode();
        }
        catch (JsonException)
        {
            return null;
        }
    }
}
