using System.Text;
using Cpctl.Api.Contract.Configuration;

namespace Cpctl.Api.Tests.Contract.Configuration.Schema;

/// <summary>Generates docs/configuration.md from the CRDs, so that the page always matches them.</summary>
internal static class ConfigurationReference
{
    public static string Markdown()
    {
        var controlPlane = new SchemaNode(CrdCatalog.ControlPlaneSchema);
        var node = new SchemaNode(CrdCatalog.ControlPlaneNodeSchema);
        var text = new StringBuilder();
        text.Append(Introduction);
        text.Append("```yaml\n").Append(ExampleConfiguration.Text(controlPlane.Property("spec")!)).Append("```\n\n");
        text.Append(Rules);
        AppendObject(text, "spec", controlPlane.Property("spec")!);
        text.Append("# Status\n\n`kubectl get controlplane cluster -o yaml` shows what the operator observes.\n\n");
        AppendObject(text, "status", controlPlane.Property("status")!);
        text.Append("# ControlPlaneNode\n\n").Append(node.Description).Append("\n\n");
        AppendObject(text, "spec", node.Property("spec")!);
        AppendObject(text, "status", node.Property("status")!);
        var backup = new SchemaNode(CrdCatalog.EtcdBackupSchema);
        text.Append("# EtcdBackup\n\n").Append(backup.Description).Append("\n\n");
        AppendObject(text, "spec", backup.Property("spec")!);
        AppendObject(text, "status", backup.Property("status")!);
        var pool = new SchemaNode(CrdCatalog.NodePoolSchema);
        text.Append("# NodePool\n\n").Append(pool.Description).Append(" [Node pools](node-pools.md) shows how to use it.\n\n");
        AppendObject(text, "spec", pool.Property("spec")!);
        AppendObject(text, "status", pool.Property("status")!);
        return text.ToString().TrimEnd('\n') + "\n";
    }

    private const string Introduction = """
        <!-- Generated from api/Contract/Crds; regenerate with: UPDATE_GOLDEN=1 dotnet run --project tests/Cpctl.Api.Tests -->
        # Configuration

        One object, `ControlPlane/cluster`, describes the control plane. Pass it to `cpctl bootstrap -f` as a file. After the
        installation, edit the object with kubectl: every change is rolled out node by node. Only `version` is required.
        `kubectl explain controlplane.spec --recursive` shows the same reference in a terminal.

        If a file has problems, cpctl reports all of them at once, each with its line, and changes nothing (exit code 2).

        | to | run |
        |---|---|
        | check a file without a cluster | `cpctl config validate -f FILE` |
        | see it with every default, as bootstrap would create it | `cpctl config print -f FILE` |
        | see what it would change in a running cluster | `cpctl diff -f FILE` |
        | write an older file in the current [API version](api-versions.md) | `cpctl config migrate -f FILE` |

        ## Every setting with its default

        Settings without a default are shown as comments.


        """;

    private const string Rules = """
        ## Rules between settings

        - Pod and service subnets must not overlap, must have the same address family, and must contain neither a node nor the endpoint. For
          [dual stack](install.md#dual-stack), both have two ranges, with the same family first; Kubernetes 1.21 or later has it.
        - Each node takes a /24 (IPv6: /64) of the pod subnet, whose prefix length must be 8 to 22 (IPv6: 48 to 62). The service subnet must
          have 4 to 20 bits of addresses.
        - `networking` and `clusterName` can't change after bootstrap. Versions can only rise, one minor version at a time.
        - `etcd.electionTimeout` must be at least five times `etcd.heartbeatInterval`.
        - `certificates.leafValidity` must be at most `certificates.authorityValidity`, and `certificates.renewBefore` at most half of
          `leafValidity`.
        - `rollout.minReadySeconds` must be at most half of `rollout.verifyTimeout`.
        - `archives.minAge` must be at least 24h and at most `archives.maxAge`. `archives.keep` must be at most `archives.maxCount`.
        - `backup.recipients` must contain at least one recipient, or `backup.plaintext` must be true, but not both. `backup.destination` is
          required. A schedule must have at least one future date, and its time zone must exist.
        - `updates.publicKeys` must contain at least one key. A window of `updates` must be at least as long as `rollout.verifyTimeout`.
        - `extraArgs` must not contain flags that cpctl sets itself; the error names the setting to use instead. It must not contain flags that
          the component of this release lacks either. `_` in the name of a flag counts as `-`, as in Kubernetes, and each flag may appear only
          once.
        - `runtime-config` must not disable APIs that cpctl and the cluster's components need: the core API and `coordination.k8s.io`,
          `rbac.authorization.k8s.io`, `certificates.k8s.io`, `apiextensions.k8s.io`, `apiregistration.k8s.io`, `authentication.k8s.io`,
          `authorization.k8s.io`, `discovery.k8s.io`. `etcd-prefix` can't change. The admission plugin `AlwaysDeny` can't be enabled, and
          `NodeRestriction` can't be disabled.
        - `kubelet` must not set static pods, certificates of the kubelet, anonymous access, `readOnlyPort`, or an `authorization.mode` other
          than `Webhook`, and must not disable the kubelet's server or health port. The socket of the container runtime is a setting of each node:
          `--cri-socket`.
        - Values in `kubelet.extraArgs` must not contain spaces, quotes, `$`, backquotes or backslashes. Labels in `node-labels` must not be of
          `kubernetes.io` or `k8s.io`, except those that a kubelet may give its own node.
        - `kubeProxy.config` must not set `mode` (use `kubeProxy.mode`), `clusterCIDR`, `hostnameOverride` or `clientConnection.kubeconfig`.
        - Servers in `dns` must not be loopback addresses or the DNS Service itself. A stub domain must not hide the names of Services or
          pods. With `dns`, `kubelet.clusterDomain` must not differ from `networking.dnsDomain`.

        A change that breaks a rule gets no revision; the condition `SpecValid` shows the reason. From Kubernetes 1.30 on, the API
        server [refuses some of these changes at once](rollouts.md#check-a-change-first).

        Durations use Go's format: `500ms`, `30s`, `1h30m`.

        # Settings


        """;

    private static void AppendObject(StringBuilder text, string path, SchemaNode schema)
    {
        text.Append("## ").Append(path).Append("\n\n");
        if (schema.Description.Length > 0)
            text.Append(schema.Description).Append("\n\n");

        text.Append("| field | type | default | description |\n|---|---|---|---|\n");
        foreach (var (name, property) in schema.Properties)
            text.Append($"| `{name}` | {TypeOf(property)} | {DefaultOf(name, schema, property)} | {Cell(property.Description)} |\n");

        text.Append('\n');
        foreach (var (name, property) in schema.Properties)
        {
            if (property.Properties.Count > 0)
                AppendObject(text, $"{path}.{name}", property);
            else if (property.Items is { Properties.Count: > 0 } items)
                AppendObject(text, $"{path}.{name}[]", items);
        }
    }

    private static string TypeOf(SchemaNode schema) =>
        Cell(
            schema switch
            {
                { Type: "object", AdditionalProperties: { } values } => $"map of {values.Type}",
                { Type: "array", Items: { } items } => $"list of {items.Type}",
                { Enum.Count: > 0 } => string.Join(", ", schema.Enum.Select(value => $"`{value}`")),
                { Format: "date-time" } => "time",
                { Pattern: { } pattern } => RegexPatternDescriber.Of(pattern),
                { Minimum: { } low, Maximum: { } high } => $"{schema.Type}, {low} to {high}",
                _ => schema.Type,
            }
        );

    private static string DefaultOf(string name, SchemaNode owner, SchemaNode schema) =>
        owner.Required.Contains(name, StringComparer.Ordinal) ? "**required**"
        : schema.Properties.Count > 0 || !schema.HasDefault ? ""
        : Cell($"`{schema.Default?.ToJsonString()}`");

    private static string Cell(string text) => text.Replace("|", "\\|", StringComparison.Ordinal);
}
