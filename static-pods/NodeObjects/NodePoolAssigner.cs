using System.Text.Json.Nodes;
using Cpctl.Api.Contract;
using Cpctl.Api.Contract.Resources;
using Cpctl.KubeClient;

namespace Cpctl.StaticPods.NodeObjects;

/// <summary>Reads and changes a node's NodePool, for commands.</summary>
public sealed class NodePoolAssigner(IKubernetesClient api)
{
    /// <exception cref="CpctlException">Exit code 2: there is no such node.</exception>
    public async Task<ControlPlaneNode> NodeAsync(string name, CancellationToken cancellationToken) =>
        await ApiErrorTranslator.ExplainAsync(() => api.TryGetAsync(ResourceTypes.ControlPlaneNodes, null, name, cancellationToken))
        ?? throw new CpctlException(
            ExitCode.BadInput,
            $"there is no node {name}",
            "it has no ControlPlaneNode",
            "`kubectl get controlplanenodes` lists all nodes."
        );

    /// <param name="pool">The new pool; null removes the node from its pool.</param>
    /// <param name="dryRun">Whether to validate the change without writing it.</param>
    /// <exception cref="CpctlException">Exit code 2: there is no such node or pool.</exception>
    public async Task ChangeAsync(string name, string? pool, bool dryRun, CancellationToken cancellationToken)
    {
        await NodeAsync(name, cancellationToken);
        await RequirePoolAsync(pool, cancellationToken);
        if (dryRun)
            return;
        var patch = new JsonObject { ["spec"] = new JsonObject { ["pool"] = pool } };
        await ApiErrorTranslator.ExplainAsync(() =>
            api.MergePatchAsync(ResourceTypes.ControlPlaneNodes, null, name, patch, cancellationToken)
        );
    }

    /// <summary>Checks that a NodePool exists. A node assigned to a missing pool would silently keep its settings.</summary>
    /// <param name="pool">The NodePool's name; null skips the check.</param>
    /// <exception cref="CpctlException">Exit code 2: there is no such pool. Exit code 3: the cluster's release has no pools.</exception>
    public async Task RequirePoolAsync(string? pool, CancellationToken cancellationToken)
    {
        if (pool is null)
            return;
        var pools = await ApiErrorTranslator.ExplainAsync(async () =>
        {
            try
            {
                return await api.ListAllAsync(ResourceTypes.NodePools, null, null, cancellationToken);
            }
            catch (KubernetesApiException e) when (e.IsNotFound)
            {
                throw LegacyOperatorCheck.Refusal("the cluster has no kind NodePool");
            }
        });
        if (pools.Any(other => other.Metadata.Name == pool))
            return;
        var existing = string.Join(", ", pools.Select(other => other.Metadata.Name));
        throw new CpctlException(
            ExitCode.BadInput,
            $"there is no NodePool {pool}",
            existing.Length == 0 ? "the cluster has none yet" : $"pools are {existing}",
            "Create it with kubectl first, or choose another one."
        );
    }
}
