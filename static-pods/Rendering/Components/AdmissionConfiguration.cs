using System.Text.Json.Nodes;
using Cpctl.Api.Contract.Configuration;
using Cpctl.Api.Contract.Resources;

namespace Cpctl.StaticPods.Rendering.Components;

/// <summary>Renders the user's admission plugin settings as kube-apiserver's admission configuration file.</summary>
internal static class AdmissionConfiguration
{
    public const string FileName = "admission.yaml";

    public static string Render(JsonObject configuration, ReleaseVersion version) =>
        Yaml.Write(JsonTree.Canonical(ComponentConfigVersionFilter.ForRelease(configuration, version)));
}
