using Cpctl.Api.Contract;
using Cpctl.Pki.Signers;
using Cpctl.Recovery.InPlace;

namespace Cpctl.Recovery.Tests.InPlace;

[Trait("Category", "Unit")]
public sealed class InPlacePreconditionsTests
{
    private static readonly SignerSet Signers = SignerSet.Create(new PkiSettings { Endpoint = "10.0.0.1:6443" }, TimeProvider.System);
    private static readonly SignerSet Others = SignerSet.Create(new PkiSettings { Endpoint = "10.0.0.1:6443" }, TimeProvider.System);

    [Fact]
    public void Objection_BackupOfThisCluster_None() => Assert.Null(InPlacePreconditions.Objection(Situation()));

    [Fact]
    public void Objection_OfAnotherCluster_Refused() => Refused("from another cluster", Situation() with { ClusterId = Guid.NewGuid() });

    [Fact]
    public void Objection_EncryptionKeyRotatedSince_RefusedAndNamesIt()
    {
        var refused = Refused(
            "an encryption key that has been rotated",
            Situation() with
            {
                Content = new InPlaceBackupContent([], 3, "key-1"),
            }
        );

        Assert.Contains("3 of them are encrypted with key-1", refused.Why, StringComparison.Ordinal);
    }

    [Fact]
    public void Objection_RotationUnderWay_Refused()
    {
        var signers = With(encryption: new EncryptionKeys { Active = Signers.Encryption.Active, Retired = [Others.Encryption.Active] });

        Refused("is being rotated", Situation() with { Signers = signers });
    }

    [Fact]
    public void Objection_TheKmsDoesNotAnswerHere_RefusedAndSaysWhich() =>
        Assert.Equal("vault is silent", Refused("would not get ready", Situation() with { MissingKms = "vault is silent" }).Why);

    [Fact]
    public void Objection_ServiceAccountKeyRotatedSince_Refused() =>
        Refused(
            "service-account key has been rotated",
            Situation() with
            {
                Signers = With(accounts: new ServiceAccountKeys { Active = Others.ServiceAccounts.Active }),
            }
        );

    [Fact]
    public void Objection_ServiceAccountKeyIsRetiredAndStillAccepted_None()
    {
        var signers = With(
            accounts: new ServiceAccountKeys
            {
                Active = Others.ServiceAccounts.Active,
                RetiredPublicKeys = [Signers.ServiceAccounts.Active.PublicKeyPem()],
            }
        );

        Assert.Null(InPlacePreconditions.Objection(Situation() with { Signers = signers }));
    }

    [Theory]
    [InlineData("3.5.30", "v1.21.0", null)] // upgraded since the backup: the versions are kept
    [InlineData("3.5.1", "v1.20.2", null)]
    [InlineData("3.4.23", "v1.20.2", "newer etcd")]
    [InlineData("3.5.30", "v1.19.9", "newer Kubernetes")]
    public void Objection_ReleasesThatRun_MustKnowWhatIsInTheBackup(string etcd, string version, string? refused)
    {
        var situation = Situation() with { EtcdVersion = etcd, Version = version };
        if (refused is null)
            Assert.Null(InPlacePreconditions.Objection(situation));
        else
            Refused(refused, situation);
    }

    [Fact]
    public void Objection_NoVoter_Refused() => Refused("can't start on this node", Situation() with { IsVoter = false });

    [Fact]
    public void Objection_NoRoomForWhatARestoreWritesDown_Failed() =>
        Assert.Equal(
            ExitCode.Failed,
            InPlacePreconditions.Objection(Situation() with { StateFree = InPlacePreconditions.StateNeeded - 1 })?.Code
        );

    [Fact]
    public void Objection_NoRoom_Failed() =>
        Assert.Equal(ExitCode.Failed, InPlacePreconditions.Objection(Situation() with { Free = 9 })?.Code);

    private static CpctlException Refused(string what, InPlaceObservations situation)
    {
        var objection = InPlacePreconditions.Objection(situation);
        Assert.Equal(ExitCode.Refused, objection?.Code);
        Assert.Contains(what, objection!.What, StringComparison.Ordinal);
        return objection;
    }

    private static SignerSet With(ServiceAccountKeys? accounts = null, EncryptionKeys? encryption = null) =>
        new()
        {
            ClusterId = Signers.ClusterId,
            Cluster = Signers.Cluster,
            Etcd = Signers.Etcd,
            FrontProxy = Signers.FrontProxy,
            ServiceAccounts = accounts ?? Signers.ServiceAccounts,
            Encryption = encryption ?? Signers.Encryption,
        };

    private static InPlaceObservations Situation() =>
        new()
        {
            ClusterId = Signers.ClusterId,
            Signers = Signers,
            Revision = 5000,
            EtcdVersion = "3.5.30",
            Version = "v1.20.2",
            IsVoter = true,
            Others = ["cp2", "cp3"],
            Manifest = StoredBundles.Manifest(Signers.ClusterId, hour: 0),
            BackupSigners = Signers,
            BackupVersion = "v1.20.2",
            Content = new InPlaceBackupContent([], 0, null),
            Needed = 10,
            Free = 10,
            StateFree = InPlacePreconditions.StateNeeded,
        };
}
