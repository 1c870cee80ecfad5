using System.Net;
using Cpctl.NodeLocal.Links;

namespace Cpctl.NodeLocal.Host;

/// <summary>Read-only access to the machine, for the install sequences and the preflight checks.</summary>
public interface IHost
{
    /// <summary>
    /// The name prefix of the temporary file of <see cref="MeasureFsync"/>. Code that checks a directory for data must ignore it.
    /// </summary>
    const string FsyncProbePrefix = ".cpctl-fsync-";

    /// <summary>True when the effective user id is 0.</summary>
    bool IsRoot { get; }

    /// <summary>The kernel's host name.</summary>
    string HostName { get; }

    /// <summary>True when systemd is the machine's init, so that units can be enabled and started.</summary>
    bool HasSystemd { get; }

    /// <summary>True when any swap device is active.</summary>
    bool HasSwap { get; }

    /// <summary>The machine's available cgroup controllers (v1 or v2); empty when no cgroup file system is mounted.</summary>
    IReadOnlySet<string> CgroupControllers { get; }

    /// <summary>The address this machine would use to reach others, null when it has none but loopback.</summary>
    IPAddress? PrimaryAddress { get; }

    /// <summary>
    /// A permanent address of the other IP family on the interface that has <paramref name="first"/>; null when there is none.
    /// </summary>
    IPAddress? DualStackAddress(IPAddress first);

    /// <summary>All unicast addresses of interfaces that are up.</summary>
    IReadOnlyList<IPAddress> Addresses { get; }

    /// <summary>The network interfaces that are up, without the loopback.</summary>
    IReadOnlyList<NetworkLink> Links { get; }

    /// <summary>TCP sockets in the listening state.</summary>
    IReadOnlyList<ListeningPort> ListeningPorts();

    /// <summary>The full path of a program on PATH (and the usual system folders), null when there is none.</summary>
    string? FindProgram(string name);

    /// <summary>Processes whose executable has this name, with their arguments.</summary>
    IReadOnlyList<RunningProcess> FindProcesses(string name);

    /// <summary>Free bytes for root on the file system that holds the path (or its nearest existing parent).</summary>
    long FreeBytes(string path);

    /// <summary>The median time of a small write followed by fsync in the directory (or its nearest existing parent).</summary>
    TimeSpan MeasureFsync(string directory);

    /// <summary>The value of an environment variable of this process, null when it is not set.</summary>
    string? Variable(string name);

    /// <summary>Whether a TCP connection to the port can be made. Takes three seconds at most.</summary>
    Task<TcpConnectResult> ReachAsync(string host, int port, CancellationToken cancellationToken);

    /// <summary>First line a program writes to stdout when run with these arguments; null when it could not be run or failed.</summary>
    Task<string?> FirstLineAsync(string program, IReadOnlyList<string> arguments, CancellationToken cancellationToken);

    /// <summary>All that a program writes to stdout when run with these arguments; null when it could not be run or failed.</summary>
    Task<string?> OutputAsync(string program, IReadOnlyList<string> arguments, CancellationToken cancellationToken);

    /// <summary>Runs a program and returns the reason why it failed; null when it succeeds.</summary>
    Task<string?> ErrorAsync(string program, IReadOnlyList<string> arguments, CancellationToken cancellationToken);

    /// <summary>Runs a program and returns its exit code and output.</summary>
    Task<ProgramRunResult> RunAsync(string program, IReadOnlyList<string> arguments, CancellationToken cancellationToken) =>
        ProgramRunResult.RunAsync(program, arguments, cancellationToken);
}

/// <summary>A process seen in /proc, with its argument vector.</summary>
/// <param name="Unit">The service of systemd that it belongs to, as in kubelet.service; null when it belongs to none.</param>
public sealed record RunningProcess(int Id, IReadOnlyList<string> Arguments, string? Unit = null)
{
    /// <summary>The value of <c>--name=value</c> or <c>--name value</c>, null when the flag is absent.</summary>
    public string? Flag(string name)
    {
        for (var i = 0; i < Arguments.Count; i++)
        {
            if (Arguments[i].StartsWith($"--{name}=", StringComparison.Ordinal))
                return Arguments[i][(name.Length + 3)..];
            if (Arguments[i] == $"--{name}" && i + 1 < Arguments.Count)
                return Arguments[i + 1];
        }

        return null;
    }
}

/// <summary>The result of a TCP connection attempt.</summary>
public enum TcpConnectResult
{
    /// <summary>The host accepts connections on the port.</summary>
    Answers,

    /// <summary>The host is up, but nothing listens on the port.</summary>
    Refuses,

    /// <summary>The attempt timed out or the host is unreachable: the machine is off, or a firewall blocks the port.</summary>
    Silent,

    /// <summary>The host name does not resolve.</summary>
    UnknownName,
}

/// <summary>A listening TCP port. <paramref name="Owner"/> has the form "name (pid 12)" and is null when the process is unknown.</summary>
public sealed record ListeningPort(int Port, string? Owner)
{
    public bool IsOwnedBy(RunningProcess process) => Owner?.EndsWith($"(pid {process.Id})", StringComparison.Ordinal) == true;
}
