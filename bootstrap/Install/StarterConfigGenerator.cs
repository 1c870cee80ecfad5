using System.Text.Json.Nodes;
using Cpctl.Api.Contract;
using Cpctl.Api.Contract.Configuration;
using Cpctl.Api.Contract.Resources;
using Cpctl.Etcd.Versions;

namespace Cpctl.Bootstrap.Install;

/// <summary>Generates the config file for <c>cpctl config init</c>, which enables features that are off by default. No I/O.</summary>
/// <param name="Version">The version of Kubernetes; null until it is known.</param>
/// <param name="Recipients">The public keys to which backups are encrypted.</param>
public sealed record StarterConfigGenerator(string? Version, IReadOnlyList<string> Recipients)
{
    /// <summary>Where the nodes of a new cluster store their backups.</summary>
    public const string BackupFolder = "/srv/backups";

    private const string NoEndpoint = """
        # Clients use the first node's address. For several control-plane nodes, set one of these:
        # virtualIP: {address: 10.0.0.10}             # a free address that the nodes share
        # controlPlaneEndpoint: api.example.org:6443  # a load balancer
        """;

    private static readonly Dictionary<string, string> Comments = new(StringComparer.Ordinal)
    {
        ["version"] = "# The version of Kubernetes. Without `cpctl apply`, install a kubelet of this version on every machine.",
        ["controlPlaneEndpoint"] = "# Where clients and new nodes reach the API. It must lead to port 6443 of the control-plane nodes.",
        ["virtualIP"] = "# A free address in the nodes' network, which the control-plane nodes share.",
        ["networking"] = "# These ranges can't change later. They must not overlap the machines' networks.",
        ["podNetwork"] = "# Connects the pods, but enforces no NetworkPolicy. Remove it to use another network plugin.",
        ["kubelet"] = "# With `registerWithTaints: []`, control-plane nodes run workloads. It applies only when a node joins.",
        ["kubeProxy"] = "# Set enabled to false if your network plugin replaces kube-proxy.",
        ["dns"] = "# CoreDNS. It forwards other names to the nodes' resolvers, unless you add upstreams or stubDomains.",
        ["upgrade"] = """
            # rehearse: a new version first runs on a copy of the data, and waits for you if it would do harm.
            # trial: a new minor version emulates the old one, and can be undone, until the trial is committed.
            """,
        ["backup"] = """
            # Only a recipient's key opens a backup: keep the key away from the cluster. Every control-plane node gets
            # each backup; to survive the loss of all, replace directory with s3. The schedule is cron's, in UTC.
            """,
    };

    /// <summary>host:port of a load balancer; null for none.</summary>
    public string? Endpoint { get; init; }

    /// <summary>The API's virtual IP, which the control-plane nodes share; null for none.</summary>
    public string? VirtualAddress { get; init; }

    /// <summary>The user's merge patch, which is applied over all generated settings; null for none.</summary>
    public SpecPatch? Patch { get; init; }

    /// <summary>Settings that cpctl proposes for these machines, as a merge patch over the default settings.</summary>
    public JsonObject Proposed { get; init; } = [];

    /// <summary>The spec of the Hosts object, which lists the machines for <c>cpctl apply</c>; null for an install by hand.</summary>
    public JsonObject? Hosts { get; init; }

    /// <summary>Whether the user has given a shared API endpoint for all control-plane nodes: a load balancer or a virtual IP.</summary>
    public bool HasEndpoint =>
        (Endpoint ?? VirtualAddress) is not null || (Patch?.Fields["controlPlaneEndpoint"] ?? Patch?.Fields["virtualIP"]) is not null;

    /// <summary>The command that creates the cluster from the file.</summary>
    public string NextCommand => Hosts is null ? "cpctl bootstrap -f" : "cpctl apply -f";

    private string Head =>
        $"""
            # Check this file with `cpctl config validate`, and create the cluster with `{NextCommand}`.
            # `cpctl config print` shows it with every default.
            apiVersion: {CpctlApiGroup.Current}
            kind: ControlPlane
            metadata:
              name: {ControlPlane.OnlyName}
            spec:

            """;

    private string HostsDocument =>
        Hosts is null
            ? ""
            : $"---\napiVersion: {CpctlApiGroup.Current}\nkind: Hosts\n{Yaml.Write(new JsonObject { ["spec"] = Hosts.DeepClone() })}";

    /// <summary>Renders the configuration file as YAML that passes <c>cpctl config validate</c>.</summary>
    /// <exception cref="CpctlException">Exit code 2: the settings are invalid. The error lists every problem.</exception>
    public string Render()
    {
        var spec = SpecPatch.Merge(SpecPatch.Merge(SpecPatch.Merge(target: null, Fields()), Proposed), Patch?.Fields ?? []);
        var hasEndpoint = spec.ContainsKey("controlPlaneEndpoint") || spec.ContainsKey("virtualIP");
        var sections = spec.Select(field => Section(field.Key, field.Value)).ToList();
        if (!hasEndpoint)
            sections.Insert(Math.Min(1, sections.Count), Indent(NoEndpoint));
        if (!spec.ContainsKey("etcd") && SaferEtcd(spec["version"]?.ToString() ?? "") is { } hint)
            sections.Add(Indent(hint));

        // Add an empty line between sections, unless a section already ends in one: a second would change a YAML block scalar's value.
        var text = Head + sections.Aggregate((all, next) => all + (all.EndsWith("\n\n", StringComparison.Ordinal) ? "" : "\n") + next);
        var problems = ConfigFile.NewClusterProblems(text);
        return problems.Count == 0
            ? text + HostsDocument
            : throw new CpctlException(
                ExitCode.BadInput,
                "these options give no valid configuration",
                string.Join('\n', problems.Select(problem => problem with { File = null })),
                "Correct the options or the patch, and run the command again. Nothing was written."
            );
    }

    /// <summary>The default backup schedule and destination in a new cluster's configuration.</summary>
    public static JsonObject Backup(IReadOnlyList<string> recipients) =>
        new()
        {
            ["schedule"] = "0 */6 * * *",
            ["recipients"] = new JsonArray([.. recipients.Select(recipient => (JsonNode)recipient)]),
            ["destination"] = new JsonObject { ["directory"] = BackupFolder },
        };

    /// <summary>The spec fields that the generated configuration file sets. A field with a null value is left out.</summary>
    private JsonObject Fields()
    {
        var networking = new NetworkingSpec();
        return new JsonObject
        {
            ["version"] = Version,
            ["controlPlaneEndpoint"] = Endpoint,
            ["virtualIP"] = VirtualAddress is null ? null : new JsonObject { ["address"] = VirtualAddress },
            ["networking"] = new JsonObject { ["podSubnet"] = networking.PodSubnet, ["serviceSubnet"] = networking.ServiceSubnet },
            ["podNetwork"] = new JsonObject(),
            ["kubeProxy"] = new JsonObject { ["enabled"] = true },
            ["dns"] = new JsonObject(),
            ["backup"] = Backup(Recipients),
            ["upgrade"] = new JsonObject
            {
                ["rehearse"] = true,
                ["trial"] = new JsonObject { ["duration"] = new UpgradeTrialSpec().Duration },
            },
        };
    }

    /// <summary>
    /// Returns a YAML comment that suggests an etcd version with security fixes; null if there is none. The setting is commented out,
    /// because an explicit etcd version no longer follows Kubernetes upgrades.
    /// </summary>
    private static string? SaferEtcd(string kubernetes)
    {
        var standard = ReleaseVersion.Parse(new ControlPlaneSpec { Version = kubernetes }.EtcdVersion);
        return EtcdVersionTable.SecurityReleaseAfter(standard) is { } safer
            ? $$"""
                # etcd follows Kubernetes, and is {{standard}} now. {{safer}} has security fixes: to run it, name your registry's tag.
                # etcd: {version: {{safer}}-0}
                """
            : null;
    }

    private static string Section(string name, JsonNode? value) =>
        (Comments.TryGetValue(name, out var comment) ? Indent(comment) : "")
        + Indent(Yaml.Write(new JsonObject { [name] = value?.DeepClone() }));

    private static string Indent(string text) =>
        string.Concat((text.EndsWith('\n') ? text[..^1] : text).Split('\n').Select(line => line.Length == 0 ? "\n" : $"  {line}\n"));
}
