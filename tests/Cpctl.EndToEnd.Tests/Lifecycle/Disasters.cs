using System.Globalization;
using System.Text.Json.Nodes;
using Cpctl.DevCluster.Failover;
using Cpctl.DevCluster.Installation;
using Cpctl.DevCluster.Nodes;
using Cpctl.EndToEnd.Tests.FromWorkstation;
using Cpctl.EndToEnd.Tests.Machines;
using Cpctl.EndToEnd.Tests.Members;
using Cpctl.EndToEnd.Tests.Recovery;

namespace Cpctl.EndToEnd.Tests.Lifecycle;

/// <summary>The stages of the lifecycle in which machines or data are lost and brought back.</summary>
internal static class Disasters
{
    /// <summary>
    /// The holder of the virtual address loses its power. Another node takes the address, the worker replaces the lost node as a spare, and
    /// that node returns as a worker without the keys.
    /// </summary>
    public static async Task LoseTheHolderAsync(this LongLivedCluster cluster)
    {
        var (address, spare) = (cluster.Machines.VirtualAddress, cluster.Workers[0]);
        await using var monitor = new AddressMonitor(address);
        var (pool, edit) = (new TestPool(cluster.First, "spares"), new ControlPlaneEdit(cluster.First));
        await pool.ApplyAsync("{}");
        await pool.AddAsync(spare);
        await edit.PatchAsync(Spec("""{"controlPlane": {"replicas": 3, "sparePool": "spares", "replaceAfter": "1m"}}"""), Cancellation);

        var lost = Assert.Single(await AddressHolders.OfAsync(address, cluster.ControlPlane, Cancellation));
        await cluster.CutPowerAsync(lost);
        Log.Progress.Say($"lifecycle: after the failover, {await cluster.Writes.AccountAsync()}");
        await Roles.HasAsync(cluster.First, spare, "control-plane", hasTaints: false);
        (cluster.ControlPlane, cluster.Workers) = ([.. cluster.ControlPlane, spare], [lost]);
        await Members.Members.AreAsync(cluster.First, cluster.ControlPlane, Roles.Limit);
        await lost.StartAsync(Cancellation);
        await Roles.IsCleanAsync(cluster.First, lost);
        Assert.NotEqual(0, monitor.Moves);
        Assert.Equal(0, monitor.Conflicts);

        // The later stages lose nodes on purpose, and no spare is to step in.
        await new ControlPlaneEdit(cluster.First).PatchAsync(Spec("""{"controlPlane": null}"""), Cancellation);
    }

    /// <summary>A Secret is deleted, and the running nodes return to the moment before.</summary>
    public static async Task RestoreInPlaceAsync(this LongLivedCluster cluster)
    {
        var moment = await cluster.StoredMomentAsync("before-the-mistake");
        await cluster.First.KubectlAsync("delete secret password");
        await cluster.Writes.NextAsync();

        var at = moment.ToString(CultureInfo.InvariantCulture);
        var restored = await cluster.First.CpctlAsync(
            "restore",
            BackupBucket.Place,
            "-i",
            BackupBucket.Key,
            "--at",
            at,
            "--in-place",
            "--yes"
        );

        Log.Progress.Say(restored.Says(0, "default/password").Output);
        cluster.Writes.RestoredTo(moment);
    }

    /// <summary>A firewall cuts etcd's ports between running nodes. A recovery would leave two clusters, so it is refused.</summary>
    public static async Task CutEtcdAsync(this LongLivedCluster cluster)
    {
        const string cut =
            "table inet cut { chain in { type filter hook input priority -300; iif != lo tcp dport { 2379, 2380 } drop; }; }";
        await cluster.WriteFileAsync();
        await Task.WhenAll(cluster.ControlPlane.Select(node => node.BashAsync($"echo '{cut}' | nft -f -")));

        (await cluster.Workstation.RecoverAsync("--yes")).Says(3, "do not reach each other");

        await Task.WhenAll(cluster.ControlPlane.Select(node => node.BashAsync("nft delete table inet cut")));
    }

    /// <summary>Two of three control-plane machines are destroyed. The leader is left, so no acknowledged write may be lost.</summary>
    public static async Task LoseQuorumAsync(this LongLivedCluster cluster)
    {
        var survivor = await Members.Members.LeaderAsync(cluster.ControlPlane);
        var lost = cluster.ControlPlane.Where(node => node != survivor).ToArray();

        // What an earlier recovery leaves if it is cut off before its clean-up. It must not be continued.
        const string earlier = """{"token":"earlier","knownEpoch":1,"absentAreOff":[],"others":[],"begunAt":"2026-01-02T03:04:05Z"}""";
        await survivor.BashAsync(
            $"cd /var/lib/cpctl && mkdir recovery && touch recovery/rebuilt && echo '{earlier}' >recovery/recovery.json"
        );
        await cluster.DestroyAsync(lost);
        await cluster.WriteFileAsync();

        (await cluster.Workstation.RecoverAsync("--yes")).Says(0, $"quorum on {survivor.Name}", "passed `cpctl verify`");
        (await cluster.Workstation.RecoverAsync("--at", "latest", "--dry-run")).Says(3, "--at latest is not used");
    }

    /// <summary>Every machine is destroyed, and a stored moment returns on bare ones, whose names and roles differ.</summary>
    public static async Task LoseEverythingAsync(this LongLivedCluster cluster)
    {
        var stored = await cluster.StoredMomentAsync("before-the-end");
        Node[] old = [.. cluster.ControlPlane, .. cluster.Workers];
        var formerWorker = cluster.Workers[0].Name;
        await Task.WhenAll(old.Select(node => Evidence.KeepAsync(node, "before-the-end")));
        await cluster.DestroyAsync(old);

        cluster.Workers = [];
        cluster.ControlPlane = [await cluster.AddAsync(formerWorker), await cluster.AddAsync("cp4"), await cluster.AddAsync("cp5")];
        await cluster.WriteFileAsync();
        var at = stored.ToString(CultureInfo.InvariantCulture);
        (await cluster.Workstation.RecoverAsync("--yes", "--at", at)).Says(0, $"{BackupBucket.Place} at {at}", "passed `cpctl verify`");

        await cluster.First.KubectlAsync("get configmap before-the-end");
        cluster.Writes.RestoredTo(stored);
    }

    private static JsonObject Spec(string json) => JsonNode.Parse(json)!.AsObject();

    private static Task CutPowerAsync(this LongLivedCluster cluster, params Node[] nodes)
    {
        // The clients need some node to ask, even if it is gone.
        if (cluster.ControlPlane.Except(nodes).ToArray() is [_, ..] others)
            cluster.ControlPlane = others;
        return Task.WhenAll(nodes.Select(node => node.KillAsync(Cancellation)));
    }

    private static async Task DestroyAsync(this LongLivedCluster cluster, Node[] nodes)
    {
        await cluster.CutPowerAsync(nodes);
        foreach (var node in nodes)
            await cluster.Machines.RemoveAsync(node);
    }
}
