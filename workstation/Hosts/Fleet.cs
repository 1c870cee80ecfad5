using System.Security.Cryptography;
using Cpctl.Api.Contract;
using Cpctl.Api.Contract.Text;
using Cpctl.KubeClient.Resilience;
using Cpctl.NodeLocal;
using Cpctl.Workstation.Files;
using Cpctl.Workstation.Ssh;

namespace Cpctl.Workstation.Hosts;

/// <summary>The hosts of a cluster file, with one ssh connection to each. A host that fails is skipped; the others continue.</summary>
internal sealed class Fleet(IEnumerable<HostEntry> entries, SshOptions ssh, TimeProvider time, IHostProgress progress) : IDisposable
{
    /// <summary>The limit of concurrent logins. By default, a jump host's sshd starts refusing connections at ten pending logins.</summary>
    private const int LoginsAtOnce = 10;

    private const int HostsAtOnce = 30;

    private const string LockFile = "/run/cpctl-apply.lock";

    /// <summary>
    /// The script that takes a host's lock, or prints who holds it. It also succeeds if this command already holds the lock, which happens
    /// when the file lists a machine twice.
    /// </summary>
    private const string TakeLock = $"""
        if flock -n 9; then
          printf '%s\n%s, process %s\n' "$1" "$2" $$ >{LockFile}
        elif [ "$(head -n 1 {LockFile})" != "$1" ]; then
          echo "another cpctl command holds the host: $(tail -n 1 {LockFile})"
        fi
        """;

    private static readonly TimeSpan LockLimit = TimeSpan.FromMinutes(10);

    /// <summary>How long to wait for a new machine to finish its first boot. After that, the command uses the machine anyway.</summary>
    private static readonly TimeSpan BootLimit = TimeSpan.FromMinutes(10);

    private readonly string _run = RandomNumberGenerator.GetHexString(16);

    public IReadOnlyList<RemoteHost> Hosts { get; } = [.. entries.Select(entry => new RemoteHost(entry, progress))];

    /// <summary>The hosts that have not failed.</summary>
    public IEnumerable<RemoteHost> Working => Hosts.Where(host => host.Failure is null);

    /// <summary>Connects to all hosts and gathers their facts.</summary>
    /// <param name="locks">Whether to lock the hosts, waiting for any other workstation command that works on the cluster.</param>
    public async Task OpenAsync(bool locks, CancellationToken cancellationToken)
    {
        var boot = new Polling(time, TimeSpan.FromSeconds(2));
        await EachAsync(Hosts, LoginsAtOnce, ConnectAsync, cancellationToken);

        // Every command locks the hosts in the same order, so that two commands can't deadlock.
        var guarded = Working.Where(host => locks && host.Entry.Role == NodeRole.ControlPlane);
        foreach (var host in guarded.OrderBy(host => host.Label, StringComparer.Ordinal).ToList())
        {
            try
            {
                await LockAsync(host, cancellationToken);
            }
            catch (CpctlException e) when (e.Code == ExitCode.Unreachable)
            {
                host.Fail(e);
            }
        }

        await EachAsync(Working, SurveyAsync, cancellationToken);

        async Task ConnectAsync(RemoteHost host)
        {
            host.Report("connecting");
            const string remedy = "Look at the host's console, and run the same command again.";
            await boot.UntilAsync("a login", BootLimit, token => LogInAsync(host, token), host.Report, remedy, cancellationToken);
        }

        async Task<string?> ExamineAsync(RemoteHost host, CancellationToken token)
        {
            await host.SurveyAsync(time, token);
            return host.Facts!.Has("booting") ? SshErrorTranslator.Booting : null;
        }

        async Task SurveyAsync(RemoteHost host)
        {
            // Wait for the worker's lock: after a dropped connection, an earlier command holds it until the host has finished its work.
            if (locks && host.Entry.Role == NodeRole.Worker)
                await LockAsync(host, cancellationToken);
            await boot.TryUntilAsync(BootLimit, token => ExamineAsync(host, token), host.Report, cancellationToken);
            host.Rest(host.IsNode ? $"node {host.Name}" : "not a node yet");
        }
    }

    /// <summary>Reconnects to a host, for example after a reboot, retakes its lock, and waits until the probe script succeeds.</summary>
    public Task ReconnectAsync(RemoteHost host, RemoteScript probe, CancellationToken cancellationToken) =>
        new Polling(time, TimeSpan.FromSeconds(2)).UntilAsync(
            $"{host.Label} to return",
            BootLimit,
            async token =>
            {
                try
                {
                    var session = await SshSession.OpenAsync(host.Entry.Target, ssh, time, token);
                    host.Session!.Dispose();
                    host.Session = session;
                    await LockAsync(host, token);
                    return (await host.RunAsync(probe, token)).ExitCode == 0 ? null : "the host is not ready yet";
                }
                catch (CpctlException e) when (e.Code == ExitCode.Unreachable)
                {
                    return e.What;
                }
            },
            why => host.Report($"reconnecting: {why}"),
            "Look at the host's console, and run the same command again.",
            cancellationToken
        );

    /// <summary>Runs work on hosts concurrently, and records each host's error in its <see cref="RemoteHost.Failure"/>.</summary>
    public static Task EachAsync(IEnumerable<RemoteHost> hosts, Func<RemoteHost, Task> work, CancellationToken cancellationToken) =>
        EachAsync(hosts, HostsAtOnce, work, cancellationToken);

    public void Dispose()
    {
        foreach (var host in Hosts)
            host.Session?.Dispose();
    }

    private static Task EachAsync(
        IEnumerable<RemoteHost> hosts,
        int atOnce,
        Func<RemoteHost, Task> work,
        CancellationToken cancellationToken
    ) =>
        Parallel.ForEachAsync(
            hosts.ToList(),
            new ParallelOptions { MaxDegreeOfParallelism = atOnce, CancellationToken = cancellationToken },
            async (host, _) =>
            {
                try
                {
                    await work(host);
                }
                catch (CpctlException e)
                {
                    host.Fail(e);
                }
            }
        );

    /// <returns>Why the host allows no login yet; null once it has a session.</returns>
    private async Task<string?> LogInAsync(RemoteHost host, CancellationToken cancellationToken)
    {
        try
        {
            host.Session = await SshSession.OpenAsync(host.Entry.Target, ssh, time, cancellationToken);
            return null;
        }
        catch (CpctlException e) when (e.What == SshErrorTranslator.Booting)
        {
            return e.What;
        }
    }

    private Task LockAsync(RemoteHost host, CancellationToken cancellationToken)
    {
        var owner = $"{Environment.UserName}@{Environment.MachineName} since {ReadableTime.Seconds(time.GetUtcNow())}";
        return new Polling(time, TimeSpan.FromSeconds(1)).UntilAsync(
            $"the lock of {host.Label}",
            LockLimit,
            async token =>
            {
                var result = await host.Session!.RunHoldingAsync(LockFile, new RemoteScript(TakeLock, _run, owner), token);
                return result.OrThrow($"locking {host.Label}").Trim() is { Length: > 0 } holder ? holder : null;
            },
            holder => host.Report($"waiting: {holder}"),
            "Let that command finish. If its workstation is gone, end the process on the host.",
            cancellationToken
        );
    }
}
