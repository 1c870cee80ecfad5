using System.Net.Sockets;
using Cpctl.Api.Contract;
using Cpctl.KubeClient.Resilience;
using Cpctl.NodeLocal.Host;

namespace Cpctl.NodeLocal.Jobs;

/// <summary>
/// The process that ssh or a pod starts on a node for a remote command. It starts the <see cref="RemoteJobServer"/> if none runs, and
/// copies bytes between the job's socket and its own standard streams.
/// </summary>
public sealed class RemoteJobRelay(NodeServices services, RemoteJobPaths run)
{
    /// <summary>The version of the frame protocol, which the workstation passes as the relay's first argument.</summary>
    public const string Protocol = "1";

    private string Unit => $"cpctl-run-{run.Id}";

    /// <summary>Builds the error for a copy of cpctl that the node refuses to execute.</summary>
    public static CpctlException NotExecutable(string detail) =>
        new(
            ExitCode.Failed,
            "the node can't execute the copy of cpctl in /var/lib",
            $"that file system is probably mounted with noexec ({detail})",
            "Install this version of cpctl in /usr/local/bin there and use --cluster-file, or remount the file system with exec."
        );

    /// <param name="isInPod">Whether this process runs in a pod. If so, it first chroots into the host's file system.</param>
    /// <exception cref="CpctlException">Failed (exit code 1): the job does not start.</exception>
    public async Task RunAsync(bool isInPod, Stream input, Stream output, CancellationToken cancellationToken)
    {
        using var host = isInPod ? new HostChroot(CpctlHostInstaller.OfThisProcess()) : null;
        await CopyAsync(token => StartUnitAsync(host?.Files, token), input, output, cancellationToken);
    }

    internal async Task CopyAsync(Func<CancellationToken, Task> startJob, Stream input, Stream output, CancellationToken cancellationToken)
    {
        var socket = await TryConnectAsync(cancellationToken);
        if (socket is null)
        {
            run.RemoveLeftovers(services.Time.GetUtcNow());
            await startJob(cancellationToken);
            await new Polling(services.Time, TimeSpan.FromMilliseconds(20)).UntilAsync(
                $"the unit {Unit}",
                TimeSpan.FromSeconds(30),
                async token => (socket = await TryConnectAsync(token)) is null ? $"nothing listens on {run.Socket}" : null,
                _ => { },
                $"Read `journalctl -u {Unit}` on the node.",
                cancellationToken
            );
        }

        await using var job = new NetworkStream(socket!, ownsSocket: true);
        using var ended = CancellationTokenSource.CreateLinkedTokenSource(cancellationToken);
        var end = ended.Token;

        // Copy on separate tasks, because the console's streams block the caller and a read of standard input can't be cancelled.
        await Task.WhenAny(Task.Run(() => input.CopyToAsync(job, end), end), Task.Run(() => job.CopyToAsync(output, end), end));
        await ended.CancelAsync();
    }

    private async Task<Socket?> TryConnectAsync(CancellationToken cancellationToken)
    {
        var socket = new Socket(AddressFamily.Unix, SocketType.Stream, ProtocolType.Unspecified);
        try
        {
            await socket.ConnectAsync(new UnixDomainSocketEndPoint(run.Socket), cancellationToken);
            return socket;
        }
        catch (SocketException)
        {
            socket.Dispose();
            return null;
        }
    }

    /// <summary>Starts the job as a transient systemd unit, so that it survives the connection, the kubelet and containerd.</summary>
    /// <param name="image">cpctl's binary and libraries in the pod's image, to be copied to the host; null outside a pod.</param>
    internal async Task StartUnitAsync(IReadOnlyDictionary<string, string>? image, CancellationToken cancellationToken)
    {
        var bin = Path.Combine(run.Work, "bin");
        if (image is not null)
        {
            run.CreateWork();
            new CpctlHostInstaller(bin).Publish(image);
            if (await services.Host.ErrorAsync("test", ["-x", $"{bin}/cpctl"], cancellationToken) is not null)
            {
                Directory.Delete(run.Work, recursive: true);
                throw NotExecutable($"{bin}/cpctl");
            }
        }

        // The unit gets proxy settings from /etc/environment, but not KUBECONFIG, which may name another cluster. ExecStopPost cleans up if
        // the job is killed. A shell starts cpctl, because SELinux does not let systemd itself start a program in /var/lib.
        var machine = image is null ? $"'{Environment.ProcessPath}' machine" : KubeletPreStartHook.Machine(bin);
        string[] arguments =
        [
            $"--unit={Unit}",
            "--description=A command of cpctl from a workstation",
            "--collect",
            "--property=EnvironmentFile=-/etc/environment",
            $"--property=ExecStopPost=/bin/rm -rf {run.Keys} {run.Work} {run.Socket}",
            "/bin/sh",
            "-c",
            $"unset KUBECONFIG; exec {machine} job {run.Id}",
        ];
        if (await services.Host.ErrorAsync("systemd-run", arguments, cancellationToken) is { } error)
        {
            throw new CpctlException(
                ExitCode.Failed,
                $"systemd does not start {Unit}",
                error,
                "Run the same command again, or run it as root on the node."
            );
        }
    }
}
