using System.Text;
using Cpctl.Api.Contract;
using Cpctl.Api.Contract.Resources;
using Cpctl.Bootstrap.Members;
using Cpctl.Etcd.Client;
using Cpctl.Etcd.Database;
using Cpctl.Etcd.Launch;
using Cpctl.Etcd.Restoration;
using Cpctl.Recovery.Planning;

namespace Cpctl.Recovery.Quorum;

/// <summary>
/// How recent a node's etcd data is, and the backup settings in it. The data is dated by the last renewal of a leader-election Lease, which
/// happens every few seconds in a working cluster. File times would not do, because etcd writes its files at every start.
/// </summary>
/// <param name="Backup">Null if the cluster has no backup settings.</param>
internal sealed record EtcdDataSummary(WalTail Log, LastEtcdWrite LastWrite, BackupSpec? Backup)
{
    /// <summary>The protobuf numbers of runtime.Unknown.raw, Lease.spec and LeaseSpec.renewTime, from coordination/v1.</summary>
    private static readonly int[] RenewTime = [2, 2, 4];

    /// <param name="directory">etcd's --data-dir.</param>
    /// <returns>Null if the data can't be read.</returns>
    public static EtcdDataSummary? TryRead(string directory, CancellationToken cancellationToken)
    {
        try
        {
            var (own, log) = (WalMetadata.TryRead(directory) ?? throw new InvalidDataException(), WalTail.Read(directory));
            using var database = new FileByteSource(new DataDirectoryValidator(directory).Database);
            var (values, times) = (new Dictionary<string, byte[]>(StringComparer.Ordinal), new List<DateTimeOffset?>());
            SnapshotKeyReader.Visit(
                database,
                (key, value) =>
                {
                    if (WellKnownEtcdKeys.Is(key, WellKnownEtcdKeys.ControlPlane))
                        values[Encoding.UTF8.GetString(key)] = value.ToArray();
                    else if (IsLeadership(key))
                        times.Add(RenewedAt(value));
                },
                cancellationToken
            );
            var cluster = values.Count == 0 ? null : ControlPlaneInSnapshot.Of(values).ControlPlane;

            // Count the WAL entries that are not known to be committed: a recovery applies them too, and each may add a revision.
            var pending = (long)(log.LastIndex - Math.Min(log.LastIndex, log.RecordedCommit));
            var revision = SnapshotFileInspector.ReadDatabase(database, cancellationToken).LastRevision + pending;
            var time = times.Append(cluster?.Status?.RenewedAt).Max();
            return new(log, new LastEtcdWrite(time, MemberId.ToText(own.ClusterId), revision), cluster?.Spec.Backup);
        }
        catch (Exception e) when (e is IOException or InvalidDataException or UnauthorizedAccessException)
        {
            return null;
        }
    }

    /// <returns>Null if the value is not a protobuf-encoded Lease, or the Lease was never renewed.</returns>
    private static DateTimeOffset? RenewedAt(ReadOnlySpan<byte> lease)
    {
        if (!lease.StartsWith("k8s\0"u8))
            return null;
        var message = lease[4..];
        foreach (var field in RenewTime)
            message = Field(message, field).Bytes;
        return Field(message, 1).Number is > 0 and < uint.MaxValue and var seconds
            ? DateTimeOffset.FromUnixTimeSeconds((long)seconds)
            : null;
    }

    /// <summary>
    /// Whether the key is a leader-election Lease. Only control-plane nodes write those, so a worker's clock can't make data look newer.
    /// </summary>
    private static bool IsLeadership(ReadOnlySpan<byte> key) =>
        WellKnownEtcdKeys.IsBelow(key, WellKnownEtcdKeys.OperatorLeases)
        || WellKnownEtcdKeys.Is(key, WellKnownEtcdKeys.ComponentLeases + "kube-controller-manager");

    private static ProtoReader Field(ReadOnlySpan<byte> message, int number)
    {
        var fields = new ProtoReader(message);
        while (fields.Next())
        {
            if (fields.Field == number)
                return fields;
        }

        return default;
    }
}
