namespace Cpctl.NodeLocal.Host;

/// <summary>
/// The two file names of the dynamic loader in a node's bin directory. etcd's pod needs the loader to start <c>cpctl etcd-launch</c>. Every
/// agent writes its loader under both names, whatever its architecture.
/// </summary>
public static class DynamicLoaderFileNames
{
    public const string Name = "ld.so";

    /// <summary>
    /// The dynamic loader's old file name, the only one that agents of earlier releases install: see
    /// <c>AgentCapabilities.PlainLoaderName</c>.
    /// </summary>
    public const string EarlierName = "ld-linux-x86-64.so.2";
}
