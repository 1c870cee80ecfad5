using System.Text;
using Cpctl.Etcd.Database;
using Cpctl.Etcd.Restoration;
using Cpctl.Pki.Signers;
using Cpctl.Recovery.Restore.Present;

namespace Cpctl.Recovery.InPlace;

/// <summary>What an in-place restore must know about a backup's content before it starts.</summary>
/// <param name="ControlPlane">The ControlPlane object, as stored in the backup; null if it is missing.</param>
/// <param name="Unreadable">The number of objects encrypted with a key other than the one that the running cluster encrypts with.</param>
/// <param name="ForeignKey">The name of such a key; null when there is none.</param>
internal sealed record InPlaceBackupContent(byte[]? ControlPlane, long Unreadable, string? ForeignKey)
{
    private static readonly byte[] Encrypted = Encoding.ASCII.GetBytes(EncryptionConfiguration.EncryptedPrefix);

    /// <summary>Hashes of the backup's security-related objects, which the restore plan compares with the running cluster's.</summary>
    public SecurityObjectHashes Compared { get; private init; } = new();

    /// <summary>The name of the key that the running cluster encrypted with when the backup was read.</summary>
    public string? ActiveKey { get; private init; }

    /// <exception cref="InvalidDataException">The snapshot is damaged.</exception>
    /// <exception cref="IOException">The snapshot can't be read.</exception>
    public static InPlaceBackupContent Read(IByteSource snapshot, EncryptionKeys keys, CancellationToken cancellationToken)
    {
        byte[]? controlPlane = null;
        var compared = new SecurityObjectHashes();
        var (unreadable, foreign) = (0L, (string?)null);
        var own = Encoding.UTF8.GetBytes(EncryptionConfiguration.ValuePrefix(keys.Active));
        SnapshotKeyReader.Visit(
            snapshot,
            (key, value) =>
            {
                compared.Add(key, value);
                var name = Encoding.UTF8.GetString(key);
                if (name == WellKnownEtcdKeys.ControlPlane)
                {
                    controlPlane = value.ToArray();
                }
                else if (!RetainedEtcdKeys.Has(name) && value.StartsWith(Encrypted) && !value.StartsWith(own))
                {
                    unreadable++;
                    foreign ??= KeyName(value);
                }
            },
            cancellationToken
        );
        return new InPlaceBackupContent(controlPlane, unreadable, foreign) { Compared = compared, ActiveKey = keys.Active.Name };
    }

    // Extracts the key's NAME from an encrypted value's prefix, k8s:enc:PROVIDER:v1:NAME:.
    private static string KeyName(ReadOnlySpan<byte> value)
    {
        var parts = Encoding.Latin1.GetString(value[..Math.Min(value.Length, 200)]).Split(':');
        return parts.Length > 5 ? parts[4] : "of an unknown name";
    }
}
