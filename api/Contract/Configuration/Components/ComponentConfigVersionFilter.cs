using System.Text.Json.Nodes;
using Cpctl.Api.Contract.Resources;

namespace Cpctl.Api.Contract.Configuration;

/// <summary>Adapts a Kubernetes component's configuration file to the fields that one Kubernetes release has.</summary>
public static class ComponentConfigVersionFilter
{
    /// <summary>Returns a copy without the fields that only later releases have, so that one spec stays valid across upgrades.</summary>
    /// <param name="configuration">A complete document, with its kind.</param>
    /// <param name="version">The version of the component that reads the file.</param>
    public static JsonObject ForRelease(JsonObject configuration, ReleaseVersion version)
    {
        var known = configuration.DeepClone().AsObject();
        if (configuration["kind"]?.ToString() is { } kind && ComponentFieldTable.All.ContainsKey(kind))
        {
            var findings = ComponentConfigFieldValidator.Of(configuration, kind, FieldPath.Root, version.Minor);
            foreach (var later in findings.Where(finding => finding.State == FieldSupportInRelease.Later))
                later.Path.RemoveFrom(known);
        }

        return known;
    }
}
