using Cpctl.Pki.Signers;

namespace Cpctl.Pki.Rotation.Keys;

internal static class RotationStrategies
{
    internal static IReadOnlyList<KeyRotationStrategy> All { get; } =
    [
        new CaRotationStrategy(RotationName.Cluster, CaKind.Cluster),
        new CaRotationStrategy(RotationName.Etcd, CaKind.Etcd),
        new CaRotationStrategy(RotationName.FrontProxy, CaKind.FrontProxy),
        new ServiceAccountRotationStrategy(),
        new EncryptionRotationStrategy(),
    ];

    /// <returns>Null when no CA or key of that name can be rotated.</returns>
    internal static KeyRotationStrategy? Find(string name) => All.FirstOrDefault(ring => ring.Name == name);
}
