using Cpctl.NodeLocal;

namespace Cpctl.Bootstrap.Members;

/// <summary>The files that a quorum recovery or in-place restore keeps on the node. Which of them exist shows how far it got.</summary>
public sealed class RecoveryFiles(NodePaths paths)
{
    /// <summary>The file with the quorum recovery's settings that the user confirmed; see <see cref="SavedRecoverySettings"/>.</summary>
    public string Record => In("recovery.json");

    /// <summary>The directory that holds the static pod manifests while the recovery keeps their pods stopped.</summary>
    public string Manifests => In("manifests");

    /// <summary>
    /// The directory with a copy of the surviving etcd member's data. The copy is renamed to this path once it is complete.
    /// </summary>
    public string Copy => In("etcd");

    /// <summary>The file with the etcd revision that the copy of the member's data reached after its whole log was replayed.</summary>
    public string Replayed => In("replayed");

    /// <summary>The file with the highest epoch (restore count) and etcd revision found in the backup destinations.</summary>
    public string Floor => In("floor.json");

    /// <summary>The marker file that shows that the recovery has replaced the node's etcd data with the rebuilt data.</summary>
    public string Rebuilt => In("rebuilt");

    /// <summary>The marker file that shows that the recovery is being aborted.</summary>
    public string GivenUp => In("given-up");

    /// <summary>
    /// The path to which the recovery's working directory is renamed when the recovery ends, before the directory is deleted.
    /// </summary>
    public string Finished => paths.RecoveryDirectory + ".finished";

    /// <summary>The file with the settings that an in-place restore started with.</summary>
    public string InPlaceRecord => In("restore.json");

    /// <summary>
    /// The file with the live cluster's etcd keys, such as nodes and tokens, that an in-place restore does not roll back to the backup.
    /// </summary>
    public string Present => In("present.json");

    /// <summary>
    /// The marker file that shows that an in-place restore has copied the keys that it does not roll back into the new etcd. A resumed
    /// restore must not copy them again, because they may have changed there since.
    /// </summary>
    public string Filled => In("filled");

    public bool IsRebuilt => File.Exists(Rebuilt);

    /// <summary>The directory in which the new etcd data is built. It is inside the data directory, which may be a mount point.</summary>
    public string Building => Path.Combine(paths.EtcdDataDirectory, "recovered");

    /// <summary>
    /// The directory that holds the old etcd data until it is archived. It is inside the data directory, which may be a mount point.
    /// </summary>
    public string Leaving => Path.Combine(paths.EtcdDataDirectory, "before");

    /// <summary>Renames and then deletes the working directory: a half-deleted one could make the next recovery skip its work.</summary>
    public void Delete()
    {
        if (Directory.Exists(Finished))
            Directory.Delete(Finished, recursive: true);
        Directory.Move(paths.RecoveryDirectory, Finished);
        Directory.Delete(Finished, recursive: true);
    }

    private string In(string name) => Path.Combine(paths.RecoveryDirectory, name);
}
