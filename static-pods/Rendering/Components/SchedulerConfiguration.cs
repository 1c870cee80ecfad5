using System.Text.Json.Nodes;
using Cpctl.Api.Contract.Configuration;
using Cpctl.Api.Contract.Resources;
using Cpctl.StaticPods.Versions;

namespace Cpctl.StaticPods.Rendering.Components;

/// <summary>Renders the KubeSchedulerConfiguration: cpctl's fields, overridden by the user's.</summary>
internal static class SchedulerConfiguration
{
    public static string Render(ControlPlaneSpec spec)
    {
        var version = ReleaseVersion.Parse(spec.Version);
        var configuration = new JsonObject
        {
            ["apiVersion"] = KubernetesVersionTable.ApiVersionOf(ComponentNames.Scheduler, "KubeSchedulerConfiguration", version),
            ["kind"] = "KubeSchedulerConfiguration",
            ["clientConnection"] = new JsonObject { ["kubeconfig"] = NodeFiles.Paths.SchedulerKubeconfig },
            ["enableProfiling"] = false,
            ["leaderElection"] = new JsonObject { ["leaderElect"] = true },
        };
        foreach (var (field, value) in KubernetesVersionTable.FixedFields(ComponentNames.Scheduler, version))
            configuration[field] = value;

        return Yaml.Write(
            JsonTree.Canonical(
                ComponentConfigVersionFilter.ForRelease(JsonTree.Merge(configuration, spec.Scheduler.Configuration), version)
            )
        );
    }
}
