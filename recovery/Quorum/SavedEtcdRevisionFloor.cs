using System.Security.Cryptography;
using System.Text.Json.Nodes;
using Cpctl.Bootstrap.Members;
using Cpctl.Etcd.Database;
using Cpctl.Etcd.Launch;
using Cpctl.NodeLocal;
using Cpctl.NodeLocal.Phases;
using Cpctl.Pki.Signers;
using Cpctl.Recovery.Restore;

namespace Cpctl.Recovery.Quorum;

/// <summary>
/// The highest epoch and etcd revision found at the backup destinations, which may exceed the surviving node's. The recovered etcd must
/// start above both. They are saved before its data is built, so that a resumed recovery picks the same epoch.
/// </summary>
internal static class SavedEtcdRevisionFloor
{
    /// <summary>Finds and saves the highest epoch and etcd revision at the backup destinations in the surviving node's spec.</summary>
    public static async Task SaveAsync(RecoveryContext recovery, Action<string> warn, CancellationToken cancellationToken)
    {
        using var database = new FileByteSource(new DataDirectoryValidator(recovery.Files.Copy).Database);
        try
        {
            var facts = await Task.Run(() => ControlPlaneInSnapshot.Read(database, cancellationToken), cancellationToken);
            if (SignerSet.TryLoad(recovery.Paths) is not { } signers)
                return;
            var floor = await new RevisionFloorReader([signers], database, recovery.Time, warn).ReadAsync(
                new(facts.Epoch, 0),
                [facts.ControlPlane.Spec.Backup],
                cancellationToken
            );
            var json = new JsonObject { ["epoch"] = floor.Epoch, ["revision"] = floor.Revision };
            AtomicFile.Write(recovery.Files.Floor, json.ToJsonString(), FileModes.Secret);
        }
        catch (Exception e) when (e is CryptographicException or InvalidDataException)
        {
            // Only warn: the agent repairs a damaged file of CAs and keys, and the next phase reports damaged etcd data.
            warn($"the new epoch and revision may not be above those of the backups: {e.Message}");
        }
    }

    public static RevisionFloor Load(RecoveryFiles files) =>
        ResumeSettingsFile.TryRead(files.Floor, json => new RevisionFloor(
            json["epoch"]!.GetValue<long>(),
            json["revision"]!.GetValue<long>()
        )) ?? RevisionFloor.None;
}
