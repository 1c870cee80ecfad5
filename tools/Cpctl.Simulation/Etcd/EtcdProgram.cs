using Cpctl.Etcd.Database;
using Cpctl.Etcd.Launch;
using Cpctl.Simulation.Kernel;

namespace Cpctl.Simulation.Etcd;

/// <summary>The start and the end of an etcd process, with or without <c>cpctl etcd-launch</c> before it.</summary>
internal static class EtcdProgram
{
    private const string Launcher = "etcd-launch";

    public static Task<int> RunAsync(SimulatedProcess process, Container container) =>
        container.Arguments.Contains(Launcher, StringComparer.Ordinal) ? LaunchAsync(process, container) : ServeAsync(process, container);

    /// <summary>Models the launcher's waits and its exec. The decision between them is the product's.</summary>
    private static async Task<int> LaunchAsync(SimulatedProcess process, Container container)
    {
        var options = EtcdLaunchOptions.Parse([.. container.Arguments.SkipWhile(argument => argument != Launcher).Skip(1)]);
        var onDisk = options with
        {
            DataDirectory = container.Resolve(options.DataDirectory),
            IdentityFile = container.Resolve(options.IdentityFile),
        };
        var (data, world) = (new DataDirectoryValidator(onDisk.DataDirectory), process.World);
        if (!await WaitAsync(() => Predecessor() is null && !data.IsInUse))
        {
            process.Log("cpctl etcd-launch: the previous etcd has not stopped");
            return (int)LaunchExitCode.Busy;
        }

        await WaitAsync(() => data.HasLog || File.Exists(onDisk.IdentityFile));
        if (!process.MayWrite())
            return SimulatedProcess.KilledExitCode;

        using var log = new StringWriter();
        var identity = EtcdLauncher.Prepare(onDisk, log, out var exitCode);
        process.Log(log.ToString().TrimEnd());
        return identity is null
            ? exitCode
            : await ServeAsync(process, container with { Arguments = EtcdLauncher.CommandFor(options, identity) });

        SimulatedProcess? Predecessor() =>
            options.WaitPorts.Select(port => process.Machine.Ports.GetValueOrDefault(port)?.Process).FirstOrDefault(one => one is not null);

        async Task<bool> WaitAsync(Func<bool> isDone)
        {
            var end = world.Clock.Elapsed + options.WaitTimeout;
            while (!isDone() && world.Clock.Elapsed < end)
            {
                var pause = world.DelayAsync(1, process.Stopping);
                await Task.WhenAny(pause, Predecessor()?.Ended ?? pause);
                process.Stopping.ThrowIfCancellationRequested();
            }

            return isDone();
        }
    }

    private static async Task<int> ServeAsync(SimulatedProcess process, Container container)
    {
        if (container.FatalFlag is { } flag)
        {
            process.Log($"flag provided but not defined: {flag}");
            return 2;
        }

        var (settings, world) = (new EtcdSettings(process, container), process.World);
        var http = new EtcdHttpPort();
        if (!settings.OtherPorts.All(port => process.TryListen(port, http)))
            return Fail(process, "listen tcp: bind: address already in use");

        await world.DelayAsync(0.1 + (world.Random.NextDouble() / 2), process.Stopping);
        if (!process.MayWrite() || process.Machine.IsDiskFull)
            return Fail(process, "failed to preallocate space when creating a new WAL: no space left on device");

        var owner = WalMetadata.TryRead(settings.DataDirectory);
        var (entry, problem) =
            owner is not null ? Remember(world, owner, settings)
            : settings.IsNew ? Create(world, settings)
            : Join(world, settings);
        if (entry is null)
            return Fail(process, problem);

        var written = owner is null ? entry.Cluster.Version : EtcdClusterVersion.TryRead(settings.DataDirectory);
        if (written is not null && !EtcdClusterVersion.CanBeReadBy(written, settings.Version))
            return Fail(process, "invalid downgrade; server version is lower than determined cluster version");

        var disk = new EtcdDisk(settings.DataDirectory, entry, hasLog: owner is not null);
        var member = http.Member = new EtcdMember(process, settings, entry, disk);
        process.Ending += member.End;
        entry.Cluster.Attach(member);

        var stopping = Task.Delay(Timeout.InfiniteTimeSpan, world.Clock, process.Stopping);
        if (await Task.WhenAny(member.Exited, stopping) != stopping)
            return await member.Exited;

        member.StopServing();
        await world.DelayAsync(0.1 + (world.Random.NextDouble() / 4), process.Gone);
        entry.Cluster.HandOver(member);
        return 0;
    }

    /// <summary>A directory with a log says which member it is, and etcd ignores the initial-cluster flags.</summary>
    private static (MemberEntry? Entry, string Problem) Remember(World world, WalMetadata owner, EtcdSettings settings)
    {
        var cluster = world.Part<EtcdClusters>().All.Find(one => one.Id == owner.ClusterId);
        if (cluster is null)
        {
            cluster = new EtcdCluster(world, owner.ClusterId, EtcdDisk.Load(settings.DataDirectory));
            cluster.Add(settings.PeerUrl, isLearner: false, owner.MemberId);
        }

        if (cluster.Members.Concat(cluster.Removed).FirstOrDefault(one => one.Id == owner.MemberId) is { Running: null } entry)
            return (entry, "");

        world.Violate("not modelled", "etcd starts on a copy of a running member's data");
        return (null, "not modelled");
    }

    private static (MemberEntry? Entry, string Problem) Create(World world, EtcdSettings settings)
    {
        if (settings.InitialPeers.Count != 1)
            world.Violate("not modelled", "a new etcd cluster has several members");

        return (new EtcdCluster(world).Add(settings.PeerUrl, isLearner: false), "");
    }

    /// <summary>A joining member asks a peer for the member list, which must have exactly the URLs of --initial-cluster.</summary>
    private static (MemberEntry? Entry, string Problem) Join(World world, EtcdSettings settings)
    {
        var peer = world
            .Part<EtcdClusters>()
            .All.SelectMany(cluster => cluster.Members)
            .Where(one => settings.InitialPeers.Contains(one.PeerUrl))
            .Select(one => one.Running)
            .FirstOrDefault(one => one is not null && settings.CanConnect(one.Settings));
        if (peer is null)
            return (null, "cannot fetch cluster info from peer urls: could not retrieve cluster information from the given URLs");

        var listed = peer.Applied.Members;
        if (listed.Count != settings.InitialPeers.Count)
            return (null, "error validating peerURLs: member count is unequal");

        var own = listed.FirstOrDefault(one => one.PeerURLs[0] == settings.PeerUrl);
        return own is null || !settings.InitialPeers.SetEquals(listed.Select(one => one.PeerURLs[0]))
            ? (null, "error validating peerURLs: PeerURLs: no match found for existing member")
            : (peer.Cluster.Members.Concat(peer.Cluster.Removed).First(one => one.Id == own.ID), "");
    }

    private static int Fail(SimulatedProcess process, string error)
    {
        process.Log($$"""{"level":"fatal","msg":"discovery failed","error":"{{error}}"}""");
        return 1;
    }
}
