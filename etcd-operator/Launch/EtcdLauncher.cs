using System.ComponentModel;
using Cpctl.Etcd.Versions;

namespace Cpctl.Etcd.Launch;

/// <summary>
/// <c>cpctl etcd-launch</c>: waits for the previous etcd to stop, checks that the data directory is this member's, then execs etcd. It
/// never deletes or moves anything; the agent handles a refusal. It needs only libc (no TLS, no ICU), because it runs in etcd's container.
/// </summary>
public static class EtcdLauncher
{
    /// <param name="arguments">What follows "etcd-launch".</param>
    /// <param name="log">Standard error; becomes the container's log.</param>
    /// <param name="time">The clock that limits the waits before etcd starts.</param>
    /// <returns>
    /// Returns only when etcd was not exec'd: a <see cref="LaunchExitCode"/>, or the exit code of a <see cref="LearnerCatchUpRunner"/>.
    /// </returns>
    public static async Task<int> RunAsync(IReadOnlyList<string> arguments, TextWriter log, TimeProvider time)
    {
        EtcdLaunchOptions options;
        try
        {
            options = EtcdLaunchOptions.Parse(arguments);
        }
        catch (FormatException e)
        {
            return Fail(log, LaunchExitCode.Usage, $"{e.Message}\nusage: {EtcdLaunchOptions.Usage}");
        }

        var data = new DataDirectoryValidator(options.DataDirectory);
        if (await new PreviousEtcdWaiter(time, log).WaitAsync(options.WaitPorts, data.Database, options.WaitTimeout) is { } held)
            return Fail(log, LaunchExitCode.Busy, $"after {options.WaitTimeout.TotalSeconds:0} s {held}");

        if (!data.HasLog && !File.Exists(options.IdentityFile))
            await WaitForIdentityAsync(options, log, time);

        // Read membership.json only after the waits above, because the agent may have written it meanwhile.
        if (Prepare(options, log, out var exitCode) is not { } identity)
            return exitCode;

        return await StartAsync(
            options,
            identity,
            joins: identity.InitialClusterState == MemberIdentity.StateExisting && !data.HasLog,
            log,
            time
        );
    }

    /// <summary>Reads membership.json, checks that the data directory is this member's, and records the member as its owner.</summary>
    /// <returns>The member's identity; null when etcd must not start, with the reason in <paramref name="exitCode"/> and the log.</returns>
    internal static MemberIdentity? Prepare(EtcdLaunchOptions options, TextWriter log, out int exitCode)
    {
        MemberIdentity identity;
        try
        {
            identity = MemberIdentity.Load(options.IdentityFile);
        }
        catch (Exception e) when (e is IOException or InvalidDataException or UnauthorizedAccessException)
        {
            exitCode = Fail(log, LaunchExitCode.NoIdentity, $"cannot read {options.IdentityFile}: {e.Message}");
            return null;
        }

        var data = new DataDirectoryValidator(options.DataDirectory);
        if (data.Check(identity) is { } refusal)
        {
            exitCode = Fail(log, refusal.Exit, refusal.Message);
            return null;
        }

        data.Stamp(identity);
        log.WriteLine(
            $"cpctl etcd-launch: starting {identity.Name}, cluster {identity.ClusterId ?? "(new)"}, "
                + $"member {identity.MemberId ?? "(new)"}, epoch {identity.Epoch}"
        );
        exitCode = 0;
        return identity;
    }

    private static async Task<int> StartAsync(
        EtcdLaunchOptions options,
        MemberIdentity identity,
        bool joins,
        TextWriter log,
        TimeProvider time
    )
    {
        try
        {
            if (joins)
            {
                var data = new DataDirectoryValidator(options.DataDirectory);
                if (await LearnerCatchUpRunner.RunAsync(CommandFor(options, identity), data.ReceivedBytes, log, time) is { } exitCode)
                    return exitCode;

                // Skip the initial corruption check, as etcd does for a new member: the data has just come from the peers.
                identity = identity with { SkipsContentCheck = true };
            }

            await log.FlushAsync();
            throw LaunchLibC.Execute(CommandFor(options, identity));
        }
        catch (Win32Exception e)
        {
            return Fail(
                log,
                LaunchExitCode.ExecFailed,
                $"cannot execute {options.Command[0]}: {new Win32Exception(e.NativeErrorCode).Message}"
            );
        }
    }

    /// <summary>
    /// Builds etcd's command line: the arguments from the pod's manifest, followed by the flags that identify this member. etcd ignores the
    /// initial-cluster settings once it has data.
    /// </summary>
    internal static IReadOnlyList<string> CommandFor(EtcdLaunchOptions options, MemberIdentity identity) =>
        [
            .. identity.SkipsContentCheck ? EtcdFlags.WithoutContentCheck(options.Command) : options.Command,
            .. EtcdFlags.RaisingQuota(options.Command, identity.RoomBytes),
            $"--data-dir={options.DataDirectory}",
            $"--name={identity.Name}",
            $"--initial-advertise-peer-urls={identity.PeerUrl}",
            $"--initial-cluster={identity.InitialCluster}",
            $"--initial-cluster-state={identity.InitialClusterState}",
            $"--initial-cluster-token={identity.InitialClusterToken}",
        ];

    /// <summary>
    /// Waits a limited time for membership.json, in which the agent names the etcd member to start as. The file may come late, because a
    /// new node starts its etcd container before that member has been added to the cluster.
    /// </summary>
    private static async Task WaitForIdentityAsync(EtcdLaunchOptions options, TextWriter log, TimeProvider time)
    {
        log.WriteLine($"cpctl etcd-launch: waiting up to {options.WaitTimeout.TotalSeconds:0} s for {options.IdentityFile}");
        var start = time.GetTimestamp();
        while (!File.Exists(options.IdentityFile) && time.GetElapsedTime(start) < options.WaitTimeout)
            await Task.Delay(TimeSpan.FromMilliseconds(50), time);
    }

    private static int Fail(TextWriter log, LaunchExitCode exit, string message)
    {
        log.WriteLine($"cpctl etcd-launch: {message} (exit {(int)exit}, {exit})");
        return (int)exit;
    }
}
