using System.Text.Json.Nodes;
using Cpctl.Api.Contract.Resources;
using Cpctl.KubeClient.Runtime;

namespace Cpctl.Cluster.OwnObjects;

/// <summary>Records in a ConfigMap which cpctl last applied the cluster's CRDs and roles.</summary>
/// <param name="Version">The version of that cpctl.</param>
/// <param name="Fingerprint">A hash over all the manifests, because builds of one version may differ.</param>
internal sealed record AppliedCrdRbacVersion(string Version, string Fingerprint)
{
    public const string Name = "own-objects";

    /// <returns>The recorded version; null when the ConfigMap is missing or incomplete.</returns>
    public static AppliedCrdRbacVersion? Of(ConfigMap? map) =>
        map?.Data is { } data && data.TryGetValue("version", out var version) && data.TryGetValue("fingerprint", out var fingerprint)
            ? new AppliedCrdRbacVersion(version, fingerprint)
            : null;

    public JsonObject ToManifest() =>
        ObjectManifestBuilder.OfConfigMap(
            Name,
            WellKnownNames.SystemNamespace,
            new() { ["version"] = Version, ["fingerprint"] = Fingerprint }
        );

    /// <summary>
    /// Whether <paramref name="own"/> should replace the stored version. Never downgrades: during an upgrade an old operator may lead
    /// again, and its CRDs would prune newer fields from users' objects.
    /// </summary>
    public static bool IsDue(AppliedCrdRbacVersion? stored, AppliedCrdRbacVersion own) =>
        stored is null || (stored != own && SemVerComparer.Compare(own.Version, stored.Version) >= 0);
}
