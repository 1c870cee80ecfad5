using Cpctl.Bootstrap.Install;
using Cpctl.Etcd.Client;
using Cpctl.Etcd.Restoration;
using Cpctl.NodeLocal;
using Cpctl.NodeLocal.Registries;
using Cpctl.Pki.Signers;
using Cpctl.StaticPods.Rendering;

namespace Cpctl.Recovery.Restore;

/// <summary>A cluster to restore on a bare machine: its keys and data, verified and held open.</summary>
internal interface IClusterRestoreSource : IDisposable
{
    /// <summary>A description that uniquely identifies the backup.</summary>
    string Display { get; }

    IReadOnlyList<EtcdMemberListEntry> Members { get; }

    /// <summary>The CAs of the old cluster's etcd.</summary>
    CaKeyRing EtcdAuthorities { get; }

    /// <summary>The endpoints of the KMS plugins that the cluster's keys need.</summary>
    IReadOnlyList<string> KmsEndpoints { get; }

    /// <summary>Saves the cluster's CAs and keys on this machine. Calling it again does not change the saved keys.</summary>
    void SaveSigners(NodePaths paths);

    /// <summary>The credentials with which the cluster's nodes pulled images; null if unknown.</summary>
    DockerConfigCredentials? RegistryCredentials { get; }

    /// <summary>Formats the description of what the restore will do, for the user to confirm.</summary>
    string Plan(BootstrapRequestResolver.BootstrapInput request);

    /// <summary>The files that control-plane components got from Secrets and ConfigMaps, and need before the API is up.</summary>
    IReadOnlyList<RevisionFile> SourcedFiles { get; }

    /// <summary>Builds the etcd data directory of the restored cluster's first member.</summary>
    /// <param name="spec">The settings that change on the new machine.</param>
    /// <param name="directory">etcd's --data-dir; must be absent or empty.</param>
    /// <exception cref="InvalidDataException">The backup is damaged.</exception>
    /// <exception cref="IOException">The backup can't be read, or the directory can't be written.</exception>
    void Build(RestoredSpec spec, string directory, RestoredMember member, CancellationToken cancellationToken);
}
