using System.Text.Json.Nodes;
using Cpctl.Api.Contract.Resources;

namespace Cpctl.Api.Contract.Configuration;

/// <summary>Rejects admission plugin settings that would have no effect.</summary>
internal static class AdmissionConfigurationRules
{
    public static IEnumerable<ConfigProblem> Check(ControlPlaneSpec spec)
    {
        var config = spec.ApiServer.AdmissionConfiguration;
        const string field = "spec.apiServer.admissionConfiguration";
        if (config is null)
            yield break;

        if (config["apiVersion"] is null || config["kind"] is null)
        {
            yield return new ConfigProblem(
                field,
                "is not an admission configuration",
                "it must be a complete object with apiVersion and kind",
                "Add apiVersion: apiserver.config.k8s.io/v1 and kind: AdmissionConfiguration."
            );
        }

        if (config["plugins"] is not JsonArray { Count: > 0 } plugins)
        {
            yield return new ConfigProblem(
                field,
                "has no plugins",
                "it would have no effect",
                "Add plugins, each with its name and configuration, or remove admissionConfiguration."
            );
            yield break;
        }

        for (var i = 0; i < plugins.Count; i++)
        {
            if (plugins[i] is not JsonObject plugin || plugin["name"] is null)
            {
                yield return new ConfigProblem(
                    $"{field}.plugins[{i}]",
                    "has no name",
                    "the API server can't assign these settings to a plugin",
                    "Add a name, such as PodSecurity."
                );
            }
            else if (plugin["path"] is { } path && path.ToString().Length > 0)
            {
                yield return new ConfigProblem(
                    $"{field}.plugins[{i}].path",
                    $"is {SchemaDescriber.Found(path)}",
                    "the nodes don't have that file",
                    "Put its content into configuration."
                );
            }
        }
    }
}
