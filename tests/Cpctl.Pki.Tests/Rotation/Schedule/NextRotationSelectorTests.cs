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
    /// <summary>A backup that was made in the middle of a rotation by schedule: neither status nor a request tells of it.</summary>
    [Fact]
    public void Next_RestoredControlPlaneKnowsOfNoRotation_IsTheOneThatTheKeysAreInTheMiddleOf()
    {
        var time = new FakeTimeProvider();
        var settings = new PkiSettings { Endpoint = "10.0.0.1:6443" };
        var signers = RotationStrategies.Find(RotationName.Encryption)!.Publish(SignerSet.Create(settings, time), settings, time);

        var rotation = new NextRotationSelector([], [], time.GetUtcNow()).Next(new ControlPlane(), signers);

        Assert.Equal((RotationName.Encryption, 0), (rotation.Name, rotation.Generation));
    }

    [Fact]
    public void Next_AdoptedKeysHaveAnOlderOne_DropsItAndTheRequestStaysOpen()
    {
        var time = new FakeTimeProvider();
        var made = SignerSet.Create(new PkiSettings { Endpoint = "10.0.0.1:6443" }, time);
        var signers = new SignerSet
        {
            ClusterId = made.ClusterId,
            Cluster = made.Cluster,
            Etcd = made.Etcd,
            FrontProxy = made.FrontProxy,
            ServiceAccounts = made.ServiceAccounts,
            Encryption = new EncryptionKeys { Active = EncryptionKey.None, Retired = [made.Encryption.Active] },
        };
        var annotations = new Dictionary<string, string>(StringComparer.Ordinal) { [WellKnownNames.RotateAnnotation] = "encryption/5" };

        var rotation = new NextRotationSelector([], [], time.GetUtcNow()).Next(
            new() { Metadata = new() { Annotations = annotations } },
            signers
        );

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
        var time = new FakeTimeProvider();
        var signers = SignerSet.Create(new PkiSettings { Endpoint = "10.0.0.1:6443" }, time);
        var annotations = new Dictionary<string, string>(StringComparer.Ordinal) { [WellKnownNames.RotateAnnotation] = "encryption/5" };
        var controlPlane = new ControlPlane { Metadata = new ObjectMeta { Annotations = annotations } };

        var rotation = new NextRotationSelector([], [due], time.GetUtcNow(), heldUp).Next(controlPlane, signers);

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
}
