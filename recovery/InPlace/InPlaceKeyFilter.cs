using System.Text;
using Cpctl.Etcd.Database;
using Cpctl.Etcd.Restoration;
using Cpctl.Recovery.Quorum;

namespace Cpctl.Recovery.InPlace;

/// <summary>
/// Decides which etcd keys of a backup an in-place restore drops: leases, API server addresses, and the keys that are not rolled back. A
/// later phase copies that last group from the running cluster. Pure.
/// </summary>
internal static class InPlaceKeyFilter
{
    /// <summary>
    /// The etcd key prefixes that a restore drops: leases and API server addresses, whose holders may be gone.
    /// </summary>
    private static readonly string[] Scrubbed = [RegistryKeys.ApiServerAddresses, .. RecoveryEtcdKeyEditor.Leaderships];

    public static RestoreKeyAction Edit(ReadOnlySpan<byte> key, ReadOnlySpan<byte> value)
    {
        var name = Encoding.UTF8.GetString(key);
        return RetainedEtcdKeys.Has(name) || Scrubbed.Any(folder => name.StartsWith(folder, StringComparison.Ordinal))
            ? RestoreKeyAction.Drop
            : RestoreKeyAction.Keep;
    }
}
