using System.Globalization;
using Cpctl.Api.Contract;
using Cpctl.Api.Contract.Resources;

namespace Cpctl.Recovery.Restore;

/// <summary>Refuses a restore whose data would exceed etcd's quota: etcd would then reject the writes that finish the restore.</summary>
internal static class RestoreQuotaCheck
{
    /// <param name="where">The words that tell the user, in the error, where to set the quota.</param>
    /// <exception cref="CpctlException">Exit code 2: the data does not fit.</exception>
    public static void Require((long Keys, long Bytes) live, EtcdSpec etcd, string where)
    {
        // etcd and bbolt add about 64 bytes to each key, and a sixteenth of each page may stay unused.
        var needed = (live.Bytes + (64 * live.Keys)) * 17 / 16;
        if (needed < etcd.QuotaBackendBytes)
            return;
        throw new CpctlException(
            ExitCode.BadInput,
            "the backup's data does not fit into etcd's quota",
            string.Create(CultureInfo.InvariantCulture, $"it needs about {needed / 1e6:0} MB of {etcd.QuotaBackendBytes / 1e6:0} MB"),
            string.Create(
                CultureInfo.InvariantCulture,
                $"Set spec.etcd.quotaBackendBytes to at least {((needed >> 30) + 2) << 30} {where}."
            )
        );
    }
}
