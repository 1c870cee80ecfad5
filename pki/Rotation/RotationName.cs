using Cpctl.Pki.Rotation.Keys;
using Cpctl.Pki.Signers;

namespace Cpctl.Pki.Rotation;

/// <summary>The names of the CAs and keys that can be rotated, as <c>cpctl certs rotate</c> takes them.</summary>
public static class RotationName
{
    public const string Cluster = "cluster";
    public const string Etcd = "etcd";
    public const string FrontProxy = "front-proxy";
    public const string ServiceAccount = "service-account";
    public const string Encryption = "encryption";

    public static IReadOnlyList<string> All => [.. RotationStrategies.All.Select(ring => ring.Name)];

    /// <returns>Null when the name is not that of a CA.</returns>
    public static CaKind? Authority(string name) => RotationStrategies.Find(name) is CaRotationStrategy authority ? authority.Kind : null;

    internal static string Of(CaKind kind) => RotationStrategies.All.OfType<CaRotationStrategy>().Single(ring => ring.Kind == kind).Name;

    /// <summary>The key's name in messages, without an article, such as "etcd CA".</summary>
    /// <exception cref="ArgumentOutOfRangeException">The name is not that of a rotatable CA or key.</exception>
    public static string Title(string name) =>
        RotationStrategies.Find(name)?.Title
        ?? throw new ArgumentOutOfRangeException(nameof(name), name, "nothing of that name is rotated");
}
