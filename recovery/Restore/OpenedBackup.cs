using System.Globalization;
using Cpctl.Api.Contract;
using Cpctl.Api.Contract.Configuration;
using Cpctl.Api.Contract.Text;
using Cpctl.Bootstrap.Install;
using Cpctl.Bootstrap.Members;
using Cpctl.Etcd.Client;
using Cpctl.Etcd.Database;
using Cpctl.Etcd.Restoration;
using Cpctl.NodeLocal;
using Cpctl.NodeLocal.Registries;
using Cpctl.Pki.Signers;
using Cpctl.Recovery.Bundles;
using Cpctl.Recovery.Destinations;
using Cpctl.Recovery.PointsInTime;
using Cpctl.Recovery.Reading;
using Cpctl.StaticPods.ExtraFiles;
using Cpctl.StaticPods.Rendering;
using Cpctl.StaticPods.RevisionStorage;

namespace Cpctl.Recovery.Restore;

/// <summary>The verified, open bundle to restore, and the facts read from its snapshot.</summary>
internal sealed record OpenedBackup(OpenedBundle Bundle, ControlPlaneInSnapshot Facts) : IClusterRestoreSource
{
    public string Display => Bundle.Display;

    public IReadOnlyList<EtcdMemberListEntry> Members => MembersOf(Bundle.Report.Snapshot!.Database.Members, Facts);

    public CaKeyRing EtcdAuthorities => Bundle.Signers.Etcd;

    public IReadOnlyList<string> KmsEndpoints => Bundle.Signers.Encryption.KmsEndpoints;

    public void SaveSigners(NodePaths paths) => Bundle.Signers.Save(paths);

    public DockerConfigCredentials? RegistryCredentials => BackupSecretReader.RegistryCredentials(Facts, Bundle.Signers.Encryption);

    public string Plan(BootstrapRequestResolver.BootstrapInput request) => RestorePlanText.Of(request, this);

    public IReadOnlyList<RevisionFile> SourcedFiles { get; private init; } = [];

    /// <summary>Warnings of a failed change, and of each namespace and CRD that is being deleted at the restored point in time.</summary>
    public IReadOnlyList<string> Warnings { get; private init; } = [];

    public void Build(RestoredSpec spec, string directory, RestoredMember member, CancellationToken cancellationToken)
    {
        var bump = new RevisionBump(RestoredDirBuilder.Bump, Above: spec.HighestEtcdRevision);
        RestoredDirBuilder.Build(Bundle.Snapshot, directory, member, bump, new RestoreEtcdKeyEditor(Facts, spec).Edit, cancellationToken);
    }

    /// <exception cref="CpctlException">
    /// Exit code 2: the file can't be read, or no key was given. Exit code 1: it is damaged, or encrypted to other keys.
    /// </exception>
    public static async Task<OpenedBackup> OpenAsync(
        BackupOpenDependencies access,
        BackupSource source,
        CancellationToken cancellationToken
    )
    {
        var (path, bundle) = (source.Location, await OpenBundleAsync(access, source, cancellationToken));
        try
        {
            return !bundle.IsOfKubeadm
                ? await ReadAsync(path, bundle, cancellationToken)
                : throw new CpctlException(
                    ExitCode.BadInput,
                    $"{path} can't be restored into a running cluster",
                    "it is a bundle of a cluster of kubeadm",
                    "Restore it on a bare machine, without --in-place."
                );
        }
        catch
        {
            bundle.Dispose();
            throw;
        }
    }

    /// <summary>
    /// Opens a bundle of any cluster. A directory is accepted only with --at. Otherwise a script's "$DIR/$FILE" with an empty FILE would
    /// restore the latest backup by accident.
    /// </summary>
    /// <exception cref="CpctlException">As <see cref="OpenAsync"/>.</exception>
    public static Task<OpenedBundle> OpenBundleAsync(
        BackupOpenDependencies access,
        BackupSource source,
        CancellationToken cancellationToken
    ) =>
        source.At is not null || BackupRepository.IsBundle(source.Location)
            ? PointInTimeReader.OpenAsync(access, source, cancellationToken)
            : throw new CpctlException(
                ExitCode.BadInput,
                $"{source.Location} is not a bundle",
                "it is a location of backups, and no moment was given",
                $"Add --at with a time, a revision or latest, or specify a bundle. `cpctl backup list {source.Location}` shows both."
            );

    /// <exception cref="CpctlException">Exit code 1: the bundle is not of a cpctl cluster.</exception>
    public static Task<OpenedBackup> ReadAsync(string path, OpenedBundle bundle, CancellationToken cancellationToken) =>
        BackupErrorTranslator.ExplainAsync(path, () => Task.FromResult(Read(bundle, cancellationToken)));

    /// <summary>
    /// Returns the bundle's etcd members plus the control-plane nodes at the restored point in time. The bundle's list alone may be
    /// outdated: segments do not record etcd's members, and all nodes may have been replaced since the bundle was taken. Where spares are
    /// in use, any worker may have been promoted later.
    /// </summary>
    internal static IReadOnlyList<EtcdMemberListEntry> MembersOf(
        IReadOnlyList<EtcdMemberListEntry> bundled,
        ControlPlaneInSnapshot facts
    ) =>
        [
            .. bundled,
            .. from node in facts.ControlPlane.Spec.ControlPlane is null ? facts.ControlPlaneNodes : facts.Nodes
            where IpAddressRules.TryParse(node.Spec.Ip, out _)
            let url = EtcdUrls.Client(node.Spec.Ip)
            where !bundled.Any(member => !member.IsLearner && member.ClientUrls.Contains(url, StringComparer.OrdinalIgnoreCase))
            select new EtcdMemberListEntry(0, node.Metadata.Name ?? "", [], [url], IsLearner: false),
        ];

    /// <summary>Reads the <see cref="Facts"/> and the <see cref="Warnings"/> in one pass over the snapshot.</summary>
    internal static (ControlPlaneInSnapshot Facts, string[] Warnings) ReadFacts(OpenedBundle bundle, CancellationToken cancellationToken)
    {
        var deletions = new List<string>();
        var facts = ControlPlaneInSnapshot.Read(bundle.Snapshot, TerminatingObjectFinder.Collect(bundle, deletions), cancellationToken);
        return (facts, [.. FailedChangeWarning.Of(facts), .. deletions]);
    }

    private static OpenedBackup Read(OpenedBundle bundle, CancellationToken cancellationToken)
    {
        var (facts, warnings) = ReadFacts(bundle, cancellationToken);
        var backup = new OpenedBackup(bundle, facts) { Warnings = warnings };
        return backup with { SourcedFiles = backup.Sourced(cancellationToken) };
    }

    private IReadOnlyList<RevisionFile> Sourced(CancellationToken cancellationToken) =>
        FileSourceReader.UsedBy(Facts.ControlPlane.Spec).Count > 0 && NewestRevision(cancellationToken) is { } revision
            ? FileSourceReader.OfRevision(revision, Facts.ControlPlane.Spec)
            : [];

    /// <summary>
    /// Returns the backup's newest revision (static pod manifests and configuration), read from its Secret in the etcd snapshot. A Secret
    /// that a KMS has encrypted can't be read here. In that case the result is the revision that ran on the node that made the backup,
    /// which the backup holds as a separate file.
    /// </summary>
    private Revision? NewestRevision(CancellationToken cancellationToken) =>
        Bundle.Signers.Encryption.KmsEndpoints.Count == 0
            ? BackupSecretReader.Revision(Bundle.Snapshot, Facts.LatestRevision, Bundle.Signers.Encryption, cancellationToken)
        : Bundle.File(BundleLayout.PublishedRevision) is { } published ? RevisionJson.Read(published)
        : null;

    public void Dispose() => Bundle.Dispose();
}
