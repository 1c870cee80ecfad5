using System.Globalization;
using Cpctl.Api.Contract;
using Cpctl.Api.Contract.Configuration;
using Cpctl.Api.Contract.Resources;
using Cpctl.Bootstrap.Install;
using Cpctl.Etcd.Client;
using Cpctl.Etcd.Database;
using Cpctl.Etcd.Restoration;
using Cpctl.NodeLocal;
using Cpctl.NodeLocal.Registries;
using Cpctl.Pki.Import;
using Cpctl.Pki.Signers;
using Cpctl.Recovery.Bundles;
using Cpctl.Recovery.Destinations;
using Cpctl.StaticPods.Rendering;

namespace Cpctl.Recovery.Restore.Foreign;

/// <summary>An open etcd snapshot of a cluster that cpctl did not create, with the supplied files, verified to fit together.</summary>
internal sealed class ExternalClusterSnapshot : IClusterRestoreSource
{
    private readonly IByteSource _file;
    private readonly SnapshotReport _report;
    private readonly string _prefix;
    private readonly IReadOnlyList<EncryptionKey> _keys;

    private ExternalClusterSnapshot(
        IByteSource file,
        SnapshotReport report,
        ForeignSnapshotContent facts,
        string prefix,
        IReadOnlyList<EncryptionKey> keys,
        SignerSet signers
    ) => (_file, _report, Facts, _prefix, _keys, Signers) = (file, report, facts, prefix, keys, signers);

    public ForeignSnapshotContent Facts { get; }

    public SignerSet Signers { get; }

    /// <summary>Lines that say how the restored spec differs from the old cluster's settings.</summary>
    public IReadOnlyList<string> Notes { get; private init; } = [];

    public long Revision => _report.Database.Revision;

    /// <summary>The number of etcd keys that exist in the snapshot, and their total size including their values.</summary>
    public (long Keys, long Bytes) Live => (_report.Database.Keys, _report.Database.Types.Sum(type => type.Bytes));

    public string Display =>
        string.Create(
            CultureInfo.InvariantCulture,
            $"an etcd snapshot, revision {Revision}, hash {_report.Database.Hash:x}, "
                + $"from the cluster with the CA {Signers.Cluster.Active.Pin}"
        );

    /// <summary>The cluster-wide settings of the old etcd, such as enabled authentication, that the restored etcd will not have.</summary>
    public IReadOnlyList<string> Modes => _report.Database.Modes;

    public IReadOnlyList<EtcdMemberListEntry> Members => _report.Database.Members;

    public CaKeyRing EtcdAuthorities => Signers.Etcd;

    /// <summary>The KMS plugins that the restore needs. Always empty, because Secrets are decrypted with the supplied local keys.</summary>
    public IReadOnlyList<string> KmsEndpoints => [];

    /// <summary>
    /// Saves the cluster's CAs and keys on this node, unless an interrupted run already did. Every run generates a new cluster id and
    /// encryption key, so saving again would replace those that the interrupted run has used.
    /// </summary>
    public void SaveSigners(NodePaths paths)
    {
        if (SignerSet.TryLoad(paths)?.Cluster.Active.Fingerprint != Signers.Cluster.Active.Fingerprint)
            Signers.Save(paths);
    }

    public string Plan(BootstrapRequestResolver.BootstrapInput request) => ExternalClusterRestorePlanText.Of(request, this);

    /// <summary>
    /// The component files from Secrets and ConfigMaps. Empty, because <see cref="ConfigFile.ReadForeignClusterAsync"/>
    /// rejects a configuration that names any.
    /// </summary>
    public IReadOnlyList<RevisionFile> SourcedFiles => [];

    public DockerConfigCredentials? RegistryCredentials => null;

    public void Build(RestoredSpec spec, string directory, RestoredMember member, CancellationToken cancellationToken)
    {
        var editor = new ForeignEtcdKeyEditor(
            Facts.RestoredOn(spec.Node?.Name),
            new EtcdPrefixMapper(_prefix),
            new EtcdValueDecryptor(_keys)
        );
        RestoredDirBuilder.Build(_file, directory, member, new RevisionBump(RestoredDirBuilder.Bump), editor.Edit, cancellationToken);
    }

    /// <summary>Closes the snapshot's file, unless it belongs to a bundle, which stays open.</summary>
    public void Dispose() => (_file as FileByteSource)?.Dispose();

    /// <summary>Reads the snapshot in a bundle of a kubeadm cluster.</summary>
    /// <exception cref="CpctlException">Exit code 2: the spec or the keys do not fit the data.</exception>
    public static Task<ExternalClusterSnapshot> OfBundleAsync(
        string path,
        OpenedBundle bundle,
        KubeadmBundle kubeadm,
        CancellationToken cancellationToken
    ) => BackupErrorTranslator.ExplainAsync(path, () =>
        {
            var (report, spec, keys) = (bundle.Report.Snapshot!, kubeadm.ControlPlane.Spec, kubeadm.Encryption.Keys);
            var facts = ForeignSnapshotContent.Read(bundle.Snapshot, EtcdPrefix.Of(spec), keys, cancellationToken) with
            {
                Kubeadm = kubeadm.Original,
            };
            Require(
                ForeignConfigurationCheck.Problems(
                    facts,
                    report.Database.WrittenFor,
                    spec,
                    "the backup's spec",
                    BundleLayout.EncryptionConfig
                )
            );
            return Task.FromResult(
                new ExternalClusterSnapshot(bundle.Snapshot, report, facts, EtcdPrefix.Of(spec), keys, bundle.Signers)
                {
                    Notes =
                    [
                        .. kubeadm.Differences.Select(line => $"Changed by the patch: {line}"),
                        .. bundle.Report.Manifest.Kubeadm!.LeftOut.Select(setting => $"Left out: {setting}"),
                    ],
                }
            );
        });

    /// <param name="path">The snapshot, or the database of a stopped member.</param>
    /// <exception cref="CpctlException">
    /// Exit code 2: inputs are missing or do not fit; all problems are listed at once. Exit code 1: the snapshot is damaged.
    /// </exception>
    public static Task<ExternalClusterSnapshot> OpenAsync(
        string path,
        ExternalClusterRestoreArguments given,
        ControlPlaneSpec spec,
        TimeProvider time,
        CancellationToken cancellationToken
    ) => BackupErrorTranslator.ExplainAsync(path, async () =>
        {
            if (BackupFileReader.KindOf(path) != BackupFileKind.Snapshot)
            {
                throw new CpctlException(
                    ExitCode.BadInput,
                    "--pki works only with a plain etcd snapshot",
                    $"{path} is a bundle, or encrypted like one",
                    "Omit --pki and --config: a bundle contains its own."
                );
            }

            var report = await SnapshotFileInspector.InspectAsync(path, cancellationToken);
            if (!report.IsIntact)
                throw new InvalidDataException($"it is damaged: {report.Damage.First().What}");
            RevisionOverflowGuard.Raise(report.Database.LastRevision, RestoredDirBuilder.Bump);
            var pki = KubeadmPkiReader.Read(given.Pki, time.GetUtcNow());
            var encryption = Encryption(given.EncryptionConfig);
            var prefix = EtcdPrefix.Of(spec);
            var file = new FileByteSource(path);
            try
            {
                var facts = ForeignSnapshotContent.Read(file, prefix, encryption.Keys, cancellationToken);
                Require([
                    .. pki.Problems,
                    .. encryption.Problems,
                    .. ForeignConfigurationCheck.Problems(facts, report.Database.WrittenFor, spec, given.Config, given.EncryptionConfig),
                ]);
                var signers = pki.ToSigners(facts.SecretKeys, PkiSettings.From(spec, spec.ControlPlaneEndpoint ?? ""), time);
                return new ExternalClusterSnapshot(file, report, facts, prefix, encryption.Keys, signers);
            }
            catch
            {
                file.Dispose();
                throw;
            }
        });

    private static ImportedEncryptionKeys Encryption(string? file)
    {
        if (file is null)
            return ImportedEncryptionKeys.None;
        try
        {
            return EncryptionConfigReader.Parse(file, File.ReadAllText(file));
        }
        catch (Exception e) when (e is IOException or UnauthorizedAccessException)
        {
            return new ImportedEncryptionKeys([], [e.Message]);
        }
    }

    private static void Require(IReadOnlyList<string> problems)
    {
        if (problems.Count == 0)
            return;
        throw new CpctlException(
            ExitCode.BadInput,
            "the cluster can't be restored from these files",
            string.Join('\n', problems),
            "Correct the listed problems, then run the same command again. Nothing was changed."
        );
    }
}
