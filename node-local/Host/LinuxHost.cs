using System.Diagnostics;
using System.Globalization;
using System.Net;
using System.Net.Sockets;
using Cpctl.Api.Contract;
using Cpctl.NodeLocal.Links;

namespace Cpctl.NodeLocal.Host;

/// <summary>The machine cpctl runs on, read through /proc, /sys and the network stack.</summary>
public sealed class LinuxHost : IHost
{
    private const int FsyncSamples = 7;
    private static readonly TimeSpan ConnectLimit = TimeSpan.FromSeconds(3);

    public bool IsRoot => Environment.IsPrivilegedProcess;

    // Ask Dns for the host name, because Environment.MachineName would cut the name at its first dot.
    public string HostName => Dns.GetHostName();

    public bool HasSystemd => Directory.Exists("/run/systemd/system");

    public bool HasSwap => File.Exists("/proc/swaps") && File.ReadLines("/proc/swaps").Skip(1).Any(line => line.Length > 0);

    public IReadOnlySet<string> CgroupControllers => Cgroups.Read("/sys/fs/cgroup", "/proc/mounts");

    public IPAddress? PrimaryAddress => HostAddresses.Primary;

    public IReadOnlyList<IPAddress> Addresses => HostAddresses.All;

    public IReadOnlyList<NetworkLink> Links => NetworkLink.All;

    public IPAddress? DualStackAddress(IPAddress first) => NodeLocal.DualStackAddress.Of(first);

    public IReadOnlyList<ListeningPort> ListeningPorts() => ListeningPortScanner.Read("/proc");

    public string? FindProgram(string name) => ExternalPrograms.FindSystemTool(name);

    public IReadOnlyList<RunningProcess> FindProcesses(string name)
    {
        var found = new List<RunningProcess>();
        foreach (var process in Directory.EnumerateDirectories("/proc"))
        {
            if (!int.TryParse(Path.GetFileName(process), CultureInfo.InvariantCulture, out var id))
                continue;
            try
            {
                var arguments = File.ReadAllText(Path.Combine(process, "cmdline")).Split('\0', StringSplitOptions.RemoveEmptyEntries);
                if (arguments.Length > 0 && Path.GetFileName(arguments[0]) == name)
                    found.Add(new RunningProcess(id, arguments, Cgroups.ServiceOf(File.ReadLines(Path.Combine(process, "cgroup")))));
            }
            catch (Exception e) when (e is IOException or UnauthorizedAccessException)
            {
                // Skip a process that exited during the scan.
            }
        }

        return found;
    }

    public long FreeBytes(string path) => FileSystemSpace.FreeIn(path);

    public TimeSpan MeasureFsync(string directory)
    {
        var file = Path.Combine(FileSystemSpace.Existing(directory), $"{IHost.FsyncProbePrefix}{Environment.ProcessId}");
        try
        {
            using var stream = new FileStream(
                file,
                FileMode.CreateNew,
                FileAccess.Write,
                FileShare.None,
                bufferSize: 1,
                FileOptions.DeleteOnClose
            );
            var page = new byte[2300]; // the size etcd's WAL writes most often
            var samples = new List<TimeSpan>(FsyncSamples);
            for (var i = 0; i < FsyncSamples; i++)
            {
                var started = Stopwatch.GetTimestamp();
                stream.Write(page);
                stream.Flush(flushToDisk: true);
                samples.Add(Stopwatch.GetElapsedTime(started));
            }

            samples.Sort();
            return samples[FsyncSamples / 2];
        }
        finally
        {
            File.Delete(file);
        }
    }

    public string? Variable(string name) => Environment.GetEnvironmentVariable(name);

    public async Task<TcpConnectResult> ReachAsync(string host, int port, CancellationToken cancellationToken)
    {
        using var limit = CancellationTokenSource.CreateLinkedTokenSource(cancellationToken);
        limit.CancelAfter(ConnectLimit);
        try
        {
            using var client = new TcpClient();
            await client.ConnectAsync(host, port, limit.Token);
            return TcpConnectResult.Answers;
        }
        catch (OperationCanceledException) when (!cancellationToken.IsCancellationRequested)
        {
            return TcpConnectResult.Silent;
        }
        catch (SocketException e)
        {
            return e.SocketErrorCode switch
            {
                SocketError.HostNotFound or SocketError.NoData or SocketError.TryAgain => TcpConnectResult.UnknownName,
                SocketError.ConnectionRefused or SocketError.ConnectionReset => TcpConnectResult.Refuses,
                _ => TcpConnectResult.Silent,
            };
        }
    }

    public async Task<string?> FirstLineAsync(string program, IReadOnlyList<string> arguments, CancellationToken cancellationToken) =>
        (await OutputAsync(program, arguments, cancellationToken))?.Split('\n', 2)[0].Trim();

    public async Task<string?> OutputAsync(string program, IReadOnlyList<string> arguments, CancellationToken cancellationToken)
    {
        var result = await ProgramRunResult.RunAsync(program, arguments, cancellationToken);
        return result.ExitCode == 0 ? result.Output : null;
    }

    public async Task<string?> ErrorAsync(string program, IReadOnlyList<string> arguments, CancellationToken cancellationToken)
    {
        var result = await ProgramRunResult.RunAsync(program, arguments, cancellationToken);
        return result.ExitCode == 0 ? null
            : result.Error.Trim() is { Length: > 0 } error ? error
            : $"exit code {result.ExitCode}";
    }
}
