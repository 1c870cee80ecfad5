using Cpctl.DevCluster.Clusters;
using Cpctl.DevCluster.Engine;
using Cpctl.DevCluster.Images;
using Docker.DotNet.Models;
using DotNet.Testcontainers.Builders;
using DotNet.Testcontainers.Configurations;

namespace Cpctl.DevCluster.Nodes;

/// <summary>How a node runs in a container.</summary>
internal static class NodeContainer
{
    public static ContainerBuilder Of(ClusterSettings settings, Node node, Toolchain toolchain)
    {
        var container = WithPrivileges(ContainerEngine.NewContainer(toolchain.NodeImage))
            .WithName(node.Container)
            .WithHostname(node.Name)
            .WithNetwork(settings.Network)
            .WithNetworkAliases(node.Name)
            .WithCreateParameterModifier(parameters => FixAddress(parameters, settings.Network, node.Address))
            // A reboot ends the container's first process with a signal. A node that the engine stops or kills stays off.
            .WithCreateParameterModifier(parameters =>
                parameters.HostConfig!.RestartPolicy = new RestartPolicy { Name = RestartPolicyKind.OnFailure }
            )
            .WithLabel(ClusterLabels.Cluster, settings.Name)
            .WithLabel(ClusterLabels.Node, node.Name)
            .WithEnvironment("container", "docker")
            .WithEnvironment("NODE_POD_PREFIX", settings.PodPrefix)
            .WithEnvironment(GoRuntime.Environment.Select(pair => pair.Split('=')).ToDictionary(pair => pair[0], pair => pair[1]))
            .WithBindMount(toolchain.Kubernetes.Folder, "/opt/kubernetes", AccessMode.ReadOnly)
            .WithBindMount(toolchain.Etcd.Folder, "/opt/etcd", AccessMode.ReadOnly);
        return node.Disks.BindMounts.Aggregate(container, (builder, mount) => builder.WithBindMount(mount.Key, mount.Value));
    }

    /// <summary>What a container needs to run containers itself, without `--privileged`.</summary>
    public static ContainerBuilder WithPrivileges(ContainerBuilder container) =>
        container.WithCreateParameterModifier(parameters =>
        {
            var host = parameters.HostConfig!;
            host.CapAdd = [.. Capabilities.Available()];
            host.SecurityOpt = ["seccomp=unconfined", "apparmor=unconfined"];
            // A private cgroup namespace gives systemd its own root, and its leftover cgroups are removed with the container.
            host.CgroupnsMode = "private";
            host.DeviceCgroupRules = ["a *:* rwm"];
            host.Tmpfs = new Dictionary<string, string> { ["/run"] = "exec,mode=755", ["/run/lock"] = "" };
        });

    /// <summary>Assigns a fixed address to a container in its network.</summary>
    public static void FixAddress(CreateContainerParameters parameters, string network, string address) =>
        parameters.NetworkingConfig!.EndpointsConfig[network].IPAMConfig = new EndpointIPAMConfig { IPv4Address = address };
}
