using System.Reflection;
using System.Text.Json.Nodes;
using Cpctl.Api.Contract;
using Cpctl.Api.Contract.Configuration;
using Cpctl.Api.Contract.Resources;
using Cpctl.KubeClient;

namespace Cpctl.Pki.Rbac;

/// <summary>cpctl's RBAC objects, from the embedded manifests in this folder.</summary>
public static class ClusterRbac
{
    private const string Prefix = "Rbac/";
    private const string NodeTemplate = Prefix + "agent-node.yaml";

    /// <summary>The RBAC objects that do not depend on a node, to be applied server-side; the namespace cpctl-system must exist.</summary>
    public static IReadOnlyList<JsonObject> Manifests() =>
        [
            .. Assembly
                .GetManifestResourceNames()
                .Where(name => name.StartsWith(Prefix, StringComparison.Ordinal) && name != NodeTemplate)
                .Order(StringComparer.Ordinal)
                .SelectMany(name => Parse(Text(name))),
        ];

    /// <summary>Builds the RBAC objects that let one node's agent write that node's status.</summary>
    /// <param name="node">The stored node; its uid goes into the owner references.</param>
    public static IReadOnlyList<JsonObject> ForAgent(ControlPlaneNode node) =>
        Parse(
            Text(NodeTemplate)
                .Replace("NODE", node.Metadata.Name, StringComparison.Ordinal)
                .Replace("UID", node.Metadata.Uid, StringComparison.Ordinal)
                .Replace("VERSION", CpctlApiGroup.Requested, StringComparison.Ordinal)
        );

    /// <summary>Applies the objects of <see cref="ForAgent"/>, as the operator.</summary>
    public static async Task GrantAgentAsync(IKubernetesClient client, ControlPlaneNode node, CancellationToken cancellationToken)
    {
        foreach (var manifest in ForAgent(node))
            await client.ApplyAsync(manifest, "cpctl-operator", cancellationToken);
    }

    private static Assembly Assembly => typeof(ClusterRbac).Assembly;

    private static IReadOnlyList<JsonObject> Parse(string yaml) =>
        [.. PureCalls.Current.Call(yaml, static text => Yaml.ReadAll(text)).Select(document => document.DeepClone().AsObject())];

    private static string Text(string name)
    {
        using var stream = Assembly.GetManifestResourceStream(name)!;
        using var reader = new StreamReader(stream);
        return reader.ReadToEnd();
    }
}
