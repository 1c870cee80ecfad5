using Cpctl.Api.Node;

namespace Cpctl.Recovery.Drills;

/// <summary>The files that a test restore keeps on the node while it runs.</summary>
internal sealed class DrillFiles(NodePaths paths)
{
    public string Directory => paths.DrillDirectory;

    /// <summary>
    /// The paths of the simulated node in a test restore, which holds the backup's keys and the certificates issued from them.
    /// </summary>
    public NodePaths Node { get; } = new(Path.Combine(paths.DrillDirectory, "node"));

    /// <summary>The data directory of the test restore's etcd.</summary>
    public string Data => Path.Combine(paths.DrillDirectory, "etcd");

    /// <summary>The directory for a bundle fetched from its destination.</summary>
    public string Fetched => Path.Combine(paths.DrillDirectory, "fetched");

    /// <summary>Converts a path as this process sees it to the path on the host.</summary>
    public string OnNode(string path) => paths.OnNode(path);
}
