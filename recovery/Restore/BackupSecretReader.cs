using System.Text;
using System.Text.Json;
using Cpctl.Api.Contract.Resources;
using Cpctl.Bootstrap.Members;
using Cpctl.Cluster.Registries;
using Cpctl.Etcd.Database;
using Cpctl.Etcd.Restoration;
using Cpctl.NodeLocal.Registries;
using Cpctl.Pki.Signers;
using Cpctl.Recovery.Restore.Foreign;
using Cpctl.StaticPods.Rendering;
using Cpctl.StaticPods.RevisionStorage;

namespace Cpctl.Recovery.Restore;

/// <summary>Reads from a backup the Secrets that the first static pods need before an API server is up.</summary>
internal static class BackupSecretReader
{
    /// <summary>
    /// Reads a static pod revision from the backup's etcd snapshot. The revision holds the files that components got from Secrets and
    /// ConfigMaps, even ones deleted since.
    /// </summary>
    /// <returns>Null when there is none.</returns>
    /// <exception cref="InvalidDataException">The backup or the revision is damaged, or no key decrypts it.</exception>
    public static Revision? Revision(IByteSource snapshot, long number, EncryptionKeys keys, CancellationToken cancellationToken) =>
        Find(snapshot, RevisionSecret.NameOf(number), keys, cancellationToken) is { } secret ? RevisionSecret.Read(secret) : null;

    /// <returns>Null if the credentials are absent, KMS-encrypted or invalid. A pull that needs them reports the problem.</returns>
    public static DockerConfigCredentials? RegistryCredentials(ControlPlaneInSnapshot facts, EncryptionKeys keys)
    {
        if (facts.RegistryCredentials is not { } stored)
            return null;

        try
        {
            var key = Encoding.UTF8.GetBytes(ControlPlaneInSnapshot.RegistryCredentialsKey);
            return RegistryCredentialsSecret.Read(
                Open(RegistryCredentialsSecret.Name, key, stored.Span, new EtcdValueDecryptor([.. keys.All]))
            );
        }
        catch (Exception e) when (e is InvalidDataException or JsonException)
        {
            return null;
        }
    }

    internal static Secret Open(string name, ReadOnlySpan<byte> key, ReadOnlySpan<byte> value, EtcdValueDecryptor decryptor)
    {
        var plain = EncryptionPrefix.Of(value) is not { } encrypted
            ? value
            : decryptor.Open(encrypted, key, value).Content
                ?? throw new InvalidDataException($"no key of the backup decrypts Secret {RevisionSecret.Namespace}/{name}");
        return new Secret
        {
            Metadata = new ObjectMeta { Name = name },
            Data = StoredObjectReader.SecretData(plain),
        };
    }

    /// <summary>Reads a Secret of cpctl's namespace; null if there is none.</summary>
    internal static Secret? Find(IByteSource snapshot, string name, EncryptionKeys keys, CancellationToken cancellationToken)
    {
        var (place, decryptor) = ($"{WellKnownEtcdKeys.Secrets}{RevisionSecret.Namespace}/{name}", new EtcdValueDecryptor([.. keys.All]));
        Secret? secret = null;
        SnapshotKeyReader.Visit(
            snapshot,
            (key, value) =>
            {
                if (WellKnownEtcdKeys.Is(key, place))
                    secret = Open(name, key, value, decryptor);
            },
            cancellationToken
        );
        return secret;
    }
}
