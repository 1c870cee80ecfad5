using System.Globalization;
using Cpctl.Api.Contract;
using Cpctl.Api.Contract.Resources;
using Cpctl.Pki.Signers;

namespace Cpctl.Recovery.InPlace;

/// <summary>Decides whether a running cluster may be restored to a backup. Pure.</summary>
internal static class InPlacePreconditions
{
    /// <summary>
    /// The disk space that an in-place restore needs for its journals and progress files, the Kubernetes objects that it keeps, and the
    /// manifests and member identities that it moves aside.
    /// </summary>
    public const long StateNeeded = 64L << 20;

    /// <returns>Null if the restore may proceed.</returns>
    public static CpctlException? Objection(InPlaceObservations situation) =>
        OtherCluster(situation)
        ?? KeyObjection(situation.Signers, situation.BackupSigners, situation.Content)
        ?? Newer(situation)
        ?? NotHere(situation)
        ?? WithoutKms(situation)
        ?? NoRoom(situation)
        ?? NoRoomForState(situation);

    public static CpctlException? KeyObjection(SignerSet signers, SignerSet ofBackup, InPlaceBackupContent content) =>
        Rotating(signers) ?? LostKeys(signers, ofBackup, content);

    /// <summary>A leaving node is still a voter for a while, but its agent stops the API server for good.</summary>
    public static CpctlException? NodeObjection(ControlPlaneNode? own) =>
        own?.Spec is { Leave: true } or { Role: NodeRoles.Worker } or { DesiredRole: NodeRoles.Worker }
            ? Refused(
                "this node is leaving the control plane",
                "no API server would run after the restore",
                "Run the command on a control-plane node that stays."
            )
            : null;

    private static CpctlException? OtherCluster(InPlaceObservations situation) =>
        situation.Manifest.Cluster.Id == situation.ClusterId
            ? null
            : Refused(
                "the backup is from another cluster",
                $"it is from cluster {situation.Manifest.Cluster.Id}, and this node belongs to {situation.ClusterId}",
                "Use a bundle of this cluster; `cpctl backup list` lists them."
            );

    private static CpctlException? Rotating(SignerSet signers) =>
        signers.Encryption is { Next: null, Retired: [] }
            ? null
            : Refused(
                "the encryption key is being rotated",
                "the restore would bring back objects that use the old key, which the rotation then removes",
                "Wait until the rotation is complete (`cpctl status` shows it), then run the same command again."
            );

    private static CpctlException? LostKeys(SignerSet signers, SignerSet ofBackup, InPlaceBackupContent content)
    {
        if (content.Unreadable > 0)
        {
            return Refused(
                "objects in the backup use an encryption key that has been rotated since",
                string.Create(
                    CultureInfo.InvariantCulture,
                    $"{content.Unreadable} of them are encrypted with {content.ForeignKey}, "
                        + $"and API servers now use {signers.Encryption.Active.Name}"
                ),
                "Restore on a new machine: `cpctl restore` without --in-place also restores the keys of the backup."
            );
        }

        return Accepted(signers.ServiceAccounts).Contains(ofBackup.ServiceAccounts.Active.PublicKeyPem().Trim())
            ? null
            : Refused(
                "the service-account key has been rotated since the backup",
                "tokens in the backup would no longer be accepted",
                "Restore on a new machine: `cpctl restore` without --in-place also restores the keys of the backup."
            );
    }

    private static HashSet<string> Accepted(ServiceAccountKeys keys) =>
        [
            keys.Active.PublicKeyPem().Trim(),
            .. keys.Next is { } next ? [next.PublicKeyPem().Trim()] : Array.Empty<string>(),
            .. keys.RetiredPublicKeys.Select(pem => pem.Trim()),
        ];

    /// <summary>
    /// Refuses a backup from a newer minor version of etcd or Kubernetes than the cluster runs. An in-place restore keeps the running
    /// versions, which may not understand the newer data.
    /// </summary>
    private static CpctlException? Newer(InPlaceObservations situation)
    {
        const string remedy = "First upgrade to the version of the backup.";
        const string what = "the backup is from a newer";
        if (ReleaseVersion.IfNewerMinor(situation.Manifest.Snapshot.EtcdVersion, situation.EtcdVersion) is var (made, runs))
            return Refused($"{what} etcd than the running one", $"the backup is from {made}, and {runs} is running", remedy);
        return ReleaseVersion.IfNewerMinor(situation.BackupVersion, situation.Version) is var (then, now)
            ? Refused($"{what} Kubernetes than the running one", $"the backup is from v{then}, and v{now} is running", remedy)
            : null;
    }

    private static CpctlException? NotHere(InPlaceObservations situation) =>
        situation.IsVoter
            ? null
            : Refused(
                "the restore can't start on this node",
                "its etcd member is not a voter",
                "Run the command on a control-plane node that is a voter; `cpctl etcd members` lists them."
            );

    private static CpctlException? WithoutKms(InPlaceObservations situation) =>
        situation.MissingKms is { } missing
            ? Refused(
                "the API server of this node would not get ready after the restore",
                missing,
                "Start the plugin, or run the command on a control-plane node where it runs."
            )
            : null;

    private static CpctlException? NoRoom(InPlaceObservations situation) =>
        situation.Free >= situation.Needed
            ? null
            : new CpctlException(
                ExitCode.Failed,
                "there is not enough space to prepare the restored data",
                string.Create(
                    CultureInfo.InvariantCulture,
                    $"{situation.Needed / 1048576} MiB are needed on the file system of etcd's data, "
                        + $"{situation.Free / 1048576} MiB are free"
                ),
                "Free space there. Nothing was changed."
            );

    /// <summary>
    /// The error for too little space to record the restore's progress; null if there is enough. Such a restore would stop halfway, with
    /// the API down.
    /// </summary>
    private static CpctlException? NoRoomForState(InPlaceObservations situation) =>
        situation.StateFree >= StateNeeded
            ? null
            : new CpctlException(
                ExitCode.Failed,
                "there is not enough space to record the progress of the restore",
                string.Create(
                    CultureInfo.InvariantCulture,
                    $"{StateNeeded / 1048576} MiB are needed on the file system of cpctl's state, "
                        + $"{situation.StateFree / 1048576} MiB are free"
                ),
                "Free space there, for example with `cpctl archive prune`. Nothing was changed."
            );

    private static CpctlException Refused(string what, string why, string remedy) => new(ExitCode.Refused, what, why, remedy);
}
