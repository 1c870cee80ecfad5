using System.Collections.Concurrent;
using Cpctl.Api.Contract;
using Cpctl.Bootstrap.Install;
using Cpctl.NodeLocal;
using Cpctl.Pki.Signers;
using Cpctl.Recovery.Bundles;
using Cpctl.Recovery.Destinations;
using Cpctl.Recovery.Planning;
using Cpctl.Recovery.PointsInTime;
using Cpctl.Recovery.Restore;
using Cpctl.Workstation.Apply;
using Cpctl.Workstation.Files;
using Cpctl.Workstation.Hosts;

namespace Cpctl.Workstation.Recover;

/// <summary>
/// Finds a cluster's backups: the one that the user named, and those in the cluster file's buckets, on the hosts and next to the file.
/// </summary>
internal sealed class BackupSearch
{
    private readonly ClusterFile _file;
    private readonly RestoreSource _given;
    private readonly TimeProvider _time;

    /// <exception cref="CpctlException">An option is invalid, regardless of the cluster's state (exit code 2).</exception>
    public BackupSearch(ClusterFile file, RestoreSource given, TimeProvider time)
    {
        (_file, _time) = (file, time);
        _given = given with { Identity = given.Identity ?? (File.Exists(file.RecoveryKey) ? file.RecoveryKey : null) };
        At = given.At is null ? null : NewestBackupFinder.Pin(given.At.Trim(), time);
        if (given.Identity is { } key)
            _ = AgeKeyReader.Read([key]);
        if (given.AuthorityPin is { } pin && !AuthorityPin.TryParse(pin, out _))
            throw Unusable("--ca-cert-hash", $"{pin} is not a pin", "Write sha256: and 64 hexadecimal digits.");
        if (given.Backup is not { } named || BundleStoreOpener.IsBucket(named))
            return;
        if (!File.Exists(named))
            throw Unusable("--backup", $"there is no file {named}", "Name a bundle on this machine, or s3://BUCKET/NAME.");
        if (At is not null)
            throw Unusable("--at", $"{named} is one bundle, without segments", "Leave out --backup, or name s3://BUCKET/PREFIX.");
    }

    /// <summary>The requested point in time as an absolute value, the same on all hosts; null if none was requested.</summary>
    public string? At { get; }

    /// <summary>What the workstation needs to open a backup in a bucket itself; null to let a host open it.</summary>
    public BackupOpenDependencies? Access { get; init; }

    /// <summary>Whether a host has this cpctl release. Others may fail to open a good backup, so those hosts only list backups.</summary>
    public Func<RemoteHost, bool> HasCpctl { get; set; } = _ => false;

    /// <summary>The errors from backup locations that could not be listed or verified.</summary>
    public ConcurrentQueue<string> Problems { get; } = [];

    private string? Pin => _given.AuthorityPin ?? KubeconfigFile.AuthorityOf(_file.Kubeconfig);

    private bool CanOpen => _given.Identity is not null || _file.Spec.Backup?.Plaintext == true;

    private bool WantsNewest => At is null or NewestBackupFinder.Latest;

    /// <summary>Returns the user's restore options with defaults filled in, and requires a key to decrypt the backup.</summary>
    /// <exception cref="CpctlException">There is no key (exit code 2).</exception>
    public RestoreSource RequireKey()
    {
        if (_given.Identity is { } key)
            _ = AgeKeyReader.Read([key]);
        return CanOpen
            ? _given with
            {
                AuthorityPin = Pin,
            }
            : throw new CpctlException(
                ExitCode.BadInput,
                "a restore needs the recovery key",
                $"there is no {_file.RecoveryKey}",
                "Name it with --identity. To continue from a disk that is left instead, run `cpctl recover quorum` on its node."
            );
    }

    /// <param name="hosts">The hosts that answer.</param>
    /// <param name="cluster">The id of the nodes' cluster; null if no node is left.</param>
    /// <exception cref="CpctlException">The backup that the user has named can't be used.</exception>
    public async Task<IReadOnlyList<BackupCandidate>> FindAsync(
        IReadOnlyList<RemoteHost> hosts,
        Guid? cluster,
        CancellationToken cancellationToken
    )
    {
        var found = new List<BackupCandidate>();
        if (_given.Backup is { } named)
            found.Add(await NamedAsync(named, hosts, cluster, cancellationToken) with { IsAsked = true });

        // If the user named a backup, the point in time applies only to it, and the other backups are shown with their newest data.
        var at = _given.Backup is null ? At : null;
        foreach (var bucket in _file.Spec.Backup?.Destinations().Where(one => one.IsRemote()) ?? [])
        {
            if (bucket.Location() != _given.Backup)
                found.AddRange(await BucketAsync(bucket.Location(), at ?? NewestBackupFinder.Latest, hosts, cluster, cancellationToken));
        }

        var onHosts = new ConcurrentDictionary<RemoteHost, List<BackupCandidate>>();
        await Fleet.EachAsync(hosts, async one => onHosts[one] = await OnHostAsync(one, at, cluster, cancellationToken), cancellationToken);
        found.AddRange(hosts.SelectMany(host => onHosts[host]));
        if (at is null || WantsNewest)
            found.AddRange(await CopiesAsync(cluster, cancellationToken));
        return found;
    }

    /// <summary>Verifies backups, newest first by their listed time, until a valid one is at least as new as all the rest.</summary>
    internal static async Task<List<BackupCandidate>> OpenNewestAsync(
        IEnumerable<BackupCandidate> listed,
        Func<BackupCandidate, Task<BackupCandidate>> open
    )
    {
        var found = new List<BackupCandidate>();
        foreach (var next in listed.OrderByDescending(backup => backup.LastWrite?.Time ?? DateTimeOffset.MaxValue))
        {
            var claimed = next.LastWrite?.Time;
            if (found.Exists(one => one.Location == next.Location || (one.Damage is null && one.LastWrite?.Time >= claimed)))
                continue;
            try
            {
                found.Add(await open(next) with { Damage = null, Objection = null });
            }
            catch (CpctlException e)
            {
                // Mark the backup as damaged, and drop its unverified etcd revision, which would affect how other backups rank. A backup
                // with an objection, such as a gap, stays unchanged, because the user must resolve that.
                found.Add(next.Objection is null ? next with { LastWrite = new(claimed), Damage = $"{e.Why}. {e.Remedy}" } : next);
            }
        }

        return found;
    }

    private static CpctlException Unusable(string option, string why, string remedy) =>
        new(ExitCode.BadInput, $"{option} can't be used", why, remedy);

    private async Task<BackupCandidate> NamedAsync(
        string named,
        IReadOnlyList<RemoteHost> hosts,
        Guid? cluster,
        CancellationToken cancellationToken
    )
    {
        _ = RequireKey();
        if (!BundleStoreOpener.IsBucket(named))
            return await OpenAsync(null, Path.GetFullPath(named), null, cluster, cancellationToken);
        return await BucketAsync(named, At, hosts, cluster, cancellationToken) switch
        {
            [{ Damage: { } why }, ..] => throw Unusable("--at", why, "Choose another point in time."),
            [var backup, ..] => backup,
            _ => throw Unusable("--backup", $"{named} has no backup of this cluster", $"`cpctl backup list {named}` shows what it has."),
        };
    }

    private Task<BackupCandidate> OpenAsync(
        BackupOpenDependencies? access,
        string location,
        string? at,
        Guid? cluster,
        CancellationToken token
    )
    {
        var source = new BackupSource(location, at, RequireKey().Identity is { } key ? [key] : []);
        return BackupRestoreCheck.OpenAsync(access, source, AuthorityPin.ParseOrNull(Pin), cluster, token);
    }

    /// <summary>Returns the newest valid bundle that <c>cpctl apply</c> has downloaded, and any newer ones that were rejected.</summary>
    private Task<List<BackupCandidate>> CopiesAsync(Guid? cluster, CancellationToken cancellationToken) =>
        OpenNewestAsync(
            from path in Directory.Exists(_file.BackupFolder) ? Directory.GetFiles(_file.BackupFolder) : []
            where NewestBackupFinder.IsBundle(path)
            select new BackupCandidate(path, null, new LastEtcdWrite(NewestBackupFinder.TimeInName(Path.GetFileName(path)))),
            copy => CanOpen ? OpenAsync(null, copy.Location, null, cluster, cancellationToken) : Task.FromResult(copy)
        );

    private async Task<List<BackupCandidate>> OnHostAsync(RemoteHost host, string? at, Guid? cluster, CancellationToken cancellationToken)
    {
        var found = new List<BackupCandidate>();
        var directories = _file.Spec.Backup?.Destinations().Select(one => one.Directory).OfType<string>() ?? [];
        foreach (var directory in directories.DefaultIfEmpty(StarterConfigGenerator.BackupFolder))
        {
            try
            {
                using var folder = new RemoteBackupDir(host, directory);
                using var store = new BundleStore(folder);
                var verifies = CanOpen && host.Entry.Role == NodeRole.ControlPlane && HasCpctl(host);
                var survey = new NewestBackupFinder(at, cluster, _time) { IncludesOlder = verifies };
                var backups = await survey.OfAsync(store, directory, folder.ModifiedAt, cancellationToken);
                var listed = backups.Select(backup => backup with { Host = host.Name ?? host.Label });
                found.AddRange(verifies ? await OpenNewestAsync(listed, VerifyAsync) : listed);
            }
            catch (CpctlException e)
            {
                Problems.Enqueue($"{directory} of {host.Label} can't be listed: {e.Why}");
            }
        }

        return found;

        Task<BackupCandidate> VerifyAsync(BackupCandidate backup) =>
            new RemoteRestore(_file, RequireKey(), host, backup, _time).VerifyAsync(cluster, cancellationToken);
    }

    /// <summary>
    /// Lists a bucket and verifies its backup, with this machine's access key or else with a host's IAM role. If both fail, the backup's
    /// time is unknown.
    /// </summary>
    private async Task<IReadOnlyList<BackupCandidate>> BucketAsync(
        string location,
        string? at,
        IReadOnlyList<RemoteHost> hosts,
        Guid? cluster,
        CancellationToken cancellationToken
    )
    {
        var unlisted = new BackupCandidate(
            location,
            at ?? (NewestBackupFinder.IsBundle(location) ? null : NewestBackupFinder.Latest),
            null
        );
        List<Func<Task<IReadOnlyList<BackupCandidate>>>> attempts = [];
        if (NewestBackupFinder.HasAccessKey && Access is not null)
        {
            var store = RemoteRestore.StoreOf(_file, location);
            var access = Access with { OpenBucket = (place, token) => NewestBackupFinder.OpenBucketAsync(place, store, _time, token) };
            AddAttempt(
                () => new NewestBackupFinder(at, cluster, _time).OfBucketAsync(location, store, cancellationToken),
                () => OpenAsync(access, location, unlisted.At, cluster, cancellationToken)
            );
        }

        var able = hosts.Where(host => host.Entry.Role == NodeRole.ControlPlane && host.Facts!.Has("cpctl"));
        if (able.OrderByDescending(host => host.IsNode).FirstOrDefault() is { } asked)
        {
            AddAttempt(
                () => new RemoteRestore(_file, _given, asked, unlisted, _time).ListAsync(cluster, cancellationToken),
                () => new RemoteRestore(_file, RequireKey(), asked, unlisted, _time).VerifyAsync(cluster, cancellationToken)
            );
        }

        var why = "AWS_ACCESS_KEY_ID is not set, and no control-plane host has cpctl yet";
        foreach (var attempt in attempts)
        {
            try
            {
                return await attempt();
            }
            catch (CpctlException e)
            {
                why = e.Message;
            }
        }

        Problems.Enqueue($"{location} can't be listed: {why}");
        return [unlisted];

        void AddAttempt(Func<Task<IReadOnlyList<BackupCandidate>>> list, Func<Task<BackupCandidate>> open) =>
            attempts.Add(async () =>
                await list() is [var listed, ..] ? [await BackupRestoreCheck.VerifyAsync(listed, open, Problems.Enqueue)] : []
            );
    }
}
