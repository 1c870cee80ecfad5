using Cpctl.NodeLocal;

namespace Cpctl.Agent.Observing;

/// <summary>A file in /run with which a newly started agent signals to the active one that it is standing by.</summary>
internal sealed class StandbyAgentMarker(NodePaths paths)
{
    private string Path => System.IO.Path.Combine(paths.RunDirectory, "agent-standby");

    /// <summary>
    /// The name of the agent pod that last waited to take over from the active one; null if none has since the machine booted.
    /// </summary>
    public string? Read() => File.Exists(Path) ? File.ReadAllText(Path).Trim() : null;

    public void Write(string podName)
    {
        DirectoryCreator.Ensure(paths.RunDirectory);
        AtomicFile.Write(Path, podName + "\n", FileModes.Secret);
    }
}
