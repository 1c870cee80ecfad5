using Cpctl.Agent.Certificates;
using Cpctl.Agent.Logging;
using Cpctl.Agent.Planning;
using Cpctl.Agent.State;
using Cpctl.Api.Contract;
using Cpctl.Api.Contract.Configuration;
using Cpctl.Api.Contract.Resources;
using Cpctl.Etcd.Launch;
using Cpctl.KubeClient;
using Cpctl.KubeClient.Runtime;
using Cpctl.NodeLocal;
using Microsoft.Extensions.Logging;

namespace Cpctl.Agent.Repair;

/// <summary>
/// Repairs the node's files while the agent runs, between the steps of its main loop. It compares the files' metadata every few seconds,
/// and reads them only after a change and once a minute. It never throws: what it can't repair is reported in the node's status.
/// </summary>
internal sealed class NodeFileMaintenance(
    NodePaths paths,
    NodeIdentity node,
    AgentStateStore memory,
    StagedRevisionStore staged,
    INodeCredentialsPreparer preparation,
    FailureTracker failures,
    TimeProvider time,
    ILogger logger
)
{
    public const string Activity = "repairing the node's files";

    public const string SpareActivity = "keeping spare copies";

    private const string MountActivity = "restoring a deleted directory in a container";

    private static readonly TimeSpan CompareInterval = TimeSpan.FromSeconds(5);

    private static readonly TimeSpan LastingFailure = TimeSpan.FromSeconds(30);

    private static readonly TimeSpan PreparationLimit = TimeSpan.FromSeconds(20);

    /// <summary>
    /// How often the node's files are checked although they look unchanged, because a changed owner does not show in
    /// <see cref="FileMetadataSnapshot"/>.
    /// </summary>
    private static readonly TimeSpan ReadInterval = TimeSpan.FromMinutes(1);

    private static readonly EnumerationOptions Below = new()
    {
        RecurseSubdirectories = true,
        AttributesToSkip = FileAttributes.ReparsePoint,
    };

    private readonly NodeFileRepair _repair = new(paths, time, text => AgentLog.Repaired(logger, text));
    private readonly FileRepair _files = new(paths, time, text => AgentLog.Repaired(logger, text));
    private readonly StaleMountTracker _mounts = new(paths);
    private Dictionary<string, long> _failingSince = new(StringComparer.Ordinal);
    private long? _compared;
    private long _read;
    private FileMetadataSnapshot? _stamps;
    private (long Revision, FileMetadataSnapshot Stamps)? _prepared;

    public async Task RunAsync(CancellationToken cancellationToken)
    {
        try
        {
            if (memory.PreparedFor is { } prepared && _prepared?.Revision != prepared)
                _prepared = (prepared, new FileMetadataSnapshot(PreparedFiles()));

            if (Resting() is { } running)
                _mounts.Note(running);

            if (IsDue())
                await RepairAsync(cancellationToken);
        }
        catch (Exception e) when (!cancellationToken.IsCancellationRequested)
        {
            failures.Failed(Activity, e.Message);
        }
    }

    /// <summary>
    /// Checks the files at once. Until then, a newly committed revision and a new node's credentials have no spare copies.
    /// </summary>
    public Task RunAfterCommitAsync(CancellationToken cancellationToken)
    {
        (_compared, _stamps) = (null, null);
        return RunAsync(cancellationToken);
    }

    /// <inheritdoc cref="StaleMountTracker.Observe"/>
    public IReadOnlyList<string> StaleMountsOf(IReadOnlyList<RuntimePod> runs) => _mounts.Observe(runs);

    /// <summary>
    /// Reports pods that mount a deleted directory and need a restart by a user. The returned observation omits the stale mount of an etcd
    /// or API server that has only just begun to fail. Otherwise a brief etcd election would restart these pods on all nodes at once.
    /// </summary>
    public NodeObservation CheckStaleMounts(NodeObservation observed)
    {
        if (StaleMountSteps.Waiting(observed).FirstOrDefault() is { } component)
        {
            var remedy = $"Run `cpctl node restart {node.Name} {component}`.";
            failures.Failed(MountActivity, $"{component} still mounts a directory that was deleted and has been rebuilt", remedy);
        }
        else
        {
            failures.Succeeded(MountActivity);
        }

        var now = time.GetTimestamp();
        _failingSince = StaleMountSteps
            .Failing(observed)
            .ToDictionary(pod => pod, pod => _failingSince.GetValueOrDefault(pod, now), StringComparer.Ordinal);
        var recent = _failingSince.Where(pod => time.GetElapsedTime(pod.Value, now) < LastingFailure).Select(pod => pod.Key);
        return observed with { StaleMounts = [.. observed.StaleMounts.Except(recent, StringComparer.Ordinal)] };
    }

    /// <summary>Archives a copy of a manifest that a step is about to replace, if someone else has changed it.</summary>
    public void KeepEvidence(ApplyStep step, NodeObservation observed)
    {
        var name = (step as ApplyStep.WriteManifest)?.Pod.PodName ?? (step as ApplyStep.RemoveManifest)?.PodName;
        if (
            observed is { IsCommitted: true, IsFallenBack: false }
            && observed.Target.Pods.Any(pod => pod.PodName == name && !observed.IsWritten(pod))
        )
        {
            _files.ArchiveCopy(paths.Manifest(name!));
        }
    }

    private static IEnumerable<string> FilesIn(string directory) =>
        Directory.Exists(directory) ? Directory.EnumerateFiles(directory, "*", Below) : [];

    /// <summary>The node's last committed revision; null while the node is applying another revision or leaving its cluster.</summary>
    private TargetRevision? Resting() =>
        memory.State is { LastGood: { } good, IsLeaving: false } state && state.Effective == good
            ? FileRepair.TryLoad(() => staged.TryLoad(good))
            : null;

    private bool IsDue()
    {
        if (_compared is { } compared && time.GetElapsedTime(compared) < CompareInterval)
            return false;

        _compared = time.GetTimestamp();
        return _stamps?.Changed != false || time.GetElapsedTime(_read) >= ReadInterval;
    }

    private async Task RepairAsync(CancellationToken cancellationToken)
    {
        (_stamps, _read) = (null, time.GetTimestamp());
        memory.Repair(_files);
        var problems = _repair.Run(node);
        if (_repair.SpareProblem is { } error)
            failures.Notice(SpareActivity, new FailingActivityStatus { Error = error, Remedy = FileRepair.SpareRemedy });
        else
            failures.Succeeded(SpareActivity);

        staged.Forget();
        if (Resting() is { } running && _prepared is { } prepared && prepared.Revision == running.Number)
        {
            RestoreFiles(running);
            if (prepared.Stamps.Changed)
            {
                using var deadline = new TimeoutToken(PreparationLimit, time, cancellationToken);
                await preparation.PrepareAsync(running, deadline.Token);
                _prepared = (running.Number, new FileMetadataSnapshot(PreparedFiles()));
            }
        }

        _stamps = new FileMetadataSnapshot(PreparedFiles().Concat(OtherFiles()));
        if (problems.Count == 0)
            failures.Succeeded(Activity);
        else
            failures.Failed(Activity, string.Join("; ", problems));
    }

    /// <summary>
    /// Restores the node's settings file and the pods' configuration files from the running revision. Manifests and the kubelet's files are
    /// left to the main loop.
    /// </summary>
    private void RestoreFiles(TargetRevision running)
    {
        foreach (var file in running.FilesOf(ComponentNames.Settings).Concat(running.FilesOf(ComponentNames.Keys)))
            _files.Restore(paths.At(file.Path), file.Text);

        foreach (var pod in running.Pods.Where(pod => File.Exists(paths.Manifest(pod.PodName))))
        {
            // Skip a pod whose manifest differs: during a fallback, the manifest and its files may still be those of the failed revision.
            if (ManifestFile.WithoutUid(File.ReadAllText(paths.Manifest(pod.PodName))) != pod.Manifest)
                continue;

            _files.KeepAccess(paths.Manifest(pod.PodName), FileModes.Secret);
            foreach (var file in running.FilesOf(pod.Component))
                _files.Restore(paths.At(file.Path), file.Text, FileModes.Secret, pod.User);
        }
    }

    /// <summary>The files that <see cref="INodeCredentialsPreparer.PrepareAsync"/> writes, except spare copies.</summary>
    private IEnumerable<string> PreparedFiles()
    {
        string[] spares = [paths.SparesOf(paths.StateDirectory).Root, paths.SparesOf(paths.PkiDirectory).Root];
        string[] directories =
        [
            paths.PkiDirectory,
            paths.KubeletPkiDirectory,
            paths.SignersDirectory,
            paths.CredentialsDirectory,
            paths.EncryptionConfigDirectory,
            paths.BinDirectory,
        ];
        return directories
            .SelectMany(FilesIn)
            .Where(file => !spares.Any(root => file.StartsWith(root, StringComparison.Ordinal)))
            .Append(paths.AdminKubeconfig);
    }

    private IEnumerable<string> OtherFiles() =>
        [
            paths.NodeIdentityFile,
            paths.AgentStateFile,
            paths.MembershipFile,
            paths.EvictedNodesFile,
            Path.Combine(paths.EtcdDataDirectory, DataDirectoryOwner.FileName),
            .. Directory.Exists(paths.KubernetesDirectory) ? Directory.EnumerateFiles(paths.KubernetesDirectory) : [],
            .. FilesIn(paths.ConfigDirectory),
            .. memory.State.LastGood is { } good ? FilesIn(paths.Revision(good)) : [],
        ];
}
