using Cpctl.Api.Node;
using Cpctl.Api.Node.Cri;
using Cpctl.StaticPods.Agent.Certificates;
using Cpctl.StaticPods.Agent.Etcd;
using Cpctl.StaticPods.Agent.Execution;
using Cpctl.StaticPods.Agent.Failover;
using Cpctl.StaticPods.Agent.Machine;
using Cpctl.StaticPods.Agent.Observing;
using Cpctl.StaticPods.Agent.Registries;
using Cpctl.StaticPods.Agent.Slots;
using Cpctl.StaticPods.Agent.State;

namespace Cpctl.StaticPods.Agent;

/// <summary>The parts of a node that the agent's observer, executor and reporter share.</summary>
internal sealed record NodeParts
{
    public required NodePaths Paths { get; init; }

    public required ManifestDirectory Manifests { get; init; }

    public required ICri Cri { get; init; }

    public required INodePreparation Preparation { get; init; }

    public required INodeEtcd Etcd { get; init; }

    public required IApiServerSlots Slots { get; init; }

    public required IEtcdFailover Failover { get; init; }

    public required BootstrapLeftovers Leftovers { get; init; }

    public required KmsPlugins KmsPlugins { get; init; }

    public required KubeletTrial KubeletTrial { get; init; }

    public required KubeletPrograms KubeletPrograms { get; init; }

    public required RegistryHostsKeeper Registries { get; init; }

    public required ShutdownRequest Shutdown { get; init; }

    public required AgentMemory Memory { get; init; }

    public required Journal Journal { get; init; }
}
