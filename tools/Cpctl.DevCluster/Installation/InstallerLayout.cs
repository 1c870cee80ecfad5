using System.Text.Json.Nodes;
using Cpctl.DevCluster.Nodes;

namespace Cpctl.DevCluster.Installation;

/// <summary>What an installer on top of kubeadm does to its machines before and after it runs kubeadm.</summary>
internal abstract class InstallerLayout
{
    /// <summary>The host name of the endpoint, which /etc/hosts resolves; null for the first node's address.</summary>
    public virtual string? EndpointName => null;

    /// <summary>Fields for kubeadm's KubeletConfiguration.</summary>
    public virtual JsonObject Kubelet => [];

    public abstract Task PrepareAsync(Toolchain toolchain, Node[] controlPlane, Node[] workers, CancellationToken cancellationToken);

    /// <summary>Changes kubeadm's ClusterConfiguration.</summary>
    public abstract void Change(JsonObject configuration, Node[] controlPlane);

    public virtual Task FinishAsync(Node[] controlPlane, Node[] workers, CancellationToken cancellationToken) => Task.CompletedTask;

    /// <summary>Runs a script that stops at its first failure, with the node's address in $ip and its name in $name.</summary>
    public static Task<string> RunAsync(Node node, string script, CancellationToken cancellationToken) =>
        node.ShellAsync($"set -eo pipefail; ip={node.Address} name={node.Name}\n{script}", cancellationToken);

    /// <summary>Replaces fields of an object by those of a JSON text.</summary>
    protected static void Set(JsonObject target, string fields)
    {
        foreach (var (name, value) in JsonNode.Parse(fields)!.AsObject())
            target[name] = value?.DeepClone();
    }

    /// <summary>The name and the address of each node, as the items of a JSON array.</summary>
    protected static string NamesOf(Node[] nodes) => string.Join(", ", nodes.Select(node => $"\"{node.Name}\", \"{node.Address}\""));
}
