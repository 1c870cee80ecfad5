using System.Text.Json.Nodes;
using Cpctl.Agent.PodNetwork;
using Cpctl.Api.Contract.Configuration;
using Cpctl.Api.Contract.Resources;
using Cpctl.Api.Contract.Text;
using Cpctl.Bootstrap.Join;
using Cpctl.Cluster.Manifests;
using Cpctl.NodeLocal;
using Cpctl.Pki.Signers;

namespace Cpctl.Bootstrap.Install;

/// <summary>The closing message of bootstrap: how to use the new cluster, and what it still lacks.</summary>
public static class NextStepsMessage
{
    public static string Text(InstallContext installation, string token)
    {
        var admin = installation.Paths.OnNode(installation.Paths.AdminKubeconfig);
        var record = installation.Record;
        var missing = Missing(record.ControlPlane.Spec, record.Manifests, installation.Paths, isRestored: record.Restored is not null);
        if (ManifestFileLoader.Reminder(record.ControlPlane.Spec, record.Manifests) is { } reminder)
            missing = missing.Prepend(reminder);
        return TerminalLine.Of(
            $"""

            The control plane is up and manages itself.

            Use it from this node:
              kubectl --kubeconfig {admin} get nodes

            Join another control-plane node (this token admits one node within one hour; whoever holds it can become root of the cluster):
              {JoinCommandLineBuilder.Text(
                installation.Endpoint,
                token,
                AuthorityPin.Of(installation.Signers.Cluster.Active.Certificate),
                isWorker: false
            )}

            Create more tokens:  cpctl token create [--worker]
            Change settings:     kubectl --kubeconfig {admin} edit controlplane cluster
            Show the state:      cpctl status
            Test the cluster:    cpctl verify{Paragraphs(missing)}

            """
        );
    }

    /// <summary>Joins paragraphs. Returns IndentedText, because cpctl's terminal output escapes the line breaks in a string.</summary>
    internal static IndentedText Paragraphs(IEnumerable<string> texts) => new(string.Concat(texts.Select(text => $"\n\n{text}")), 0);

    /// <summary>
    /// Returns a paragraph of advice for each thing that the new cluster lacks: a network plugin, DNS or scheduled backups. A restored
    /// cluster is assumed to have its network plugin and DNS from the backup.
    /// </summary>
    internal static IEnumerable<string> Missing(ControlPlaneSpec spec, IReadOnlyList<ConfigMap> manifests, NodePaths paths, bool isRestored)
    {
        var objects = manifests
            .SelectMany(map => map.Data ?? new Dictionary<string, string>())
            .SelectMany(file => ManifestParser.Read(file.Key, file.Value))
            .ToList();

        // Report missing add-ons only if bootstrap has every ConfigMap of spec.manifests: one that is created later could hold any add-on.
        var isKnown = !isRestored && spec.Manifests.Count <= manifests.Count;
        var isConfigured = CniConfiguration.Files(paths).Any();
        if (isKnown && spec.PodNetwork is null && !isConfigured && !objects.Exists(MayBeNetworkPlugin))
            yield return "No network plugin: nodes do not become Ready until you set `podNetwork: {}` in the spec, or install a plugin.";

        if (isKnown && spec.Dns is null && !objects.Exists(obj => IsDnsService(obj, spec)))
        {
            yield return "No DNS: pods can't resolve names. To run CoreDNS:\n"
                + $"  kubectl --kubeconfig {paths.OnNode(paths.AdminKubeconfig)} patch controlplane cluster "
                + """--type merge -p '{"spec":{"dns":{}}}'""";
        }

        if (spec.Backup?.Schedule is null)
            yield return "No scheduled backups: create a key with `cpctl backup keygen -o FILE`, then set spec.backup with a schedule.";
    }

    /// <summary>
    /// Whether a workload may be a network plugin or its operator. These use hostNetwork, because they start before there is a pod network.
    /// </summary>
    private static bool MayBeNetworkPlugin(JsonObject obj) => Field(obj, "spec", "template", "spec", "hostNetwork") == "true";

    private static bool IsDnsService(JsonObject obj, ControlPlaneSpec spec) =>
        Field(obj, "kind") == "Service" && DnsAddresses.OfService(spec).Any(dns => dns.ToString() == Field(obj, "spec", "clusterIP"));

    /// <summary>Returns the value at the path; null when it is absent or the manifest has another shape.</summary>
    private static string? Field(JsonObject obj, params string[] path) =>
        path.Aggregate((JsonNode?)obj, (node, name) => (node as JsonObject)?[name])?.ToString();
}
