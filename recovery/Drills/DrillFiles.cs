using Cpctl.Api.Contract.Configuration;
using Cpctl.NodeLocal;

namespace Cpctl.Recovery.Drills;

/// <summary>The files that a test restore keeps on the node while it runs.</summary>
internal sealed class DrillFiles(NodePaths paths, DrillPurpose use = DrillPurpose.Test)
{
    public string Directory =>
        use switch
        {
            DrillPurpose.Open => paths.OpenBackupDirectory,
            DrillPurpose.Read => paths.ReadBackupDirectory,
            DrillPurpose.Rehearsal => paths.RehearsalDirectory,
            _ => paths.DrillDirectory,
        };

    public string Lock => Path.Combine(Path.GetDirectoryName(paths.DrillLock)!, $"{Name}.lock");

    public string EtcdContainer => Container(ComponentNames.Etcd);

    public string ApiServerContainer => Container(ComponentNames.ApiServer);

    /// <summary>A directory tree laid out like a node's, which holds the backup's keys and the certificates issued from them.</summary>
    public NodePaths Node => new(Path.Combine(Directory, "node"));

    /// <summary>The data directory of the test restore's etcd.</summary>
    public string Data => Path.Combine(Directory, "etcd");

    /// <summary>The directory for a bundle fetched from its destination.</summary>
    public string Fetched => Path.Combine(Directory, "fetched");

    /// <summary>The directory with the token, the policy and the kubeconfig of a read-only API server.</summary>
    public string Access => Path.Combine(Directory, "access");

    private string Name => Path.GetFileName(Directory);

    public string Container(string component) => $"{Name}-{component}";

    /// <summary>Converts a path as this process sees it to the path on the host.</summary>
    public string OnNode(string path) => paths.OnNode(path);
}

/// <summary>Why a test restore runs. Each purpose has separate files, lock, containers and ports, so they can overlap.</summary>
internal enum DrillPurpose
{
    /// <summary>The backup is restored only to verify it.</summary>
    Test,

    /// <summary>A backup is served to the user's own tools, such as kubectl.</summary>
    Open,

    /// <summary>A cpctl command reads objects from a backup.</summary>
    Read,

    /// <summary>An upgrade is rehearsed on two copies of the running cluster's data.</summary>
    Rehearsal,
}
