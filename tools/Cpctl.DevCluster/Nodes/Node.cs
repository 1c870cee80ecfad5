using Cpctl.DevCluster.Engine;
using Cpctl.DevCluster.Processes;

namespace Cpctl.DevCluster.Nodes;

/// <summary>One machine of the cluster: a container with systemd, its own containerd and kubelet.</summary>
/// <param name="name">The node's name and host name.</param>
/// <param name="address">Its fixed address.</param>
/// <param name="disks">Its disks on this machine.</param>
public sealed class Node(string name, string container, string address, NodeDisks disks)
{
    public string Name { get; } = name;

    public string Container { get; } = container;

    public string Address { get; } = address;

    public NodeDisks Disks { get; } = disks;

    /// <summary>A client for the API of the node's cluster.</summary>
    public NodeApi Api => field ??= new NodeApi(this);

    /// <summary>The node's systemd services.</summary>
    public NodeServices Services => field ??= new NodeServices(this);

    /// <summary>Runs a program on the node, without a shell and without a terminal.</summary>
    public Task<CommandResult> ExecAsync(
        IEnumerable<string> command,
        string? input = null,
        Action<string>? onLine = null,
        CancellationToken cancellationToken = default
    ) => new ContainerExec(Container, command) { Input = input, OnLine = onLine }.RunAsync(cancellationToken);

    /// <summary>Runs a program on the node and returns its output; throws <see cref="CommandException"/> when it fails.</summary>
    internal Task<string> OutputAsync(IEnumerable<string> command, CancellationToken cancellationToken) =>
        new ContainerExec(Container, command).OutputAsync(cancellationToken);

    /// <summary>Runs a program on the node and returns whether its exit code is 0.</summary>
    internal async Task<bool> SucceedsAsync(IEnumerable<string> command, CancellationToken cancellationToken) =>
        (await ExecAsync(command, cancellationToken: cancellationToken)).ExitCode == 0;

    /// <summary>Runs a line of bash on the node and returns its output; throws <see cref="CommandException"/> when it fails.</summary>
    public Task<string> ShellAsync(string script, CancellationToken cancellationToken = default) =>
        OutputAsync(["bash", "-c", script], cancellationToken);

    /// <summary>Copies a file or folder of this machine to the node; a file that a process uses is replaced, not overwritten.</summary>
    public async Task CopyInAsync(string source, string target, CancellationToken cancellationToken = default)
    {
        var beside = target + ".new";
        await ContainerFiles.CopyInAsync(Container, source, beside, cancellationToken);
        await OutputAsync(["mv", "-fT", beside, target], cancellationToken);
    }

    public Task CopyOutAsync(string source, string target, CancellationToken cancellationToken = default) =>
        ContainerFiles.CopyOutAsync(Container, source, target, cancellationToken);

    public async Task WriteFileAsync(string path, string content, CancellationToken cancellationToken = default) =>
        (
            await ExecAsync(
                ["bash", "-c", "mkdir -p \"$(dirname \"$1\")\" && cat > \"$1\"", "write", path],
                content,
                cancellationToken: cancellationToken
            )
        ).EnsureSuccess();

    public Task<string> ReadFileAsync(string path, CancellationToken cancellationToken = default) =>
        OutputAsync(["cat", path], cancellationToken);

    /// <summary>Shuts the node down as an administrator would: systemd stops what runs, and after 30 seconds the power goes.</summary>
    public Task StopAsync(CancellationToken cancellationToken = default) => ContainerEngine.StopAsync(Container, cancellationToken);

    /// <summary>Kills the node's container at once, like a power cut.</summary>
    public Task KillAsync(CancellationToken cancellationToken = default) => ContainerEngine.KillAsync(Container, cancellationToken);

    public Task StartAsync(CancellationToken cancellationToken = default) => ContainerEngine.StartAsync(Container, cancellationToken);

    public async Task RestartAsync(CancellationToken cancellationToken = default)
    {
        await StopAsync(cancellationToken);
        await StartAsync(cancellationToken);
    }

    public async Task<bool> IsRunningAsync(CancellationToken cancellationToken = default) =>
        await ContainerEngine.FindAsync(Container, cancellationToken) is { State.Running: true };

    /// <summary>Waits until containerd answers.</summary>
    public Task WaitForContainerdAsync(CancellationToken cancellationToken = default) =>
        ShellAsync(
            "for i in $(seq 300); do ctr version >/dev/null 2>&1 && exit 0; sleep 0.1; done; journalctl --unit containerd >&2; exit 1",
            cancellationToken
        );
}
