using System.Text.Json.Nodes;
using Cpctl.Api.Contract.Configuration;
using Cpctl.DevCluster.Clusters;
using Cpctl.DevCluster.Nodes;

namespace Cpctl.DevCluster.Installation;

/// <summary>Installs a control plane on bare nodes with the commands that a user would type on them.</summary>
public sealed class Installer(Cluster cluster, Toolchain toolchain, Progress progress)
{
    /// <summary>The address that the control-plane nodes share; null for none.</summary>
    public string? VirtualAddress { get; init; }

    /// <summary>True lets `cpctl config init` write the configuration, which turns scheduled backups on.</summary>
    public bool UsesConfigInit { get; init; }

    /// <summary>HOST:PORT of the API: the virtual address or the load balancer when there is one, else the first node.</summary>
    public async Task<string> EndpointAsync(Node first, CancellationToken cancellationToken = default) =>
        (VirtualAddress ?? (await cluster.LoadBalancer.ExistsAsync(cancellationToken) ? cluster.LoadBalancer.Address : first.Address))
        + $":{ComponentPorts.ApiServer}";

    /// <summary>Runs `cpctl bootstrap` on a node; safe to repeat.</summary>
    /// <param name="change">Changes the configuration file before it is written.</param>
    public async Task BootstrapAsync(Node first, Action<JsonObject>? change = null, CancellationToken cancellationToken = default)
    {
        await ConfigureAsync(first, change, cancellationToken);
        await RunBootstrapAsync(first, cancellationToken);
    }

    /// <summary>
    /// Writes the configuration file on the first node. It is the part of <see cref="BootstrapAsync"/> that benchmarks do not time.
    /// </summary>
    internal async Task ConfigureAsync(Node first, Action<JsonObject>? change, CancellationToken cancellationToken)
    {
        // A resumed installation keeps its original configuration file.
        if (!await InstalledNodes.IsInstalledAsync(first, cancellationToken))
        {
            var file = ControlPlaneFile.Create(toolchain, await EndpointAsync(first, cancellationToken));
            if (await cluster.Registry.ExistsAsync(cancellationToken))
                file["spec"]!["registries"] = new JsonArray(await cluster.Registry.SettingsAsync(cancellationToken));
            if (VirtualAddress is not null)
                file["spec"]!["virtualIP"] = new JsonObject { ["address"] = VirtualAddress };
            if (await NeedsCgroupfsAsync(first, cancellationToken))
                file["spec"]!["kubelet"]!["cgroupDriver"] = "cgroupfs";
            change?.Invoke(file);
            if (UsesConfigInit)
                await InitConfigurationAsync(first, file, cancellationToken);
            else
                await first.WriteFileAsync(ControlPlaneFile.Path, ControlPlaneFile.Text(file), cancellationToken);
        }
    }

    private static async Task InitConfigurationAsync(Node first, JsonObject settings, CancellationToken cancellationToken)
    {
        const string patch = "/etc/cpctl/patch.json";
        const string key = "/root/recovery.key";
        settings.Remove("metadata");
        await first.WriteFileAsync(patch, ControlPlaneFile.Text(settings), cancellationToken);
        // Remove the files of an earlier failed attempt, which `config init` would refuse to overwrite.
        await first.ShellAsync(
            $"rm -f {ControlPlaneFile.Path} {key} && cpctl config init {ControlPlaneFile.Path} --patch {patch} --recovery-key {key}",
            cancellationToken
        );
    }

    /// <summary>Whether the kubelet must use cgroupfs. containerd 1 does by default, and can't report its driver to the kubelet.</summary>
    private static async Task<bool> NeedsCgroupfsAsync(Node node, CancellationToken cancellationToken)
    {
        const string script = "containerd --version | grep -q ' v\\?1\\.' && ! grep -q 'SystemdCgroup = true' /etc/containerd/config.toml";
        return await node.SucceedsAsync(["bash", "-c", script], cancellationToken);
    }

    internal async Task RunBootstrapAsync(Node first, CancellationToken cancellationToken)
    {
        await RunAsync(
            first,
            ["cpctl", "bootstrap", "--config", ControlPlaneFile.Path, .. await CredentialsAsync(cancellationToken)],
            cancellationToken
        );
    }

    /// <summary>Runs `cpctl join` on nodes, all at the same time, with a token of its own for each.</summary>
    public Task JoinAsync(Node first, IEnumerable<Node> nodes, bool worker = false, CancellationToken cancellationToken = default) =>
        Task.WhenAll(nodes.Select(node => JoinAsync(first, node, worker, cancellationToken)));

    private async Task JoinAsync(Node first, Node node, bool worker, CancellationToken cancellationToken)
    {
        string[] role = worker ? ["--worker"] : [];
        var created = await first.ExecAsync(["cpctl", "token", "create", .. role], cancellationToken: cancellationToken);
        var line = JoinCommandLine.Parse(created.EnsureSuccess().Output);
        var endpoint = await EndpointAsync(first, cancellationToken);
        await RunAsync(
            node,
            ["cpctl", "join", endpoint, "--token", line.Token, "--ca-cert-hash", line.AuthorityHash, .. role],
            cancellationToken
        );
    }

    /// <summary>
    /// Returns the bootstrap options for registry credentials. Nodes that join later get the credentials from the cluster.
    /// </summary>
    private async Task<string[]> CredentialsAsync(CancellationToken cancellationToken) =>
        await cluster.Registry.ExistsAsync(cancellationToken) ? ["--registry-credentials", ImageRegistry.CredentialsPath] : [];

    private async Task RunAsync(Node node, string[] command, CancellationToken cancellationToken)
    {
        await progress.StepAsync($"{node.Name}: {command[0]} {command[1]}", async () =>
            (
                await node.ExecAsync(
                    command,
                    onLine: line => progress.Say($"  {node.Name} | {JoinCommandLine.Redact(line)}"),
                    cancellationToken: cancellationToken
                )
            ).EnsureSuccess()
        );
    }
}
