using Cpctl.Api.Kubernetes;
using Cpctl.Api.Node;
using Cpctl.StaticPods.Agent.Planning;
using Cpctl.StaticPods.Agent.Worker;
using Microsoft.Extensions.Logging;

namespace Cpctl.StaticPods.Agent.Certificates;

/// <summary>How a node gets its certificates: a worker from the operator, a control-plane node from the signers on its disk.</summary>
internal static class NodePreparations
{
    /// <param name="committed">The revision that the node runs; null while there is none.</param>
    public static ServedPreparation Of(
        IKubernetesClient client,
        NodePaths paths,
        NodeIdentity node,
        IAgentApi api,
        Func<TargetRevision?> committed,
        ExpiredClients expired,
        TimeProvider time,
        ILogger logger
    )
    {
        INodePreparation files =
            node.Role == NodeRole.Worker
                ? new WorkerPreparation(client, paths, node, committed, expired, time, logger)
                : new NodePreparation(paths, node, Signers(), expired, time, logger);
        return new ServedPreparation(files, new ServedCertificates(node.Ip, ServedCertificates.PortOf, time), paths, time, logger);

        SignersFollower Signers() =>
            new(client, paths, node, () => api.ControlPlane?.Status?.Keys?.Generation, new Archive(paths, time), logger);
    }
}
