using System.Security.Cryptography;
using System.Text;
using System.Text.Json.Nodes;
using Cpctl.Api.Contract.Configuration;
using Cpctl.Api.Contract.Resources;
using Cpctl.Pki.Rbac;

namespace Cpctl.Cluster.OwnObjects;

/// <summary>The manifests of the CRDs and RBAC roles that this version of cpctl needs.</summary>
public static class CrdRbacManifests
{
    /// <summary>
    /// The server-side apply field manager. Bootstrap and the operators share it, so that a later apply removes fields that an earlier one
    /// set.
    /// </summary>
    public const string FieldManager = "cpctl-bootstrap";

    /// <summary>The manifests of cpctl's CRDs and RBAC roles. The CRDs come first, because the roles may refer to them.</summary>
    /// <param name="server">Release of the API server; null when it is not known.</param>
    public static IReadOnlyList<JsonObject> For(ReleaseVersion? server) => [.. CrdCatalog.For(server), .. ClusterRbac.Manifests()];

    /// <summary>
    /// The manifests of cpctl's CRDs and RBAC roles, for comparison with the cluster. The CRDs have only their names, because only their
    /// existence is checked.
    /// </summary>
    public static IReadOnlyList<JsonObject> ToCheck() => [.. CrdCatalog.Names.Select(Definition), .. ClusterRbac.Manifests()];

    /// <summary>A CRD manifest with only a name, for looking the CRD up.</summary>
    public static JsonObject Definition(string name) =>
        ObjectManifestBuilder.Of(ResourceTypes.Definitions.ApiVersion, "CustomResourceDefinition", name);

    /// <summary>
    /// The ConfigMap that tells the operator which CRDs and roles the installer has applied. It records version 0.0.0, because the
    /// operator's image may be older than the installer, and an operator never updates CRDs and roles that a newer cpctl wrote.
    /// </summary>
    public static JsonObject BootstrapRecord(ReleaseVersion server) => VersionOf("0.0.0", For(server)).ToManifest();

    internal static AppliedCrdRbacVersion VersionOf(string version, IEnumerable<JsonObject> manifests)
    {
        var text = string.Join('\n', manifests.Select(manifest => manifest.ToJsonString()));
        return new AppliedCrdRbacVersion(version, Convert.ToHexStringLower(SHA256.HashData(Encoding.UTF8.GetBytes(text))));
    }
}
