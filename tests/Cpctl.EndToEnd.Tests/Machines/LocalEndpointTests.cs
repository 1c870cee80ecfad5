using Cpctl.DevCluster.Nodes;

namespace Cpctl.EndToEnd.Tests.Machines;

/// <summary>A worker's local API proxy finds an API server even when its stored list of servers is unusable.</summary>
[Collection(FreshNodes.Collection)]
[Trait("Category", "Soak")]
public sealed class LocalEndpointTests(FreshNodes nodes)
{
    private const string ServersFile = "/var/lib/cpctl/api-servers";

    [Fact]
    public Task Worker_ListIsTruncatedAndThenNamesOnlyServersThatAreGone_FindsTheApi() =>
        nodes.WithNodesAsync(["before", "after", "sleeper"], async all =>
        {
            var (before, after, worker) = (all[0], all[1], all[2]);
            await nodes.Installer.BootstrapAsync(before, cancellationToken: Cancellation);
            await nodes.Installer.JoinAsync(before, [worker], worker: true, Cancellation);
            await UsesAsync(worker, before);

            await worker.BashAsync($"pkill -STOP -x cpctl; truncate --size 85 {ServersFile}");
            await worker.PowerCycleAsync();
            await UsesAsync(worker, before);

            await worker.KillAsync(Cancellation);
            await nodes.Installer.JoinAsync(before, [after], cancellationToken: Cancellation);
            (await before.CpctlAsync("reset", "--yes")).EnsureSuccess();
            await worker.StartAsync(Cancellation);

            await Log.Progress.StepAsync("the worker finds the new server", () => UsesAsync(worker, after));
        });

    private static Task UsesAsync(Node worker, Node server) =>
        Eventually.HoldsAsync($"{worker.Name} reaches the API and lists {server.Name}", TimeSpan.FromMinutes(4), async () =>
        {
            await worker.BashAsync($"grep -x https://{server.Address}:6443 {ServersFile} && curl -fsk -m 5 https://127.0.0.1:7443/readyz");
            return (await server.GetAsync("controlplanenodes", worker.Name))["status"]?["endpoints"]?.AsArray().Count > 0
                ? null
                : "it has not reported";
        });
}
