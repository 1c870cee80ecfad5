using System.Text;
using Cpctl.Etcd.Database;
using Cpctl.Etcd.Restoration;

namespace Cpctl.Recovery.InPlace;

/// <summary>
/// Decides which keys of a backup an in-place restore drops. Retained keys are written later, with their latest values. Pure.
/// </summary>
internal static class ReturnedObjects
{
    /// <summary>
    /// The key prefixes to drop: leases and API server addresses, whose holders at the time of the backup may no longer exist.
    /// </summary>
    private static readonly string[] Scrubbed =
    [
        RegistryKeys.ApiServerAddresses,
        RegistryKeys.ComponentLeases,
        RegistryKeys.OperatorLeases,
    ];

    public static KeyEdit Edit(ReadOnlySpan<byte> key, ReadOnlySpan<byte> value)
    {
        var name = Encoding.UTF8.GetString(key);
        return RetainedKeys.Has(name) || Scrubbed.Any(folder => name.StartsWith(folder, StringComparison.Ordinal))
            ? KeyEdit.Drop
            : KeyEdit.Keep;
    }
}
