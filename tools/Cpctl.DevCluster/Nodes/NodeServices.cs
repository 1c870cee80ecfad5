namespace Cpctl.DevCluster.Nodes;

/// <summary>Controls a node's systemd services and reads their journal. Unit names are given without ".service".</summary>
public sealed class NodeServices(Node node)
{
    public const string Kubelet = "kubelet";
    public const string Containerd = "containerd";

    /// <summary>The units whose journal <c>tools/dev logs</c> prints and failed tests collect.</summary>
    public static IReadOnlyList<string> Logged { get; } = [Kubelet, Containerd];

    /// <summary>Reloads systemd's unit files, then starts or restarts a unit.</summary>
    /// <exception cref="Processes.CommandException">The unit did not start; the message is systemd's.</exception>
    public async Task RestartAsync(string unit, CancellationToken cancellationToken = default)
    {
        await node.OutputAsync(["systemctl", "daemon-reload"], cancellationToken);
        await node.OutputAsync(["systemctl", "restart", unit], cancellationToken);
    }

    /// <summary>Sends a signal such as KILL, STOP or CONT to the unit's main process. systemd restarts a killed process.</summary>
    public Task SignalAsync(string unit, string signal, CancellationToken cancellationToken = default) =>
        node.OutputAsync(["systemctl", "kill", "--kill-who=main", "--signal", signal, unit], cancellationToken);

    /// <summary>The journal of a unit through all boots, oldest line first.</summary>
    public Task<string> JournalAsync(string unit, CancellationToken cancellationToken = default) =>
        node.OutputAsync(["journalctl", "--unit", unit, "--output=short-iso", "--no-hostname", "--quiet"], cancellationToken);
}
