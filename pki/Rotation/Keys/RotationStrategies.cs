using Cpctl.Pki.Signers;

namespace Cpctl.Pki.Rotation.Keys;

internal static class RotationStrategies
{
    internal static IReadOnlyList<KeyRotationStrategy> All { get; } =
    [
        new CaRotationStrategy(RotationTargetNames.Cluster, CaKind.Cluster),
        new CaRotationStrategy(RotationTargetNames.Etcd, CaKind.Etcd),
        new CaRotationStrategy(RotationTargetNames.FrontProxy, CaKind.FrontProxy),
        new ServiceAccountRotationStrategy(),
        new EncryptionRotationStrategy(),
    ];

    /// <returns>Null when no CA or key of that name can be rotated.</returns>
    internal static KeyRotationStrategy? Find(string name) => All.FirstOrDefault(ring => ring.Name == name);
}
