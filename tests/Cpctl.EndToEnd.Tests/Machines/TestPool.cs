using Cpctl.DevCluster.Nodes;

namespace Cpctl.EndToEnd.Tests.Machines;

/// <summary>Creates, changes and observes a NodePool in tests, as an administrator on one node would.</summary>
internal sealed class TestPool(Node from, string name)
{
    private static readonly TimeSpan Limit = TimeSpan.FromMinutes(6);

    /// <param name="spec">YAML.</param>
    public Task ApplyAsync(string spec) =>
        from.ApplyAsync(
            $"apiVersion: cpctl.dev/v1beta1\nkind: NodePool\nmetadata: {{name: {name}}}\nspec:\n  {spec.ReplaceLineEndings("\n  ")}\n"
        );

    public async Task AddAsync(Node node) => (await from.CpctlAsync("node", "pool", node.Name, name)).EnsureSuccess();

    public async Task RemoveAsync(Node node) => (await from.CpctlAsync("node", "pool", node.Name, "--none")).EnsureSuccess();

    /// <summary>Waits until the pool's condition has this reason, for its present spec and this number of nodes.</summary>
    /// <returns>The message.</returns>
    public async Task<string> SaysAsync(string reason, int nodes)
    {
        var said = "";
        await Eventually.HoldsAsync($"NodePool {name} says {reason}", Limit, async () =>
        {
            var pool = await from.GetAsync("nodepools", name);
            var (status, condition) = (pool["status"], pool["status"]?["conditions"]?[0]);
            if ((long?)status?["observedGeneration"] != (long?)pool["metadata"]!["generation"] || (int?)status?["nodes"] != nodes)
                return $"the status is outdated: {status}";

            if ($"{condition?["reason"]}: {condition?["message"]}" is var says && says != said)
                Log.Progress.Say(said = says);
            return (string?)condition?["reason"] == reason ? null : said;
        });
        return said;
    }
}
