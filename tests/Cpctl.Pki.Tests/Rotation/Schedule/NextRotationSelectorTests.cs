using Cpctl.Api.Contract.Resources;
using Cpctl.Pki.Rotation;
using Cpctl.Pki.Rotation.Keys;
using Cpctl.Pki.Rotation.Schedule;
using Cpctl.Pki.Signers;
using Microsoft.Extensions.Time.Testing;

namespace Cpctl.Pki.Tests.Rotation.Schedule;

[Trait("Category", "Unit")]
public sealed class NextRotationSelectorTests
{
    private static readonly PkiSettings Settings = new() { Endpoint = "10.0.0.1:6443" };
    private readonly FakeTimeProvider _time = new();

    /// <summary>A backup that was made in the middle of a rotation by schedule: neither status nor a request tells of it.</summary>
    [Fact]
    public void Next_RestoredControlPlaneKnowsOfNoRotation_IsTheOneThatTheKeysAreInTheMiddleOf()
    {
        var signers = RotationStrategies.Find(RotationName.Encryption)!.Publish(SignerSet.Create(Settings, _time), Settings, _time);

        var rotation = new NextRotationSelector([], [], _time.GetUtcNow()).Next(new ControlPlane(), signers);

        Assert.Equal((RotationName.Encryption, 0), (rotation.Name, rotation.Generation));
    }

    [Fact]
    public void Next_AdoptedKeysHaveAnOlderOne_DropsItAndTheRequestStaysOpen()
    {
        var made = SignerSet.Create(Settings, _time);
        var signers = new SignerSet
        {
            ClusterId = made.ClusterId,
            Cluster = made.Cluster,
            Etcd = made.Etcd,
            FrontProxy = made.FrontProxy,
            ServiceAccounts = made.ServiceAccounts,
            Encryption = new EncryptionKeys { Active = EncryptionKey.None, Retired = [made.Encryption.Active] },
        };

        var rotation = new NextRotationSelector([], [], _time.GetUtcNow()).Next(Requesting("encryption/5"), signers);

        Assert.Equal((RotationName.Encryption, "resumed-0"), (rotation.Name, rotation.Id));
    }

    /// <summary>A KMS plugin is silent, and a node was evicted that may be stolen.</summary>
    [Theory]
    [InlineData(null, RotationName.Cluster, RotationName.Encryption, "5")]
    [InlineData(RotationName.Encryption, RotationName.Cluster, RotationName.Cluster, "scheduled-0")]
    [InlineData(RotationName.Encryption, RotationName.Encryption, RotationName.Encryption, "5")]
    public void Next_TheRequestedOneIsHeldUp_IsAnotherThatIsDueAndTheRequestStaysOpen(
        string? heldUp,
        string due,
        string expected,
        string id
    )
    {
        var signers = SignerSet.Create(Settings, _time);

        var rotation = new NextRotationSelector([], [due], _time.GetUtcNow(), heldUp).Next(Requesting("encryption/5"), signers);

        Assert.Equal((expected, id), (rotation.Name, rotation.Id));
    }

    [Theory]
    [InlineData(null, true)]
    [InlineData(RotationName.Encryption, false)]
    public void HasWork_OnlyWhatIsHeldUpIsDue_IsFalse(string? heldUp, bool expected) =>
        Assert.Equal(
            expected,
            new NextRotationSelector([], [RotationName.Encryption], DateTimeOffset.UnixEpoch, heldUp).HasWork(new ControlPlane())
        );

    private static ControlPlane Requesting(string rotation) =>
        new() { Metadata = { Annotations = new Dictionary<string, string> { [WellKnownNames.RotateAnnotation] = rotation } } };
}
