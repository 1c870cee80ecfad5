using System.Text.Json;
using Cpctl.Api.Contract;
using Cpctl.Api.Contract.Configuration;
using Cpctl.Api.Contract.Resources;
using Cpctl.Bootstrap.Members;
using Cpctl.Etcd.Client;
using Cpctl.Etcd.Database;
using Cpctl.Etcd.Launch;
using Cpctl.Etcd.Observation;
using Cpctl.NodeLocal;
using Cpctl.NodeLocal.Host;
using Cpctl.Pki.Signers;
using Cpctl.Recovery.Destinations;
using Cpctl.Recovery.Restore;
using Cpctl.Recovery.Restore.Present;

namespace Cpctl.Recovery.InPlace;

/// <summary>Reads the state of the running cluster and the backup; changes nothing.</summary>
internal sealed class InPlaceRestoreObserver(NodeServices services, NodeEtcdAccess etcd, NodeIdentity node)
{
    /// <summary>
    /// The disk space that an in-place restore needs beyond the new etcd data, for etcd's writes in the meantime and its WAL.
    /// </summary>
    private const long Reserve = 512L * 1024 * 1024;

    /// <summary>See <see cref="InPlaceArguments.WithVersions"/>.</summary>
    public bool WithVersions { get; init; }

    /// <exception cref="CpctlException">Exit code 1: this node lacks the cluster's CAs and keys.</exception>
    public Task<InPlaceBackupContent> ContentAsync(OpenedBackup backup, CancellationToken cancellationToken) =>
        BackupErrorTranslator.ExplainAsync(backup.Display, () =>
            Task.Run(() => InPlaceBackupContent.Read(backup.Bundle.Snapshot, Signers().Encryption, cancellationToken), cancellationToken)
        );

    /// <exception cref="CpctlException">Exit code 3: etcd has no quorum. Exit code 1: etcd has no ControlPlane object.</exception>
    public async Task<(InPlaceObservations Situation, InPlacePlan Plan)> ReadAsync(
        OpenedBackup backup,
        InPlaceBackupContent content,
        CancellationToken cancellationToken
    )
    {
        var view = await etcd.ObserveAsync(cancellationToken);
        if (!view.IsLinearizable || view.Leader is null)
        {
            throw new CpctlException(
                ExitCode.Refused,
                "etcd has no quorum",
                view.Problem ?? "there is no leader at the moment",
                "A restore in place needs a working cluster. Start the other control-plane nodes. "
                    + "If they are lost, run `cpctl recover quorum` first."
            );
        }

        var own = view.FindByPeerUrl(EtcdUrls.Peer(node.Ip));
        try
        {
            return await SituationAsync(backup, content, view, own, cancellationToken);
        }
        catch (EtcdException e)
        {
            throw new CpctlException(
                ExitCode.Unreachable,
                "the state of etcd can't be read",
                e.Message,
                "Nothing was changed. Run the same command again.",
                e
            );
        }
    }

    /// <summary>Checks again what may have changed while a restore waited for the grant, or was interrupted.</summary>
    /// <exception cref="CpctlException">Exit code 3: a key was rotated, or this node is leaving; 4: etcd does not answer.</exception>
    public async Task RecheckAsync(OpenedBackup backup, InPlaceBackupContent content, CancellationToken cancellationToken)
    {
        var signers = Signers();
        if (content.ActiveKey != signers.Encryption.Active.Name)
            content = await ContentAsync(backup, cancellationToken);
        var objection = InPlacePreconditions.KeyObjection(signers, backup.Bundle.Signers, content)
            ?? InPlacePreconditions.NodeObjection(await OwnNodeAsync(cancellationToken));
        if (objection is not null)
        {
            var remedy = $"First run `cpctl restore --in-place --abort`. {objection.Remedy}";
            throw new CpctlException(ExitCode.Refused, objection.What, objection.Why, remedy);
        }
    }

    private async Task<ControlPlaneNode?> OwnNodeAsync(CancellationToken cancellationToken)
    {
        try
        {
            var member = etcd.Pool.At(EtcdUrls.Client(node.Ip));
            return await member.GetAsync(WellKnownEtcdKeys.ControlPlaneNodes + node.Name, cancellationToken) is { } stored
                ? JsonSerializer.Deserialize(stored.Value.Span, ApiJson.Default.ControlPlaneNode)
                : null;
        }
        catch (EtcdException e)
        {
            throw new CpctlException(ExitCode.Unreachable, "the state of etcd can't be read", e.Message, "Run the same command again.", e);
        }
    }

    private async Task<(InPlaceObservations Situation, InPlacePlan Plan)> SituationAsync(
        OpenedBackup backup,
        InPlaceBackupContent content,
        ClusterView view,
        ObservedMember? own,
        CancellationToken cancellationToken
    )
    {
        var member = etcd.Pool.At(own?.Info.ClientUrl ?? view.Leader!.Info.ClientUrl!);
        var status = await member.StatusAsync(cancellationToken);
        var stored = await member.GetAsync(WellKnownEtcdKeys.ControlPlane, cancellationToken)
            ?? throw new CpctlException(
                ExitCode.Failed,
                "etcd contains no ControlPlane object",
                WellKnownEtcdKeys.ControlPlane,
                "cpctl did not create this cluster, or it is damaged: restore on a new machine."
            );
        var present = EffectiveSpec.Of(JsonSerializer.Deserialize(stored.Value.Span, ApiJson.Default.ControlPlane)!);
        var nodes = (await member.RangeAsync(WellKnownEtcdKeys.ControlPlaneNodes, null, 10_000, 0, cancellationToken))
            .Values.Select(value => JsonSerializer.Deserialize(value.Value.Span, ApiJson.Default.ControlPlaneNode)!)
            .ToList();
        if (InPlaceEndpointValidator.Objection(node.Endpoint, node.Name, nodes) is { } objection)
            throw objection;
        if (InPlacePreconditions.NodeObjection(nodes.Find(one => one.Metadata.Name == node.Name)) is { } leaving)
            throw leaving;
        var revision = Math.Max(status.Revision, stored.ModRevision);
        var situation = new InPlaceObservations
        {
            ClusterId = node.ClusterId,
            Signers = Signers(),
            Revision = revision,
            EtcdVersion = status.Version,
            Version = present.Spec.Version,
            IsVoter = own is { IsVoter: true, IsHealthy: true },
            Others = [.. view.Voters.Where(other => other.Id != own?.Id).Select(other => other.Info.Display).Order(StringComparer.Ordinal)],
            Manifest = backup.Bundle.Report.Manifest,
            BackupSigners = backup.Bundle.Signers,
            BackupVersion = backup.Facts.ControlPlane.Spec.Version,
            Content = content,
            MissingKms = await KmsAvailability.MissingAsync(Signers().Encryption, services.Time, cancellationToken),
            Needed = (backup.Bundle.DataBytes * 11 / 10) + Reserve,
            Free = services.Host.FreeBytes(services.Paths.EtcdDataDirectory),
            StateFree = services.Host.FreeBytes(services.Paths.StateDirectory),
        };
        var older = RestoreVersionRollback.Of(backup.Facts.ControlPlane, situation.Manifest.Snapshot.EtcdVersion, present.Spec);
        var versions = WithVersions ? older : null;
        if (versions?.Objection(present.Spec.Version) is { } tooOld)
            throw tooOld;
        var epoch =
            new[]
            {
                present.Status?.Etcd?.Epoch ?? 1,
                MemberIdentity.TryLoad(services.Paths.MembershipFile)?.Epoch ?? 1,
                backup.Facts.Epoch,
            }.Max() + 1;
        return (
            situation,
            new InPlacePlan(
                epoch,
                [.. nodes.Where(one => one.Spec.Role != NodeRoles.ControlPlane).Select(one => one.Metadata.Name ?? "")],
                older?.Kubernetes ?? (situation.BackupVersion == situation.Version ? null : situation.BackupVersion),
                InPlacePlanText.RevivedAccess(content.Compared, await SecurityObjectHashes.TryReadAsync(member, cancellationToken))
            )
            {
                SpecProblems = InPlaceControlPlaneMerger.Problems(stored.Value.Span, content.ControlPlane, versions),
                Versions = versions,
                VersionNote = versions?.Describe(situation.Version, situation.EtcdVersion)
                    ?? (older is not null ? $"With --with-versions, the cluster would also return to {older.Kubernetes}." : null)
                    ?? (present.Spec.TrialVersion() is { } tried ? $"The trial of {tried} continues." : null),
            }
        );
    }

    /// <exception cref="CpctlException">Exit code 1: this node has no file with the cluster's CAs and keys.</exception>
    public SignerSet Signers() =>
        SignerSet.TryLoad(services.Paths)
        ?? throw new CpctlException(
            ExitCode.Failed,
            "this node has no signers",
            $"{services.Paths.SignersFile} is missing",
            "Run the command on another control-plane node."
        );
}

/// <summary>The expected outcome of an in-place restore.</summary>
/// <param name="Epoch">The epoch of the restored etcd, a number that grows with every restore and quorum recovery.</param>
/// <param name="Workers">The names of the worker nodes.</param>
/// <param name="OtherVersion">The backup's Kubernetes version, if it differs from the running one.</param>
/// <param name="RevivedAccess">A warning about what the restore brings back, such as revoked permissions and finished Jobs.</param>
internal sealed record InPlacePlan(long Epoch, IReadOnlyList<string> Workers, string? OtherVersion, string RevivedAccess)
{
    /// <summary>The highest etcd revision that the cluster is known to have reached.</summary>
    public long Above { get; init; }

    /// <summary>The Kubernetes and etcd versions to which the restore downgrades the cluster; null if there is no downgrade.</summary>
    public RestoreVersionRollback? Versions { get; init; }

    /// <summary>A note for the user about the Kubernetes and etcd versions; null if none is needed.</summary>
    public string? VersionNote { get; init; }

    /// <summary>Why the operator will refuse the spec after the restore; empty if it is valid.</summary>
    public IReadOnlyList<ConfigProblem> SpecProblems { get; init; } = [];
}
