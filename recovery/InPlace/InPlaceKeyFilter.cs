using System.Text;
using Cpctl.Etcd.Database;
using Cpctl.Etcd.Restoration;
using Cpctl.Recovery.Quorum;

namespace Cpctl.Recovery.InPlace;

/// <summary>
/// Decides which etcd keys of a backup an in-place restore drops: leader-election Leases, API server addresses, and the
/// <see cref="RetainedEtcdKeys"/>, whose current values a later phase copies from the running cluster. Pure.
/// </summary>
internal static class InPlaceKeyFilter
{
    /// <summary>The etcd key prefixes of API server addresses and leader-election Leases, whose holders may no longer exist.</summary>
    private static readonly string[] Scrubbed = [WellKnownEtcdKeys.ApiServerAddresses, .. RecoveryEtcdKeyEditor.Leaderships];

    public static RestoreKeyAction Edit(ReadOnlySpan<byte> key, ReadOnlySpan<byte> value)
    {
        var name = Encoding.UTF8.GetString(key);
        return RetainedEtcdKeys.Has(name) || Scrubbed.Any(folder => name.StartsWith(folder, StringComparison.Ordinal))
            ? RestoreKeyAction.Drop
            : RestoreKeyAction.Keep;
    }
}
