using Cpctl.Etcd.Database;
using Cpctl.Simulation.Etcd;

namespace Cpctl.Simulation.Scenarios;

/// <summary>A restore in place repeats no revision of etcd, and keeps the nodes and keys as the old cluster last had them.</summary>
internal sealed class RestoreRule(Truth truth)
{
    private static readonly string[] Kept = [WellKnownEtcdKeys.ControlPlaneNodes, WellKnownEtcdKeys.Signers, WellKnownEtcdKeys.Revisions];

    /// <summary>Also makes a restored cluster the true one, once it has its ControlPlane, which the restore writes last.</summary>
    public void Check()
    {
        var (old, restored) = (truth.EtcdCluster, truth.World.Part<EtcdClusters>().All[^1]);
        if (restored == old || restored.RestoredRevision == 0 || restored.Store.Get(WellKnownEtcdKeys.ControlPlane) is not { } last)
            return;

        if (restored.RestoredRevision <= old.Store.Revision)
            truth.World.Violate("restore", $"etcd went from revision {old.Store.Revision} back to {restored.RestoredRevision}");
        var differences = Contents(old.Store, old.Store.Revision);
        differences.SymmetricExceptWith(Contents(restored.Store, last.CreateRevision));
        foreach (var (key, _) in differences)
            truth.World.Violate("restore", $"{key} is not as the old cluster last had it");
        truth.SwitchTo(restored);
    }

    private static HashSet<(string Key, string Value)> Contents(KeyStore store, long revision) =>
        [
            .. Kept.SelectMany(key => store.Between(key, key + char.MaxValue, revision))
                .Select(one => (one.Key, Convert.ToBase64String(one.Value))),
        ];
}
