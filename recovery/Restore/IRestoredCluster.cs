using Cpctl.Api.Node;
using Cpctl.Api.Node.Registries;
using Cpctl.Bootstrap.Install;
using Cpctl.Etcd.Client;
using Cpctl.Etcd.Restoration;
using Cpctl.Pki.Signers;
using Cpctl.StaticPods.Revisions;

namespace Cpctl.Recovery.Restore;

/// <summary>A cluster that is brought back on a bare machine: its keys and its data, checked and held open.</summary>
internal interface IRestoredCluster : IDisposable
{
    /// <summary>Names what it is brought back from, and no other one.</summary>
    string Display { get; }

    /// <summary>Of the old cluster's etcd.</summary>
    IReadOnlyList<MemberInfo> Members { get; }

    /// <summary>The authorities of its etcd.</summary>
    AuthorityKeyRing EtcdAuthorities { get; }

    /// <summary>Of the KMS plugins that its keys need.</summary>
    IReadOnlyList<string> KmsEndpoints { get; }

    /// <summary>Puts its keys on this machine. Repeated, it leaves what the first time made.</summary>
    void SaveSigners(NodePaths paths);

    /// <summary>With which its nodes pulled images; null when they are not known.</summary>
    CredentialsFile? RegistryCredentials { get; }

    /// <summary>What is about to be done, for a person.</summary>
    string Plan(BootstrapRequest.Resolved request);

    /// <summary>What components had from Secrets and ConfigMaps: their first pods need it before an API serves these.</summary>
    IReadOnlyList<RevisionFile> SourcedFiles { get; }

    /// <summary>Makes the data of the new cluster's first member.</summary>
    /// <param name="spec">What the new machine changes.</param>
    /// <param name="directory">etcd's --data-dir; must not be there, or be empty.</param>
    /// <exception cref="InvalidDataException">The backup is damaged.</exception>
    /// <exception cref="IOException">It can't be read, or the directory not be written.</exception>
    void Build(RestoredSpec spec, string directory, FirstMember member, CancellationToken cancellationToken);
}
