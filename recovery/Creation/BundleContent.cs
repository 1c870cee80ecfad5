using Cpctl.Agent.State;
using Cpctl.Api.Contract;
using Cpctl.Api.Contract.Resources;
using Cpctl.Etcd.Client;
using Cpctl.Etcd.Launch;
using Cpctl.Etcd.Observation;
using Cpctl.NodeLocal;
using Cpctl.Pki.Signers;
using Cpctl.Recovery.Bundles;
using Cpctl.StaticPods.Rendering;
using Cpctl.StaticPods.RevisionStorage;

namespace Cpctl.Recovery.Creation;

/// <summary>The content of a bundle other than the etcd snapshot.</summary>
internal sealed record BundleContent(BundleClusterIdentity Cluster, SignerSet Signers, IReadOnlyList<BundleInputFile> Parts)
{
    /// <summary>Details of the kubeadm cluster; null if the bundle is from a cluster that cpctl manages.</summary>
    public KubeadmBackupMetadata? Kubeadm { get; init; }

    /// <summary>Collects the cluster's keys and the static pod revision from a control-plane node that cpctl manages.</summary>
    /// <exception cref="CpctlException">Exit code 2: the node's identity and keys do not belong together.</exception>
    public static BundleContent OfOwnNode(NodePaths paths, ClusterView view)
    {
        if (
            NodeIdentity.TryLoad(paths) is not { } identity
            || SignerSet.TryLoad(paths) is not { } signers
            || identity.ClusterId != signers.ClusterId
        )
        {
            throw new CpctlException(
                ExitCode.BadInput,
                "a backup can't be made here",
                $"{paths.NodeIdentityFile} and {paths.SignersFile} do not belong to the same cluster",
                "Create the backup on another control-plane node."
            );
        }

        var (revision, epoch) = (AppliedRevisionReader.Of(paths), MemberIdentity.TryLoad(paths.MembershipFile)?.Epoch);
        var settings = SettingsOf(paths, revision);
        return new(
            new(identity.ClusterId, identity.Endpoint, MemberId.ToText(view.ClusterId), identity.Name, revision, epoch)
            {
                Kubernetes = settings?.Version,
                TrialVersion = settings?.TrialVersion(),
            },
            signers,
            [
                new(BundleLayout.Signers, paths.SignersFile),
                new(BundleLayout.NodeIdentity, paths.NodeIdentityFile),
                .. File.Exists(paths.EncryptionConfigFile)
                    ? (IEnumerable<BundleInputFile>)[new(BundleLayout.EncryptionConfig, paths.EncryptionConfigFile)]
                    : [],
                .. revision is { } number ? FilesOf(paths.Revision(number)) : [],
            ]
        );
    }

    private static ControlPlaneSpec? SettingsOf(NodePaths paths, long? revision)
    {
        try
        {
            return revision is { } number && new RevisionsOnDisk(paths).TryRead(number) is { } read ? NodeSettings.Of(read) : null;
        }
        catch (InvalidDataException)
        {
            return null; // A damaged revision must not prevent a backup.
        }
    }

    private static IEnumerable<BundleInputFile> FilesOf(string directory) =>
        Directory.Exists(directory)
            ? Directory
                .EnumerateFiles(directory, "*", SearchOption.AllDirectories)
                .Order(StringComparer.Ordinal)
                .Select(file => new BundleInputFile(BundleLayout.Revision + Path.GetRelativePath(directory, file), file))
            : [];
}
