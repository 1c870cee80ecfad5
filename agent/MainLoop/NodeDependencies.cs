using Cpctl.Agent.Certificates;
using Cpctl.Agent.Etcd;
using Cpctl.Agent.Execution;
using Cpctl.Agent.Grants;
using Cpctl.Agent.Observing;
using Cpctl.Agent.Registries;
using Cpctl.Agent.Repair;
using Cpctl.Agent.Shutdown;
using Cpctl.Agent.State;
using Cpctl.KubeClient.Runtime;
using Cpctl.NodeLocal;
using Cpctl.NodeLocal.Cri;

namespace Cpctl.Agent.MainLoop;

/// <summary>The parts of a node that the agent's observer, executor and reporter share.</summary>
internal sealed record NodeDependencies
{
    public required NodePaths Paths { get; init; }

    public required ManifestDirectory Manifests { get; init; }

    public required ICri Cri { get; init; }

    public required INodeCredentialsPreparer Preparation { get; init; }

    /// <summary>The etcd member and the API server's redirects; null on a worker.</summary>
    public required ControlPlaneDependencies? ControlPlane { get; init; }

    public required NodeDisruptionGate Gate { get; init; }

    public required TemporaryEtcdCleaner Leftovers { get; init; }

    public required KmsPluginObserver KmsPlugins { get; init; }

    public required KubeletRollbackGuard KubeletRollbackGuard { get; init; }

    public required KubeletBinaryStore KubeletBinaries { get; init; }

    public required RegistryHostsWriter Registries { get; init; }

    public required ShutdownRequest Shutdown { get; init; }

    public required RevisionPreflightChecks Checks { get; init; }

    public required AgentStateStore Memory { get; init; }

    public required PhaseJournal Journal { get; init; }

    /// <summary>Repairs the node's missing or damaged files; null disables such repairs.</summary>
    public NodeFileMaintenance? Upkeep { get; init; }

    public required FailureTracker Failures { get; init; }
}
