using Cpctl.Etcd.Database;
using Cpctl.Recovery.Quorum;

namespace Cpctl.Recovery.InPlace;

/// <summary>Detects which cluster's data is in the node's data directory.</summary>
internal static class SwappedData
{
    /// <summary>Whether the new cluster's data has been swapped in.</summary>
    public static bool IsInPlace(RecoveryWork recovery) =>
        LogMetadata.TryRead(recovery.Paths.EtcdDataDirectory)?.ClusterId == recovery.Member.ClusterId;
}
