using System.Globalization;
using Cpctl.DevCluster.Nodes;
using Cpctl.EndToEnd.Tests.Members;

namespace Cpctl.EndToEnd.Tests.Recovery;

/// <summary>After two of three nodes are lost, `cpctl recover quorum` restores etcd on the third, and returning nodes join it.</summary>
[Collection(FreshNodes.Collection)]
[Trait("Category", "Soak")]
public sealed class QuorumTests(FreshNodes nodes)
{
    private const int Enough = 100;

    [Fact]
    public Task Recover_TheOthersBootAgainAndThenAreDestroyed_TheThirdServesAndAllJoinIt() => WithClusterAsync(3, async all =>
        {
            await Log.Progress.StepAsync("the old majority boots after the recovery", () => OldMajorityYieldsAsync(all));
            await Log.Progress.StepAsync("two of three are destroyed", () => NewNodesJoinAsync(all));
        });

    [Fact]
    public Task Recover_KilledInEveryPhase_FinishesWithTheSameCommandAndLosesNothing() => WithClusterAsync(2, async all =>
        {
            var (left, other) = (all[0], all[1]);
            var writes = await WriteAsync(left, left, "before");
            await writes.StopAsync();
            await other.StopAsync(Cancellation);
            await LostAsync(left, [other]);
            foreach (var phase in new[] { "stop", "copy", "replay", "data", "start" })
                await left.KillAtAsync("recovery", phase, "recover", "quorum", "--yes", "--absent-are-off", other.Name);

            Assert.Contains(
                "is not finished",
                (await left.CpctlAsync("recover", "quorum")).EnsureSuccess().Output,
                StringComparison.Ordinal
            );
            (await left.CpctlAsync("recover", "quorum", "--yes")).EnsureSuccess();

            await other.StartAsync(Cancellation);
            await ControlPlaneHealth.IsWholeAsync(all);
            Assert.Empty(await writes.LostAsync());
        });

    [Fact]
    public Task Recover_TheOthersComeBackOrStillServe_IsRefused() => WithClusterAsync(3, async all =>
        {
            await Log.Progress.StepAsync("the others come back during the recovery", () => RecoveryIsAbortedAsync(all));
            await Log.Progress.StepAsync("only the own member is down", () => OwnMemberIsDownAsync(all));
        });

    private static async Task OldMajorityYieldsAsync(List<Node> all)
    {
        var (left, lost) = (all[0], all[1..3]);
        var before = await WriteAsync(left, lost[0], "before");
        await before.StopAsync();
        var refused = await left.CpctlAsync("recover", "quorum", "--yes", "--absent-are-off", Names(lost));
        Assert.Equal(3, refused.ExitCode);
        await Task.WhenAll(lost.Select(node => node.StopAsync(Cancellation)));
        await RecoverAsync(left, lost);

        // Whatever an old API server acknowledges from now on must be in the one cluster.
        var after = new AcknowledgedWrites(left, "after");
        await after.StartAsync(lost[0]);
        await Task.WhenAll(lost.Select(node => node.StartAsync(Cancellation)));

        await ControlPlaneHealth.IsWholeAsync(all);
        await after.ReachAsync(Enough);
        await after.StopAsync();
        foreach (var node in lost)
            Assert.Contains(await MemberFaults.ArchivedAsync(node), name => name.EndsWith("-etcd", StringComparison.Ordinal));
        Assert.Empty(await after.LostAsync());
        Assert.Empty(await before.LostAsync());
    }

    private async Task NewNodesJoinAsync(List<Node> all)
    {
        var (left, lost) = (all[0], all[1..3]);
        var writes = await WriteAsync(left, lost[0], "destroyed");
        await Task.WhenAll(lost.Select(node => node.KillAsync(Cancellation)));
        foreach (var node in lost)
        {
            await nodes.RemoveAsync(node);
            all.Remove(node);
        }

        await writes.StopAsync();
        await RecoverAsync(left, lost);

        // The client wrote through a lost node, so at most one write may not have reached the surviving member.
        var missing = await writes.LostAsync();
        var acknowledged = await writes.AcknowledgedAsync();
        Log.Progress.Say(string.Create(CultureInfo.InvariantCulture, $"{acknowledged.Count} acknowledged, {missing.Count} lost"));
        Assert.True(missing.Count <= 1, string.Join(", ", missing));
        await ControlPlaneHealth.IsWholeAsync([left]);

        await ForgetAsync(left, lost);
        Node[] fresh = [await nodes.AddAsync("new1"), await nodes.AddAsync("new2")];
        all.AddRange(fresh);
        await nodes.Installer.JoinAsync(left, fresh, cancellationToken: Cancellation);
        await ControlPlaneHealth.IsWholeAsync([left, .. fresh]);
        Assert.Equal(missing, await writes.LostAsync());
    }

    private static async Task RecoveryIsAbortedAsync(List<Node> all)
    {
        var (left, others) = (all[0], all[1..3]);
        var writes = await WriteAsync(left, left, "aborted");
        await writes.StopAsync();
        await Task.WhenAll(others.Select(node => node.StopAsync(Cancellation)));
        await LostAsync(left, others);
        await left.KillAtAsync("recovery", "replay", "recover", "quorum", "--yes", "--absent-are-off", Names(others));

        await Task.WhenAll(others.Select(node => node.StartAsync(Cancellation)));
        await Eventually.ContainsAsync("the others to serve", TimeSpan.FromMinutes(2), "is healthy", () =>
            others[0].EtcdctlAsync("endpoint health 2>&1")
        );
        var refused = await left.CpctlAsync("recover", "quorum", "--yes");
        refused.FailsWith(3, "--abort");

        Log.Progress.Say((await left.CpctlAsync("recover", "quorum", "--abort")).EnsureSuccess().Output);
        await ControlPlaneHealth.IsWholeAsync(all);
        Assert.Empty(await writes.LostAsync());
    }

    /// <summary>
    /// A node whose own etcd member is down finds the other members in its files, and refuses a quorum recovery while they serve.
    /// </summary>
    private static async Task OwnMemberIsDownAsync(List<Node> all)
    {
        var (first, others) = (all[0], all[1..3]);
        var writes = await WriteAsync(others[0], others[0], "refused");
        await writes.StopAsync();
        await first.BashAsync(
            "systemctl stop cpctl-repair && mkdir -p /root/aside && "
                + "mv /etc/kubernetes/manifests/cpctl-agent-*.yaml /etc/kubernetes/manifests/etcd-*.yaml /root/aside/"
        );
        await Eventually.IsEmptyAsync("an etcd that has ended", TimeSpan.FromMinutes(1), () => first.BashAsync("pgrep -x etcd || true"));

        string[][] commands =
        [
            ["recover", "quorum"],
            ["recover", "quorum", "--yes"],
            ["recover", "quorum", "--yes", "--absent-are-off", Names(others)],
        ];
        foreach (var command in commands)
        {
            var refused = await first.CpctlAsync(command);
            Log.Progress.Say(refused.Error);
            Assert.Equal(3, refused.ExitCode);
        }

        var members = (await first.CpctlAsync("etcd", "members")).EnsureSuccess().Output;
        Assert.Contains("2 of 3 voters are healthy", members, StringComparison.Ordinal);
        Assert.Equal("", await first.BashAsync("ls /var/lib/cpctl/recovery 2>/dev/null || true"));

        await first.BashAsync("mv /root/aside/*.yaml /etc/kubernetes/manifests/ && systemctl start cpctl-repair");
        await ControlPlaneHealth.IsWholeAsync(all);
        Assert.Empty(await writes.LostAsync());

        // After the removal the node's etcd has exited, so only the others know that it is no member. The endpoint was this node's address.
        (await others[0].CpctlAsync("node", "remove", first.Name)).EnsureSuccess();
        await Eventually.IsEmptyAsync("an etcd that has ended", TimeSpan.FromMinutes(2), () => first.BashAsync("pgrep -x etcd || true"));
        (await first.CpctlAsync("reset", "--yes")).EnsureSuccess();
        Assert.Contains(
            "2 of 2 voters are healthy",
            (await others[0].CpctlAsync("etcd", "members")).EnsureSuccess().Output,
            StringComparison.Ordinal
        );
    }

    private static async Task<AcknowledgedWrites> WriteAsync(Node on, Node through, string name)
    {
        var writes = new AcknowledgedWrites(on, name);
        await writes.StartAsync(through);
        await writes.ReachAsync(Enough);
        return writes;
    }

    /// <summary>Waits until `cpctl recover quorum` reports that the quorum is lost, and prints the command that recovers it.</summary>
    private static async Task LostAsync(Node left, IReadOnlyList<Node> lost)
    {
        var plan = "";
        await Eventually.HoldsAsync("a lost quorum", TimeSpan.FromMinutes(1), async () =>
        {
            var told = await left.CpctlAsync("recover", "quorum");
            plan = told.Output;
            return told.ExitCode == 0 ? null : told.Error;
        });
        Log.Progress.Say(plan);
        Assert.Contains($"cpctl recover quorum --yes --absent-are-off {Names(lost)}", plan, StringComparison.Ordinal);
    }

    private static async Task RecoverAsync(Node left, List<Node> lost)
    {
        await LostAsync(left, lost);
        Assert.Equal(2, (await left.CpctlAsync("recover", "quorum", "--yes")).ExitCode);
        Assert.Equal(3, (await left.CpctlAsync("recover", "quorum", "--yes", "--absent-are-off", lost[0].Name)).ExitCode);

        var started = TimeProvider.System.GetTimestamp();
        var done = (await left.CpctlAsync("recover", "quorum", "--yes", "--absent-are-off", Names(lost))).EnsureSuccess();
        Log.Progress.Say(
            string.Create(
                CultureInfo.InvariantCulture,
                $"serving after {TimeProvider.System.GetElapsedTime(started).TotalSeconds:0.0} s\n{done.Error}\n{done.Output}"
            )
        );
        await left.KubectlAsync("get nodes");
    }

    /// <summary>
    /// Deletes the Nodes of machines that are lost for good, and waits until cpctl has forgotten them. New machines may reuse their
    /// addresses.
    /// </summary>
    private static async Task ForgetAsync(Node left, List<Node> lost)
    {
        await left.KubectlAsync($"delete node {string.Join(' ', lost.Select(node => node.Name))}");
        await Eventually.HoldsAsync("forgotten nodes", TimeSpan.FromMinutes(2), async () =>
            (await left.ListAsync("controlplanenodes"))
                .Select(node => (string)node["metadata"]!["name"]!)
                .Except([left.Name], StringComparer.Ordinal)
                .FirstOrDefault()
        );
    }

    private static string Names(IEnumerable<Node> lost) => string.Join(',', lost.Select(node => node.Name));

    /// <param name="test">Gets the nodes, and keeps the list current when it adds or removes a machine.</param>
    private async Task WithClusterAsync(int count, Func<List<Node>, Task> test)
    {
        List<Node> all = [.. await Task.WhenAll(Enumerable.Range(1, count).Select(i => nodes.AddAsync($"quorum{i}")))];
        try
        {
            await nodes.Installer.BootstrapAsync(all[0], cancellationToken: Cancellation);
            await nodes.Installer.JoinAsync(all[0], all[1..], cancellationToken: Cancellation);
            await ControlPlaneHealth.IsWholeAsync(all);
            await test(all);
        }
        finally
        {
            await nodes.KeepEvidenceAndRemoveAsync(all);
        }
    }
}
