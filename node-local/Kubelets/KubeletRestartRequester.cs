namespace Cpctl.NodeLocal.Kubelets;

/// <summary>Asks the kubelet's supervisor, such as systemd, to restart the kubelet. Pods keep running.</summary>
public static class KubeletRestartRequester
{
    /// <exception cref="IOException">The request could not be written.</exception>
    public static void Request(NodePaths paths)
    {
        DirectoryCreator.Ensure(paths.RunDirectory);
        AtomicFile.Write(paths.KubeletRestartFile, "", FileModes.Public);
    }
}
