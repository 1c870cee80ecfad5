using Cpctl.Api.Contract.Resources;
using Cpctl.Etcd.Restoration;
using Cpctl.Pki.Signers;
using Cpctl.Recovery.Restore;
using Cpctl.Recovery.Restore.Present;
using Cpctl.Recovery.Restore.TakeOver;
using Cpctl.Recovery.Tests.PointsInTime;
using Cpctl.StaticPods.RevisionStorage;

namespace Cpctl.Recovery.Tests.Restore;

/// <summary>The bundle that a released commit made gives a restore everything that it needs.</summary>
[Trait("Category", "Unit")]
public sealed class ReleasedBundleTests
{
    [Theory]
    [MemberData(nameof(ReleaseFixture.Commits), MemberType = typeof(ReleaseFixture))]
    public async Task Bundle_OfARelease_GivesItsKeysObjectsAndADataDirectory(string commit)
    {
        using var release = new ReleaseFixture(commit);
        var signers = SignerSet.TryLoad(release.Paths)!;

        using var backup = await OpenedBackup.OpenAsync(StoredChain.Access, new(release.Bundle, null, []), Cancellation);
        var spec = new RestoredSpec("192.0.2.1:6443", "cpctl:test", backup.Facts.LatestRevision, backup.Facts.Epoch + 1);
        backup.Build(spec, release.Paths.EtcdDataDirectory, new RestoredMember("new", "https://192.0.2.1:2380", "token"), Cancellation);

        Assert.Equal(commit != "6eba5cd9", backup.Bundle.Origin.IsSignedBy(signers.Cluster));
        Assert.Null(BackupOriginRule.Objection(backup.Bundle.Origin, signers.Cluster.Active.Pin));
        Assert.Equal(signers.ToJson(), backup.Bundle.Signers.ToJson());
        Assert.Equal(release.List(ResourceTypes.ControlPlanes).Single().Metadata.Uid, backup.Facts.ControlPlane.Metadata.Uid);
        Assert.Equal(["cp1"], backup.Facts.ControlPlaneNodes.Select(node => node.Metadata.Name));
        Assert.True(File.Exists(Path.Combine(release.Paths.EtcdDataDirectory, "member/snap/db")));

        var compared = SecurityObjectHashes.Read(backup.Bundle.Snapshot, Cancellation);
        Assert.Contains(
            "\n  join tokens: ",
            TakeOverSettingsMerger.RevivedAccess(compared, present: null, patch: null),
            StringComparison.Ordinal
        );

        // The Secret is encrypted in the snapshot, with a key of the bundle.
        var decrypted = BackupSecretReader.Revision(backup.Bundle.Snapshot, 1, backup.Bundle.Signers.Encryption, Cancellation)!;
        var onDisk = await File.ReadAllBytesAsync(Path.Combine(release.Paths.Revision(1), "revision.json"), Cancellation);
        Assert.Equal(RevisionJson.Write(RevisionJson.Read(onDisk)), RevisionJson.Write(decrypted));
    }
}
