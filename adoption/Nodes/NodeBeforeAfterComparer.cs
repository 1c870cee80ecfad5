using Cpctl.Adoption.Access;
using Cpctl.Adoption.Comparison;
using Cpctl.Agent.LocalApi;
using Cpctl.Bootstrap.Nodes;
using Cpctl.NodeLocal;
using Cpctl.NodeLocal.Host;
using Cpctl.StaticPods.Rendering;

namespace Cpctl.Adoption.Nodes;

/// <summary>Records a node's behavior before an adoption or ejection changes it, and compares the behavior afterwards.</summary>
/// <param name="cluster">The API and etcd clients; null on a worker.</param>
internal sealed class NodeBeforeAfterComparer(NodeTaskContext work, ClusterAdminAccess? cluster)
{
    private readonly NodeSettingsObserver _observer = new(work.Services, work.Node.Name, work.Node.Ip, cluster?.Api)
    {
        // A check uses the /configz stored in its task, because a worker gets permission to read /configz only while it is changed.
        Configz = work.Task.IsCheck ? work.Task.RunningKubelet : null,
    };

    public async Task<NodeBehavior> BeforeAsync(CancellationToken cancellationToken)
    {
        var before = await _observer.BeforeAsync(cancellationToken);
        if (!before.HasConfigz)
            work.Report("the kubelet's /configz can't be read, so its files and flags are compared");
        return before;
    }

    /// <summary>Lists what an adoption changes on this node, or adds a refusal if the node can't be observed.</summary>
    /// <param name="pool">The kubelet settings of the node's pool; null for none.</param>
    public async Task<IReadOnlyList<NodeDifference>> ExpectedAsync(string? pool, List<string> refusals, CancellationToken cancellationToken)
    {
        try
        {
            var before = await BeforeAsync(cancellationToken);
            return NodeComparison.Expected(before, OfAdoption(before, pool));
        }
        catch (InvalidDataException e)
        {
            refusals.Add(e.Message);
            return [];
        }
    }

    /// <summary>Adds to a check's result the settings that this node would lose and that the first node's plan does not show.</summary>
    public static async Task<NodeTaskResult> BeyondPlanAsync(NodeTaskContext work, NodeTaskResult check, CancellationToken token)
    {
        if (check.Problem is not null || work.Task.Plan is not { } plan || new KubeadmFileTree(work.Paths).Exists)
            return check;

        using var cluster = work.Node.IsWorker ? null : await ClusterAdminAccess.OpenAsync(work.Services, work.Task.Servers, token);
        var comparison = new NodeBeforeAfterComparer(work, cluster);
        var before = await comparison.BeforeAsync(token);
        var expected = NodeComparison.Expected(before, comparison.OfAdoption(before, check.PoolKubelet));
        return check with { Losses = [.. check.Losses ?? [], .. NodeComparison.Beyond(expected, work.Node.Ip, plan.Items, plan.Nodes)] };
    }

    private NodeBehavior OfAdoption(NodeBehavior before, string? pool)
    {
        var (node, spec, paths) = (work.Node, work.Task.Spec, work.Paths);
        var role = node.IsWorker ? NodeRole.Worker : NodeRole.ControlPlane;
        var naming = new NodeNaming(node.Name, node.Ip) { SecondIp = node.SecondIp };
        var identity = LocalNodeIdentity.Of(naming, role, Guid.Empty, spec.ControlPlaneEndpoint!, paths);
        return NodePrediction.OfCpctl(before, spec, identity, PoolKubelet.Read(pool));
    }

    /// <summary>Checks that an adopted node behaves as predicted. Does nothing if an earlier task had already changed the node.</summary>
    /// <exception cref="InvalidDataException">The node differs in a way that was not predicted.</exception>
    public async Task RequireAdoptedAsync(CancellationToken cancellationToken)
    {
        if (work.Task.Before is not { } before)
            return;

        // Ask the agent for the pool's settings: a worker that is adopted later may have joined a NodePool that the user created.
        using var agent = new AgentSocketClient(work.Paths);
        var pool = work.Task.PoolKubelet ?? (await agent.StatusAsync(cancellationToken)).Node.Spec.PoolKubelet;
        if (await CompareAsync(before, OfAdoption(before, pool), cancellationToken) is { } problem)
            throw new InvalidDataException(problem);
    }

    /// <summary>Compares an ejected node with the prediction. It never rolls back, because the agent and cpctl's keys are gone.</summary>
    /// <returns>The differences that were not predicted; null if there are none, or if the task has not observed the node.</returns>
    public static async Task<string?> EjectedAsync(NodeTaskContext work, CancellationToken cancellationToken)
    {
        if (work.Task is not { Before: { } before, Predicted: { } predicted })
            return null;

        using var cluster = work.Node.IsWorker
            ? null
            : await ClusterAdminAccess.OpenAsync(work.Services, work.Task.Servers, cancellationToken);
        return await new NodeBeforeAfterComparer(work, cluster).CompareAsync(before, predicted, cancellationToken) is { } problem
            ? $"{problem}\nThe node runs kubeadm's files: correct them there, or accept these differences by continuing."
            : null;
    }

    private Task<string?> CompareAsync(NodeBehavior before, NodeBehavior predicted, CancellationToken cancellationToken)
    {
        work.Report("comparing the node with its earlier state");
        return _observer.CompareAsync(before, predicted, cancellationToken);
    }
}
