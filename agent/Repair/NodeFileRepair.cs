using System.Text.Json;
using Cpctl.Agent.Execution;
using Cpctl.Agent.Planning;
using Cpctl.Agent.State;
using Cpctl.Api.Contract.Configuration;
using Cpctl.Etcd.Client;
using Cpctl.Etcd.Database;
using Cpctl.Etcd.Launch;
using Cpctl.NodeLocal;
using Cpctl.NodeLocal.Kubelets;
using Cpctl.Pki.Credentials;
using Cpctl.Pki.Joining;
using Cpctl.Pki.Sealing;
using Cpctl.Pki.Signers;
using Cpctl.StaticPods.Rendering;

namespace Cpctl.Agent.Repair;

/// <summary>
/// Repairs the files that an agent needs before it can do anything else, from the node's disks alone. The agent runs it at its start and
/// whenever a file changes; the host runs it while there is no agent. The caller must hold the agent's lock. A repair that fails never
/// keeps the others from running.
/// </summary>
public sealed class NodeFileRepair(NodePaths paths, TimeProvider time, Action<string> log)
{
    public const string LostIdentity =
        "node.json is lost and can't be rebuilt: move any remains of it away, run `cpctl reset` and join the node again";

    /// <summary>The state files of the kubelet's CPU and memory managers. A kubelet that can't parse them does not start.</summary>
    private static readonly string[] KubeletCheckpoints = ["cpu_manager_state", "memory_manager_state"];

    private readonly FileRepair _files = new(paths, time, log);
    private readonly List<string> _problems = [];

    /// <summary>Repairs node.json and reads it; null if the node has no usable one. The caller need not hold the agent's lock.</summary>
    public NodeIdentity? Identity() =>
        _files.Keep(
            at => at.NodeIdentityFile,
            NodeIdentity.TryLoad,
            (own, spare) => (own.Name, own.Role, own.ClusterId) == (spare.Name, spare.Role, spare.ClusterId)
        )
            is FileRepairResult.Sound
                or FileRepairResult.Restored
            ? NodeIdentity.TryLoad(paths)
            : RebuildIdentity();

    /// <summary>
    /// Whether this machine was a node before its identity file (node.json) was lost or damaged. False before an install and after a reset.
    /// </summary>
    public bool HadIdentity => Path.Exists(paths.NodeIdentityFile) || LastGood() is not null;

    public bool IsLeaving => FileRepair.TryLoad(() => AgentState.Load(paths)) is { IsLeaving: true };

    /// <summary>Why the last <see cref="Run"/> could not write a spare copy; null if it wrote all.</summary>
    public string? SpareProblem => _files.SpareProblem;

    /// <summary>Repairs the files that the agent needs to start: the node's identity, state, revisions, settings and credentials.</summary>
    /// <returns>What could not be repaired, one sentence each.</returns>
    public IReadOnlyList<string> Run(NodeIdentity node)
    {
        _problems.Clear();
        _files.SpareProblem = null;
        Try(() => Identity());
        Try(() => new AgentStateRepair(paths, node, _files).Run());
        Try(() => new RevisionFileRepair(paths, node, _files).Run(new ManifestDirectory(paths, time).Read()));
        Try(() => Settings(node));
        Try(() => Credentials(node));
        Try(() => SealingKeys(node));
        Try(Member);
        Try(Kubelet);
        Try(() => _files.SetAsideIfDamaged(paths.EvictedNodesFile, new EvictedNodesFile(paths).Read));
        Try(Access);
        return [.. _problems];
    }

    /// <summary>
    /// Repairs the agent's files, and also what the kubelet needs to start an agent: its own files and the agent's manifest.
    /// </summary>
    /// <inheritdoc cref="Run"/>
    public IReadOnlyList<string> RestoreLostAgent(NodeIdentity node)
    {
        Run(node);
        Try(() => StartFiles(node));
        return [.. _problems];
    }

    /// <summary>
    /// Rebuilds node.json from the last good revision. A reset archives the revisions first, so a machine that was reset does not get its
    /// identity back.
    /// </summary>
    private NodeIdentity? RebuildIdentity()
    {
        if (
            LastGood() is not { } good
            || FileRepair.TryLoad(() => StagedRevisionStore.NodeOf(paths, good))
                is not { Name: not null, Ip: not null, Endpoint: not null } staged
        )
        {
            return null;
        }

        var node = staged with
        {
            Endpoint = FileRepair.TryLoad(() => RevisionSettingsFile.TryRead(paths))?.ControlPlaneEndpoint ?? staged.Endpoint,
        };
        _files.SetAside(paths.NodeIdentityFile);
        node.Save(paths);
        log($"rebuilt {paths.OnNode(paths.NodeIdentityFile)} from revision {good}");
        return node;
    }

    private long? LastGood() =>
        FileRepair.TryLoad(() => AgentState.Load(paths))?.LastGood
        ?? FileRepair.TryLoad(() => AgentState.Load(paths.SparesOf(paths.AgentStateFile)))?.LastGood;

    private void Try(Action repair)
    {
        try
        {
            repair();
        }
        catch (Exception e) when (e is not OutOfMemoryException)
        {
            _problems.Add(e.Message);
        }
    }

    private TargetRevision? Staged(NodeIdentity node, long? number) =>
        number is { } known ? new StagedRevisionStore(paths, node).TryLoad(known) : null;

    /// <summary>Whether the node has been installed completely. Before that, files are missing because they are not written yet.</summary>
    private bool IsInstalled => AgentState.Load(paths).LastGood is not null;

    private void Settings(NodeIdentity node)
    {
        var hadDamagedKeys = _files.SetAsideIfDamaged(paths.At(RevisionKeys.FilePath), () => RevisionSettingsFile.KmsEndpoints(paths));
        _files.SetAsideIfDamaged(paths.At(NodeSettings.FilePath), () => RevisionSettingsFile.TryRead(paths));
        var state = AgentState.Load(paths);
        if (state.LastGood is null || (Staged(node, state.Effective) ?? Staged(node, state.LastGood)) is not { } target)
            return;

        // Rewrite missing or damaged settings files. A rollout writes them first, so a missing one was lost and is not still to come.
        if (target.FilesOf(ComponentNames.Settings).Any(file => !File.Exists(paths.At(file.Path))) || hadDamagedKeys)
            RevisionSettingsFile.Write(target, paths);
    }

    private void Credentials(NodeIdentity node)
    {
        // Skip a node without settings: no agent has prepared it yet.
        if (!IsInstalled || RevisionSettingsFile.TryRead(paths) is not { } settings)
            return;

        var lost = new List<string>();
        var pki = PkiSettings.From(settings, node.Endpoint);
        if (new StartupCredentialRepair(node, paths, _files).Repair(pki, lost.Add))
            KubeletRestartRequester.Request(paths);

        if (lost.Count == 0)
            return;

        if (FileRepair.TryLoad(() => SignerSet.TryLoad(paths)) is { } signers)
            NodeCredentials.EnsureControlPlane(signers, pki, node, paths, time, null, RevisionSettingsFile.KmsEndpoints(paths));
        else
            _problems.AddRange(lost.Select(Lost));
    }

    private string Lost(string file) =>
        $"{paths.OnNode(file)} and its spare copy are missing or damaged: run `cpctl reset` on the node and join it again";

    private void SealingKeys(NodeIdentity node)
    {
        if (KeepKey(at => at.MachineSealingKeyFile) == FileRepairResult.Damaged)
            _files.SetAside(paths.MachineSealingKeyFile); // The operator seals the machine's configuration to the next key.

        if (node.Role == NodeRole.ControlPlane && KeepKey(at => at.SealingKeyFile) >= FileRepairResult.Missing && IsInstalled)
            _problems.Add(Lost(paths.SealingKeyFile));

        // Restore a private key from its spare copy whenever they differ, even if both are valid: the node's key for secrets never changes.
        FileRepairResult KeepKey(Func<NodePaths, string> file) =>
            _files.Keep(file, at => Fingerprint(file(at)), (own, spare) => own == spare);

        static string Fingerprint(string file)
        {
            using var key = SealingKey.FromPem(File.ReadAllText(file));
            return key.PublicKey.Fingerprint;
        }
    }

    /// <summary>
    /// Repairs the two files that record the etcd member's identity: membership.json, and a stamp file in the data directory. A damaged
    /// membership.json is archived, and the agent later rebuilds it from the stamp. A lost stamp is rebuilt from membership.json, but only
    /// if etcd's WAL names the same member and cluster.
    /// </summary>
    private void Member()
    {
        _files.SetAsideIfDamaged(paths.MembershipFile, () => MemberIdentity.TryLoad(paths.MembershipFile));
        var data = new DataDirectoryValidator(paths.EtcdDataDirectory);
        if (
            data.TryReadStamp() is { Name: not null }
            || MemberIdentity.TryLoad(paths.MembershipFile) is not { HasStarted: true } identity
            || !MemberId.TryParse(identity.MemberId, out var member)
            || !MemberId.TryParse(identity.ClusterId, out var cluster)
            || WalMetadata.TryRead(paths.EtcdDataDirectory) != new WalMetadata(member, cluster)
        )
        {
            return;
        }

        var stamp = Path.Combine(paths.EtcdDataDirectory, DataDirectoryOwner.FileName);
        _files.SetAside(stamp);
        data.Stamp(identity);

        // Touch membership.json, so that the agent ignores the etcd launcher's earlier refusals to start.
        File.SetLastWriteTimeUtc(paths.MembershipFile, time.GetUtcNow().UtcDateTime);
        log($"restored {paths.OnNode(stamp)}");
    }

    /// <summary>Moves away damaged files that keep the kubelet from starting. systemd retries the kubelet every second.</summary>
    private void Kubelet()
    {
        foreach (var file in KubeletCheckpoints.Select(name => Path.Combine(paths.KubeletDirectory, name)))
            _files.SetAsideIfDamaged(file, () => IsJson(file));

        // Discard a damaged extracted kubelet. systemd then starts the machine's kubelet, and the agent extracts a new copy.
        if (
            File.Exists(paths.KubeletStartedFile)
            && RunningKubeletBinary.Read(File.ReadAllText(paths.KubeletStartedFile)) is { Version: null } started
            && paths.At(started.Path).StartsWith(paths.KubeletProgramsDirectory, StringComparison.Ordinal)
            && !Directory.Exists(paths.KubeletProvedDirectory)
        )
        {
            _files.SetAsideIfDamaged(paths.At(started.Path), () => IsProgram(paths.At(started.Path)));
        }

        static string IsJson(string file)
        {
            JsonDocument.Parse(File.ReadAllBytes(file)).Dispose();
            return file;
        }

        static string? IsProgram(string file)
        {
            using var stream = File.OpenRead(file);
            Span<byte> start = stackalloc byte[4];
            return start[..stream.Read(start)] is [0x7f, (byte)'E', (byte)'L', (byte)'F'] or [(byte)'#', (byte)'!', ..] ? file : null;
        }
    }

    private void Access()
    {
        string[] secret = [paths.SignersDirectory, paths.CredentialsDirectory, paths.EncryptionConfigDirectory, paths.RevisionsDirectory];
        foreach (var directory in secret)
            _files.KeepAccess(directory, FileModes.SecretDirectory);

        // Skip etcd's directory during an adoption: the previous installer's etcd may still use it as another user.
        if (!Directory.Exists(paths.NodeTaskDirectory))
            _files.KeepAccess(paths.EtcdDataDirectory, FileModes.SecretDirectory);

        string[] open =
        [
            paths.KubernetesDirectory,
            paths.ManifestsDirectory,
            paths.PkiDirectory,
            paths.EtcdPkiDirectory,
            paths.StateDirectory,
            paths.BinDirectory,
        ];
        foreach (var directory in open)
            _files.KeepAccess(FileLocation.Real(directory), mode: null);

        string[] files =
        [
            paths.SignersFile,
            paths.MembershipFile,
            paths.AdminKubeconfig,
            paths.KubeletConfigFile,
            paths.KubeletEnvironmentFile,
        ];
        foreach (var file in files)
            _files.KeepAccess(file, FileModes.Secret);

        // cpctl keeps each certificate and its key in a subdirectory named "..*". Leave the rest of the PKI directories alone.
        var stores = new[] { paths.PkiDirectory, paths.EtcdPkiDirectory, paths.KubeletPkiDirectory }.Where(Directory.Exists);
        var pairs = new EnumerationOptions { AttributesToSkip = FileAttributes.ReparsePoint };
        foreach (var pair in stores.SelectMany(store => Directory.EnumerateDirectories(store, "..*", pairs)))
        {
            foreach (var path in Directory.EnumerateFiles(pair).Append(pair))
                _files.KeepAccess(path, mode: null);
        }
    }

    /// <summary>
    /// Restores the kubelet's files and the agent's manifest from the last good revision. Files that match the revision being rolled out
    /// are left alone, because this repair can also run in the gap between the old and the new agent.
    /// </summary>
    private void StartFiles(NodeIdentity node)
    {
        var state = AgentState.Load(paths);
        if (Staged(node, state.LastGood) is not { } good)
            return;

        TargetRevision[] accepted = Staged(node, state.Desired) is { } desired ? [good, desired] : [good];

        // Skip the kubelet's files while new ones are being tested: the host's guard script restores the last verified ones.
        var isRestored = false;
        foreach (var file in Directory.Exists(paths.KubeletProvedDirectory) ? [] : good.KubeletFiles)
        {
            var versions = accepted.SelectMany(revision => revision.KubeletFiles).Where(other => other.Path == file.Path);
            if (!versions.Any(version => Holds(paths.At(file.Path), version.Text)))
                isRestored |= _files.Restore(paths.At(file.Path), file.Text);
        }

        if (isRestored)
            KubeletRestartRequester.Request(paths);

        // Don't take the agent's manifest from a failed revision, which may not start an agent.
        var agents = accepted
            .Where(revision => revision == good || revision.Number == state.Effective)
            .Select(revision => revision.Pod(ComponentNames.Agent)!)
            .ToList();
        if (!agents.Exists(pod => Holds(paths.Manifest(pod.PodName), pod.Manifest)))
            _files.Restore(paths.Manifest(agents[0].PodName), agents[0].Manifest);

        static bool Holds(string path, string text) => File.Exists(path) && ManifestFile.WithoutUid(File.ReadAllText(path)) == text;
    }
}
