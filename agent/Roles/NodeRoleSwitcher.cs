using Cpctl.Agent.Execution;
using Cpctl.Agent.Slots;
using Cpctl.Agent.State;
using Cpctl.Api.Contract.Configuration;
using Cpctl.NodeLocal;
using Cpctl.NodeLocal.Cri;
using Cpctl.NodeLocal.Registries;
using Cpctl.Pki.Credentials;
using Cpctl.Pki.Signers;
using Cpctl.StaticPods.Rendering;
using Cpctl.StaticPods.RevisionStorage;

namespace Cpctl.Agent.Roles;

/// <summary>
/// Replaces a node's identity, keys, revision and agent with those of its new role (worker or control plane). The files are staged in a
/// folder, and writing its node.json last commits the change. Every agent finishes a committed change as soon as it has the node's lock, so
/// a power loss leaves the node in one role or the other.
/// </summary>
internal sealed class NodeRoleSwitcher(NodePaths paths, TimeProvider time)
{
    private const string Phase = "role";

    /// <summary>The staged files, in the same layout as on a node.</summary>
    public NodePaths Staging { get; } = new(paths.NextRoleDirectory);

    public bool HasBegun => Directory.Exists(Staging.Root);

    private string RevisionFile => Path.Combine(Staging.Root, RevisionsOnDisk.SourceName);

    public void Begin() => DirectoryCreator.Ensure(Staging.Root, FileModes.SecretDirectory);

    public void Discard() => FileShredder.Destroy(Staging.Root);

    /// <summary>
    /// Commits a role change whose credentials are staged. It first pulls the agent's image, without which no agent could start.
    /// </summary>
    public async Task CommitAsync(NodeIdentity next, Revision revision, ICri cri, CancellationToken cancellationToken)
    {
        var agent = NodePlaceholders.Fill(revision, next, ApiServerPortSwitch.First).Single(IsAgent);
        foreach (var image in PodStartRequirements.Read(agent.Text).Images)
        {
            if (await cri.TryGetImageAsync(image, cancellationToken) is null)
                await new ImagePuller(cri, paths.RegistryCredentialsFile).PullAsync(image, cancellationToken);
        }

        Commit(next, revision);
    }

    internal void Commit(NodeIdentity next, Revision revision)
    {
        AtomicFile.Write(RevisionFile, RevisionJson.Write(revision), FileModes.Secret);
        next.Save(Staging);
    }

    /// <summary>Finishes a committed change. The caller holds the agent's lock, and runs nothing else. It can be repeated.</summary>
    /// <returns>The node's new identity; null if no change is committed.</returns>
    public NodeIdentity? Finish()
    {
        if (NodeIdentity.TryLoad(Staging) is not { } next)
            return null;

        var revision = RevisionJson.Read(File.ReadAllBytes(RevisionFile));
        var settings = PkiSettings.From(NodeSettings.Of(revision), next.Endpoint);
        ForgetRevisions(revision.Number);
        if (next.Role == NodeRole.Worker)
            DemotedNodeCredentialCleaner.Install(settings, next, Staging, paths);
        else
            InstallSigners(settings, next, revision);

        // Save the spare copy of node.json first: after a crash between the two writes, the file repair trusts the spare copy's role.
        next.Save(paths.SparesOf(paths.NodeIdentityFile));
        next.Save(paths);
        ReplaceAgent(next, revision);
        using (var journal = new PhaseJournal(paths.AgentJournal, time))
            journal.Append(Phase, next.Role == NodeRole.Worker ? "demote the node" : "promote the node", PhaseJournalState.Done);

        AtomicFile.Delete(Staging.NodeIdentityFile);
        Discard();
        return next;
    }

    /// <summary>Clears the node's revision history, because workers and control-plane nodes number their revisions separately.</summary>
    private void ForgetRevisions(long desired)
    {
        var spares = paths.SparesOf(paths.AgentStateFile);
        var before = FileRepair.TryLoad(() => AgentState.Load(paths)) ?? new AgentState();
        var state = new AgentState
        {
            Desired = desired,
            Retry = before.Retry,
            Restart = before.Restart,
            Restarted = before.Restarted,
            RenewedCertificates = before.RenewedCertificates,
            RegisteredNode = before.RegisteredNode,
            Pool = before.Pool,
            PoolKubelet = before.PoolKubelet,
            Registries = before.Registries,
            CredentialsVersion = before.CredentialsVersion,
            Epoch = before.Epoch,
        };
        DirectoryCreator.Ensure(spares.Root, FileModes.SecretDirectory);
        state.Save(spares);
        state.Save(paths);

        // Shred the control plane's revisions, because they can contain passwords and keys from Secrets.
        foreach (var directory in new[] { paths.RevisionsDirectory, spares.RevisionsDirectory, paths.ConfigDirectory })
            FileShredder.Destroy(directory);
        foreach (var file in new[] { paths.ControlPlaneFile, paths.EvictedNodesFile, paths.AdministratorsMarker })
            File.Delete(file);
    }

    private void InstallSigners(PkiSettings settings, NodeIdentity next, Revision revision)
    {
        var signers = SignerSet.TryLoad(Staging) ?? throw new InvalidDataException($"{Staging.SignersFile} is missing");
        signers.Save(paths);
        AtomicFile.Write(paths.SealingKeyFile, File.ReadAllText(Staging.SealingKeyFile), FileModes.Secret);
        NodeCredentials.EnsureControlPlane(signers, settings, next, paths, time, null, RevisionKeys.Of(revision)?.KmsEndpoints ?? []);
    }

    private static bool IsAgent(RevisionFile file) => file is { Component: ComponentNames.Agent, IsManifest: true };

    /// <summary>Replaces the agent's pod, whose mounts and capabilities depend on the role.</summary>
    private void ReplaceAgent(NodeIdentity next, Revision revision)
    {
        var staged = new StagedRevisionStore(paths, next);
        staged.Stage(revision, ApiServerPortSwitch.First, previous: null);
        var target = staged.TryLoad(revision.Number)!;
        RevisionSettingsFile.Write(target, paths);
        var (manifests, agent) = (new ManifestDirectory(paths, time), target.Pod(ComponentNames.Agent)!);
        if (manifests.Read().Any(manifest => manifest.PodName == agent.PodName && manifest.Text != agent.Manifest))
        {
            // The new agent pod would have the old pod's name. The kubelet reuses a name only after ten seconds, and has no API proxy
            // meanwhile. So name the pod after the unused revision 0; it is later replaced as in a rollout.
            var source = revision.Content.Files.Single(IsAgent);
            var interim = NodePlaceholders.Fill(source, next, ApiServerPortSwitch.First, componentRevision: 0);
            agent = agent with { PodName = Path.GetFileNameWithoutExtension(interim.Path), Manifest = interim.Text };
        }

        manifests.Write(agent);
        foreach (var old in manifests.Read().Where(manifest => manifest.PodName != agent.PodName))
            manifests.Remove(old.PodName);
    }
}
