using Cpctl.Adoption.Nodes;
using Cpctl.Api.Contract;
using Cpctl.Api.Contract.Resources;
using Cpctl.Api.Contract.Text;
using Cpctl.StaticPods.Rollouts;

namespace Cpctl.Adoption.Tasks;

/// <summary>
/// Nodes that change at the same time. Callers store the adoption record only between batches, so that its writes never race.
/// </summary>
internal sealed class NodeBatch(IReadOnlyList<NodeTaskTarget> nodes)
{
    /// <summary>Limits the load on the API, because the command polls each node's task pod.</summary>
    private const int MostNodes = 50;

    public IReadOnlyList<NodeTaskTarget> Nodes => nodes;

    /// <summary>Splits the nodes: the first one alone, as a canary, then batches of the size that rollouts use. Pure.</summary>
    public static IEnumerable<NodeBatch> Split(IReadOnlyList<NodeTaskTarget> all, RolloutSpec rollout)
    {
        var size = Math.Clamp(BatchRolloutPlanner.BatchOf(rollout, all.Count), 1, MostNodes);
        return all.Take(1).Chunk(1).Concat(all.Skip(1).Chunk(size)).Select(some => new NodeBatch(some));
    }

    /// <summary>Changes the nodes and waits for all of them, records those that succeeded, and then fails if any did not.</summary>
    /// <param name="change">Changes one node and reports its progress. Returns the node's problem, or null.</param>
    /// <param name="save">Stores the nodes that succeeded.</param>
    /// <param name="failure">Describes the failure, given the names of the failed nodes and their problems.</param>
    public async Task RunAsync(
        Func<NodeTaskTarget, Action<string>, Task<string?>> change,
        Func<IReadOnlyList<NodeTaskTarget>, Task> save,
        Func<string, string, CpctlException> failure,
        Action<string> report
    )
    {
        if (nodes.Count > 1)
            report($"changing {NameList.Of(nodes.Select(node => node.Name))}");
        var results = await Task.WhenAll(nodes.Select(TryAsync));
        var failed = results.Where(one => one.Problem is not null).ToArray();

        // Save nothing if every node failed: the API may be down, and its error would hide their problems.
        if (failed.Length < results.Length)
            await save([.. results.Where(one => one.Problem is null).Select(one => one.Node)]);
        if (failed.Length > 0)
        {
            var problems = failed.Select(one => failed.Length > 1 ? $"{one.Node.Name}: {one.Problem}" : one.Problem);
            throw failure(NameList.Of(failed.Select(one => one.Node.Name)), string.Join('\n', problems));
        }

        async Task<(NodeTaskTarget Node, string? Problem)> TryAsync(NodeTaskTarget node)
        {
            try
            {
                return (node, await change(node, line => report(node.IsWorker ? $"{node.Name}: {line}" : line)));
            }
            catch (CpctlException e) when (e.Code == ExitCode.Failed)
            {
                return (node, $"{e.Message}\n{e.Remedy}");
            }
        }
    }
}
