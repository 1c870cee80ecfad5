using System.Security.Cryptography;
using System.Text;
using System.Text.Json.Nodes;
using Cpctl.Api.Contract.Configuration;
using Cpctl.Api.Contract.Resources;
using Cpctl.Pki.Rbac;

namespace Cpctl.Bootstrap.OwnObjects;

/// <summary>The resource definitions and roles that this cpctl works with.</summary>
internal static class OwnManifests
{
    /// <summary>One for bootstrap and operators, so that a later one takes away what an earlier one put in.</summary>
    public const string FieldManager = "cpctl-bootstrap";

    /// <summary>Definitions first: roles may name what they define.</summary>
    /// <param name="server">Release of the API server; null when it is not known.</param>
    public static IReadOnlyList<JsonObject> For(ReleaseVersion? server) => [.. CrdCatalog.For(server), .. ClusterRbac.Manifests()];

    /// <summary>The same objects, to look for them: definitions without their schemas.</summary>
    public static IReadOnlyList<JsonObject> ToCheck() => [.. CrdCatalog.Names.Select(Definition), .. ClusterRbac.Manifests()];

    /// <summary>Names a definition, and says nothing of its content.</summary>
    public static JsonObject Definition(string name) =>
        new()
        {
            ["apiVersion"] = ResourceTypes.Definitions.ApiVersion,
            ["kind"] = "CustomResourceDefinition",
            ["metadata"] = new JsonObject { ["name"] = name },
        };

    public static OwnObjectsVersion VersionOf(string version, IEnumerable<JsonObject> manifests)
    {
        var text = string.Join('\n', manifests.Select(manifest => manifest.ToJsonString()));
        return new OwnObjectsVersion(version, Convert.ToHexStringLower(SHA256.HashData(Encoding.UTF8.GetBytes(text))));
    }
}
