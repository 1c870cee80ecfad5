using System.CommandLine;
using Cpctl.DevCluster.Nodes;
using Cpctl.DevCluster.Releases;

namespace Cpctl.Dev.Commands;

/// <summary>The options that select a new node's Kubernetes version and operating system.</summary>
internal sealed class MachineOptions
{
    private const string Mixed = "mixed";

    public Option<string?> Version { get; } =
        new("--version")
        {
            Description =
                $"Kubernetes version, like v1.33.4 or v1.33; default {KubernetesRelease.DefaultVersion}, or what KUBE_BIN_DIR holds.",
        };

    public Option<string> System { get; } =
        new Option<string>("--system")
        {
            Description = $"The system of new nodes; {Mixed} gives them containerd 1.6, 1.7 and 2 in turns.",
            DefaultValueFactory = _ => NodeSystem.Default.Name,
        }.AcceptOnlyFromAmong([.. NodeSystem.All.Select(system => system.Name), Mixed]);

    public IReadOnlyList<NodeSystem> Systems(ParseResult parsed) =>
        parsed.GetValue(System) is Mixed ? NodeSystem.Mixed : [NodeSystem.All.Single(system => system.Name == parsed.GetValue(System))];
}
