using Cpctl.Api.Node;

namespace Cpctl.Bootstrap.Members;

/// <summary>The files that a recovery keeps on the node until it finishes. Which of them exist shows how far it got.</summary>
public sealed class RecoveryFiles(NodePaths paths)
{
    /// <summary>The settings that the user confirmed; see <see cref="RecoveryRecord"/>.</summary>
    public string Record => In("recovery.json");

    /// <summary>Manifests that were taken away from the kubelet, to be put back at the end.</summary>
    public string Manifests => In("manifests");

    /// <summary>The copy of the surviving member's data directory. It is renamed to this path once it is complete.</summary>
    public string Copy => In("etcd");

    /// <summary>Holds one line: the revision that etcd reported on the copy after replaying its whole log.</summary>
    public string Replayed => In("replayed");

    /// <summary>Marks that the node's data directory now holds the new cluster's data.</summary>
    public string Rebuilt => In("rebuilt");

    /// <summary>Marks that the recovery is being abandoned.</summary>
    public string GivenUp => In("given-up");

    /// <summary>The name that the recovery directory is given once it is no longer in effect.</summary>
    public string Finished => paths.RecoveryDirectory + ".finished";

    /// <summary>The file with the settings that an in-place restore started with.</summary>
    public string InPlaceRecord => In("restore.json");

    /// <summary>The part of the current cluster state that an in-place restore preserves.</summary>
    public string Present => In("present.json");

    /// <summary>Marks that the preserved state has been written to the new etcd, where others may have changed it since.</summary>
    public string Filled => In("filled");

    public bool IsRebuilt => File.Exists(Rebuilt);

    /// <summary>Where the new data is built: on the data directory's own file system, which may be a mount point.</summary>
    public string Building => Path.Combine(paths.EtcdDataDirectory, "recovered");

    /// <summary>Holds the old data until it is archived; on the data directory's own file system.</summary>
    public string Leaving => Path.Combine(paths.EtcdDataDirectory, "before");

    private string In(string name) => Path.Combine(paths.RecoveryDirectory, name);
}
