using Cpctl.Api.Contract.Resources;
using Cpctl.Pki.Rotation;
using Cpctl.Pki.Rotation.Keys;
using Cpctl.Pki.Signers;
using Microsoft.Extensions.Time.Testing;

namespace Cpctl.Pki.Tests.Rotation.Hooks;

/// <summary>A test fixture for a key rotation at the stage where every node signs or encrypts with the new key.</summary>
internal sealed class HookCase
{
    /// <param name="name">What is rotated.</param>
    /// <param name="before">What the old encryption key encrypts besides Secrets.</param>
    /// <param name="after">What the new one does.</param>
    internal HookCase(string name, IReadOnlyList<string>? before = null, IReadOnlyList<string>? after = null)
    {
        var ring = RotationStrategies.Find(name)!;
        var settings = new PkiSettings { Endpoint = "10.0.0.1:6443", EncryptedResources = after ?? [] };
        Before = SignerSet.Create(settings with { EncryptedResources = before ?? [] }, Time);
        Signers = ring.Activate(ring.Publish(Before, settings, Time));
        var controlPlane = new ControlPlane
        {
            Metadata = new ObjectMeta { Name = ControlPlane.OnlyName },
            Spec = new ControlPlaneSpec(),
        };
        Context = new RotationContext(
            controlPlane,
            new KeyRotationStatus
            {
                Id = "1",
                Name = name,
                MovedAt = Time.GetUtcNow(),
            },
            Signers,
            ring.Of(Signers)
        );
    }

    internal FakeTimeProvider Time { get; } = new(new DateTimeOffset(2030, 1, 1, 12, 0, 0, TimeSpan.Zero));

    internal FakeKubernetes Kubernetes { get; } = new();

    internal SignerSet Before { get; }

    internal SignerSet Signers { get; }

    internal RotationContext Context { get; }

    internal Task<Secret> MakeAsync(Secret secret) => Kubernetes.CreateAsync(ResourceTypes.Secrets, secret, Cancellation);
}
