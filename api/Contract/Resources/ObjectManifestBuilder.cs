using System.Text.Json.Nodes;

namespace Cpctl.Api.Contract.Resources;

/// <summary>Builds small manifests for lookups and server-side apply.</summary>
public static class ObjectManifestBuilder
{
    /// <summary>A manifest that only identifies an object.</summary>
    /// <param name="ns">Null for a cluster-scoped kind.</param>
    public static JsonObject Of(string apiVersion, string kind, string name, string? ns = null)
    {
        var metadata = new JsonObject { ["name"] = name };
        if (ns is not null)
            metadata["namespace"] = ns;
        return new JsonObject
        {
            ["apiVersion"] = apiVersion,
            ["kind"] = kind,
            ["metadata"] = metadata,
        };
    }

    public static JsonObject OfConfigMap(string name, string ns, JsonObject data)
    {
        var manifest = Of("v1", "ConfigMap", name, ns);
        manifest["data"] = data;
        return manifest;
    }
}
