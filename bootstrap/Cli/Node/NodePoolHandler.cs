using System.Text.Json.Nodes;
using Cpctl.Api.Contract;
using Cpctl.Api.Contract.Resources;
using Cpctl.Api.Contract.Text;
using Cpctl.Api.Kubernetes;
using Cpctl.Cli.Terminal;
using Cpctl.StaticPods.Machines;
using Cpctl.StaticPods.NodePools;

namespace Cpctl.Cli.Node;

/// <summary><c>cpctl node pool</c> and <c>describe</c>: to which pool a node belongs, and what it has from it.</summary>
internal sealed class NodePoolHandler(CliServices services, string? kubeconfig)
{
    /// <param name="name">The node.</param>
    /// <param name="pool">Null takes it out of its pool.</param>
    /// <param name="dryRun">Only check.</param>
    /// <param name="cancellationToken">Ends the request.</param>
    public async Task<int> AssignAsync(string name, string? pool, bool dryRun, CancellationToken cancellationToken)
    {
        using var api = ClusterConnection.Open(services, kubeconfig);
        await new PoolAssignment(api).ChangeAsync(name, pool, dryRun, cancellationToken);
        var verb = dryRun ? "would belong" : "belongs";
        await services.Console.Out.WriteLineAsync(
            pool is null
                ? $"{name} {verb} to no NodePool, and returns to the settings of the cluster"
                : $"{name} {verb} to NodePool {pool}; `kubectl get nodepool {pool}` shows when it has the pool's settings"
        );
        return (int)ExitCode.Done;
    }

    public async Task<int> DescribeAsync(string name, OutputFormat format, CancellationToken cancellationToken)
    {
        using var api = ClusterConnection.Open(services, kubeconfig);
        var node = await new PoolAssignment(api).NodeAsync(name, cancellationToken);
        var controlPlane = await ClusterErrors.ExplainAsync(() =>
            api.TryGetAsync(ResourceTypes.ControlPlanes, null, ControlPlane.OnlyName, cancellationToken)
        );
        var settings = KubeletOrigins.Of(controlPlane?.Spec.Kubelet, node.Spec);
        var registries = RegistryOrigins.Of(controlPlane?.Spec.Registries ?? [], node.Spec);
        var machine = MachineDescription.Settings(node.Spec);
        if (format != OutputFormat.Table)
        {
            ResultWriter.Write(
                services.Console.Out,
                format,
                new JsonObject
                {
                    ["name"] = name,
                    ["role"] = node.Spec.Role,
                    ["pool"] = node.Spec.Pool,
                    ["phase"] = node.Status?.Phase,
                    ["kubeletVersion"] = node.Status?.Kubelet?.Version,
                    ["kubeletImage"] = node.Status?.Kubelet?.Image,
                    ["kubelet"] = new JsonArray([.. settings.Select(ToJson)]),
                    ["registries"] = new JsonArray([.. registries.Select(ToJson)]),
                    ["registryProblem"] = node.Status?.RegistryProblem,
                    ["machine"] = new JsonArray([.. machine.Select(ToJson)]),
                    ["machineNotes"] = new JsonArray([.. MachineDescription.Notes(node).Select(note => (JsonNode)note)]),
                }
            );
            return (int)ExitCode.Done;
        }

        var pool = node.Spec.Pool is { } named ? $"NodePool {named}" : "no NodePool";
        await services.Console.Out.WriteLineAsync($"{name}: {node.Spec.Role}, {pool}, {node.Status?.Phase ?? "not reported yet"}");
        if (node.Status?.Kubelet is { } kubelet)
        {
            await services.Console.Out.WriteLineAsync(
                $"its kubelet is {kubelet.Version ?? "of an unknown version"}, from {kubelet.Image ?? "the machine's own packages"}"
            );
        }

        foreach (var note in MachineDescription.Notes(node))
            await services.Console.Out.WriteLineAsync(VisibleText.OfLine(note));
        await WriteAsync(settings);
        if (machine.Count > 0)
        {
            await services.Console.Out.WriteLineAsync();
            WriteTable("MACHINE SETTING", machine);
        }

        await WriteAsync(registries, node.Status?.RegistryProblem);
        return (int)ExitCode.Done;
    }

    private async Task WriteAsync(IReadOnlyList<SettingOrigin> settings)
    {
        if (settings.Count == 0)
        {
            await services.Console.Out.WriteLineAsync("its kubelet has only the settings that cpctl gives every kubelet");
            return;
        }

        WriteTable("KUBELET SETTING", settings);
    }

    private void WriteTable(string heading, IReadOnlyList<SettingOrigin> settings)
    {
        var table = new TextTable(heading, "VALUE", "FROM");
        foreach (var setting in settings)
            table.Add(setting.Name, setting.Value, setting.From);
        table.Write(services.Console.Out);
    }

    private async Task WriteAsync(IReadOnlyList<RegistryOrigin> registries, string? problem)
    {
        if (registries.Count > 0)
        {
            await services.Console.Out.WriteLineAsync();
            var table = new TextTable("REGISTRY", "MIRRORS", "CA", "FROM");
            foreach (var (registry, origin) in registries)
            {
                table.Add(
                    registry.Host,
                    string.Join(", ", registry.Mirrors.DefaultIfEmpty("none")),
                    registry.Ca is null ? "" : "yes",
                    origin
                );
            }
            table.Write(services.Console.Out);
        }

        if (problem is not null)
            await services.Console.Out.WriteLineAsync($"warning: {problem}");
    }

    private static JsonNode ToJson(SettingOrigin setting) =>
        new JsonObject
        {
            ["name"] = setting.Name,
            ["value"] = setting.Value,
            ["from"] = setting.From,
        };

    private static JsonNode ToJson(RegistryOrigin origin) =>
        new JsonObject
        {
            ["host"] = origin.Registry.Host,
            ["mirrors"] = new JsonArray([.. origin.Registry.Mirrors.Select(mirror => (JsonNode)mirror)]),
            ["ca"] = origin.Registry.Ca,
            ["from"] = origin.From,
        };
}
