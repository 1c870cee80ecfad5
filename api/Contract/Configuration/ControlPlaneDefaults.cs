using System.Text.Json;
using System.Text.Json.Nodes;
using Cpctl.Api.Contract.Resources;

namespace Cpctl.Api.Contract.Configuration;

/// <summary>The CRD schema's defaults, for objects that have not been through an API server.</summary>
internal static class ControlPlaneDefaults
{
    /// <summary>Fills in the defaults of everything that is absent.</summary>
    public static void Apply(JsonObject controlPlane) => SchemaDefaults.Apply(controlPlane, new SchemaNode(CrdCatalog.ControlPlaneSchema));

    /// <summary>Returns a copy of the spec in which null and empty string fields have the CRD's defaults.</summary>
    public static ControlPlaneSpec Apply(ControlPlaneSpec spec)
    {
        var root = new JsonObject { ["spec"] = JsonSerializer.SerializeToNode(spec, ApiJson.Default.ControlPlaneSpec) };
        Apply(root);
        return root["spec"].Deserialize(ApiJson.Default.ControlPlaneSpec)!;
    }
}
