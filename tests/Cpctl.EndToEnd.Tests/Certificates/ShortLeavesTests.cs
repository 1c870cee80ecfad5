using System.Globalization;
using Cpctl.DevCluster.Load;
using Cpctl.DevCluster.Nodes;
using Cpctl.EndToEnd.Tests.Rollouts;

namespace Cpctl.EndToEnd.Tests.Certificates;

/// <summary>Leaf certificates that are valid for three minutes are renewed repeatedly under load, and no request fails.</summary>
[Collection(SharedCluster.Collection)]
[Trait("Category", "Soak")]
public sealed class ShortLeavesTests(SharedCluster cluster)
{
    private const int Renewals = 5;
    private static readonly TimeSpan Least = TimeSpan.FromMinutes(15);
    private static readonly TimeSpan WaitLimit = TimeSpan.FromMinutes(30);
    private static readonly string[] Steady = ["^etcd --", "^kube-apiserver --", "^/usr/bin/cpctl agent", "^/usr/bin/cpctl operator"];

    /// <summary>
    /// The processes that may restart in this test. They keep a connection with an expired certificate for up to five minutes, and exit
    /// when that costs them their lease.
    /// </summary>
    private static readonly string[] Unsteady = ["^kube-controller-manager --", "^kube-scheduler --"];

    [Fact]
    public async Task Leaves_OfThreeMinutes_AreRenewedAgainAndAgainAndNoRequestFails()
    {
        var first = cluster.Nodes[0];

        // The load's own certificate was issued earlier and outlives the test, which is about the cluster's certificates.
        await using var load = await ClusterLoad.StartAsync(
            cluster.Nodes,
            cluster.Endpoint.Split(':')[0],
            new LoadOptions { EtcdWritesPerSecond = 100, ApiRequestsPerSecond = 5 },
            Cancellation
        );
        var isShort = true;
        try
        {
            await SetLifeAsync(first, "3m");
            var (from, before, unsteady) = (load.Clock.Now, await ProcessesAsync(Steady), await ProcessesAsync(Unsteady));
            var renewals = await FollowAsync(first, () => load.Clock.Now - from);
            var (took, after) = (load.Clock.Now - from, await ProcessesAsync(Steady));
            var restarted = unsteady
                .Zip(await ProcessesAsync(Unsteady))
                .Where(pair => pair.First != pair.Second)
                .Select(pair => pair.First)
                .ToList();

            // Restore the normal validity first: verifying the load takes kubectl longer than a short certificate lasts, and kubectl reads
            // its certificate only once.
            await SetLifeAsync(first, null);
            isShort = false;
            var report = await load.StopAsync(from, Cancellation);
            Log.Progress.Say(
                string.Create(
                    CultureInfo.InvariantCulture,
                    $"{renewals.Count} leaves of 3 minutes, renewed {renewals.Values.Min()} to {renewals.Values.Max()} times in {took.TotalSeconds:0} s; {report.Etcd.Requests} writes to etcd, {report.Acknowledged} acknowledged and none lost, {report.Faults().Count} requests failed; restarted besides kubelets: {(restarted.Count == 0 ? "none" : string.Join(", ", restarted))}"
                )
            );

            Assert.Equal(before, after);
            NothingIsLost.In(report);
            EtcdInstants.AreAllThatFailed(report, restarts: 0);
        }
        finally
        {
            if (isShort)
                await SetLifeAsync(first, null);
        }

        await ControlPlaneHealth.IsWholeAsync(cluster.Nodes);
    }

    /// <summary>Sets the validity of leaf certificates and renews them, because existing certificates keep their old validity.</summary>
    private async Task SetLifeAsync(Node first, string? life)
    {
        var before = await cluster.Edit().SettledAsync();
        await cluster.Edit().SetAsync("certificates", "leafValidity", life, CancellationToken.None);
        await cluster.Edit().WaitForRolloutAsync(before, WaitLimit, CancellationToken.None);
        (await first.CpctlAsync("certs", "renew")).EnsureSuccess();
        await Eventually.HoldsAsync("leaves of the new life", WaitLimit, async () =>
        {
            var longest = (await LeavesAsync(first)).Max(leaf => leaf.NotAfter) - TimeProvider.System.GetUtcNow();
            return (longest < TimeSpan.FromMinutes(4)) == (life is not null) ? null : $"the longest lives for another {longest:c}";
        });
    }

    /// <summary>
    /// Counts the renewals of each leaf certificate, until each has had enough and the test's minimum duration has passed.
    /// </summary>
    private static async Task<Dictionary<string, int>> FollowAsync(Node first, Func<TimeSpan> elapsed)
    {
        Dictionary<string, (DateTimeOffset NotAfter, int Renewals)> seen = new(StringComparer.Ordinal);
        await Eventually.HoldsAsync($"{Renewals} renewals of each leaf", WaitLimit, async () =>
        {
            foreach (var (name, notAfter, state) in await LeavesAsync(first))
            {
                Assert.NotEqual("Expired", state);
                seen[name] = seen.TryGetValue(name, out var last)
                    ? (notAfter, last.Renewals + (notAfter > last.NotAfter ? 1 : 0))
                    : (notAfter, 0);
            }

            var least = seen.MinBy(leaf => leaf.Value.Renewals);
            return least.Value.Renewals >= Renewals && elapsed() >= Least
                ? null
                : $"{least.Key}: {least.Value.Renewals} after {elapsed():c}";
        });
        return seen.ToDictionary(leaf => leaf.Key, leaf => leaf.Value.Renewals, StringComparer.Ordinal);
    }

    private static async Task<IReadOnlyList<(string Name, DateTimeOffset NotAfter, string? State)>> LeavesAsync(Node node) =>
        [
            .. (await node.CertificatesAsync())
                .Where(item => (string?)item["renewedBy"] == "agent")
                .Select(item =>
                    (
                        $"{item["node"]}/{item["name"]}",
                        DateTimeOffset.Parse((string)item["notAfter"]!, CultureInfo.InvariantCulture),
                        (string?)item["state"]
                    )
                ),
        ];

    /// <summary>
    /// Lists the ids of the given processes on each node, to detect restarts. The kubelet does restart: see docs/certificates.md.
    /// </summary>
    private async Task<IReadOnlyList<string>> ProcessesAsync(string[] processes)
    {
        var lines = new List<string>();
        foreach (var node in cluster.Nodes)
        {
            foreach (var process in processes)
            {
                lines.Add(
                    $"{node.Name} {process} {string.Join(',', (await node.BashAsync($"pgrep -f '{process}'")).Split('\n', StringSplitOptions.RemoveEmptyEntries))}"
                );
            }
        }

        return lines;
    }
}
