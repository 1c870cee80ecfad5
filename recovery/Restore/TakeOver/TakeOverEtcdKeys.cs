using Cpctl.Api.Contract.Resources;
using Cpctl.Bootstrap.Members;
using Cpctl.Etcd.Database;
using Cpctl.Recovery.Restore.Present;

namespace Cpctl.Recovery.Restore.TakeOver;

/// <summary>
/// The etcd keys that a restored cluster copies from the running cluster that it takes over: the current nodes, their RBAC, their static
/// pod revisions, and the <see cref="ObjectsKeptOnRestore"/>. Everything else comes from the backup. Pure.
/// </summary>
internal static class TakeOverEtcdKeys
{
    /// <summary>
    /// The prefixes of the etcd keys that end in a node's name, other than its Node's. They are written in this order and after the Nodes,
    /// because a ControlPlaneNode without its Node counts as removed, and an object without its owner is garbage-collected.
    /// </summary>
    private static readonly string[] OfNodes =
    [
        WellKnownEtcdKeys.CsiNodes,
        WellKnownEtcdKeys.NodeLeases,
        WellKnownEtcdKeys.ControlPlaneNodes,
        WellKnownEtcdKeys.ClusterRoles + "cpctl:agent:",
        WellKnownEtcdKeys.ClusterRoleBindings + "cpctl:agent:",
    ];

    /// <summary>The etcd key prefixes of the nodes and revisions that are copied from the running cluster.</summary>
    public static IReadOnlyList<string> Folders { get; } = [WellKnownEtcdKeys.Nodes, WellKnownEtcdKeys.Revisions, .. OfNodes];

    /// <summary>Whether --take-over replaces or drops an etcd key, so that the restore plan need not show the backup's value.</summary>
    public static bool Has(string key) =>
        ObjectsKeptOnRestore.IsRevocable(key)
        || ObjectsKeptOnRestore.IsBelow(key, [.. Folders, WellKnownEtcdKeys.Signers, .. WellKnownEtcdKeys.HandOver]);

    /// <summary>
    /// Returns the value of a copied etcd key for the restored cluster; a node loses its pending requests, such as a restart.
    /// </summary>
    /// <exception cref="InvalidDataException">A ControlPlaneNode can't be read.</exception>
    public static byte[] Edit(string key, byte[] value) =>
        key.StartsWith(WellKnownEtcdKeys.ControlPlaneNodes, StringComparison.Ordinal) ? RestoreEtcdKeyEditor.WithoutIntents(value) : value;

    /// <summary>Returns the ordered etcd writes that give the restored cluster the running cluster's nodes and revocations.</summary>
    /// <param name="workers">The backup's workers.</param>
    /// <param name="backupKeys">The keys of the backup's security-related objects (<see cref="SecurityObjectHashes"/>).</param>
    /// <param name="created">The create revisions of the restored cluster's Nodes and ControlPlaneNodes, by key.</param>
    /// <param name="present">The running cluster's values.</param>
    /// <param name="machine">The name and address of the node that runs the restore.</param>
    /// <exception cref="InvalidDataException">An object of cpctl can't be read.</exception>
    public static IEnumerable<TakeOverEtcdWrite> Writes(
        IEnumerable<ControlPlaneNode> workers,
        IEnumerable<string> backupKeys,
        IReadOnlyDictionary<string, long> created,
        IReadOnlyDictionary<string, byte[]> present,
        (string Name, string Ip) machine
    )
    {
        var nodes = ControlPlaneInSnapshot.Of(present).Nodes.ToDictionary(node => node.Metadata.Name ?? "", StringComparer.Ordinal);

        // What is newer than this machine's ControlPlaneNode has joined the restored cluster, during an interruption, and stays.
        var installed = created.GetValueOrDefault(WellKnownEtcdKeys.ControlPlaneNodes + machine.Name, long.MaxValue);
        bool HasJoined(string key) => created.GetValueOrDefault(key) > installed && !present.ContainsKey(key);
        var changed = workers
            .Where(worker => Standing(worker) != Standing(nodes.GetValueOrDefault(worker.Metadata.Name ?? "")))
            .Select(worker => worker.Metadata.Name ?? "")
            .Where(name => name != machine.Name && !HasJoined(WellKnownEtcdKeys.ControlPlaneNodes + name))
            .ToHashSet(StringComparer.Ordinal);

        // Copy the records of revoked access before the nodes, so that the restored cluster never trusts an evicted node.
        foreach (
            var (key, value) in present.Where(one => ObjectsKeptOnRestore.IsRevocable(one.Key) || ObjectsKeptOnRestore.IsOverlaid(one.Key))
        )
        {
            yield return new(key, value, Overwrites: true);
        }
        foreach (var key in backupKeys.Where(key => ObjectsKeptOnRestore.IsRevocable(key) && !present.ContainsKey(key)))
            yield return new(key, null, Overwrites: true);
        foreach (var write in NodeWrites(created.Keys.Where(key => !HasJoined(key)), present, machine))
            yield return write;
        foreach (var folder in OfNodes.Prepend(WellKnownEtcdKeys.Revisions))
        {
            foreach (var (key, value) in present.Where(one => one.Key.StartsWith(folder, StringComparison.Ordinal)))
            {
                var name = OfNodes.Contains(folder) ? key[folder.Length..] : "";
                if (!nodes.TryGetValue(name, out var node) || !RestoredSpec.Replaces(machine, node))
                    yield return new(key, Edit(key, value), changed.Contains(name));
            }
        }

        foreach (var key in Enumerable.Reverse(OfNodes).SelectMany(folder => changed.Select(name => folder + name)))
        {
            if (!present.ContainsKey(key))
                yield return new(key, null, Overwrites: true);
        }
    }

    /// <summary>
    /// Returns the writes that make the restored Nodes those of the running cluster, apart from this machine's. Deletions come first,
    /// because each frees a pod subnet that a newer Node may have.
    /// </summary>
    /// <param name="restoredKeys">The keys of the restored Nodes that are deleted if the running cluster lacks them.</param>
    /// <inheritdoc cref="Writes"/>
    public static IEnumerable<TakeOverEtcdWrite> NodeWrites(
        IEnumerable<string> restoredKeys,
        IReadOnlyDictionary<string, byte[]> present,
        (string Name, string Ip) machine
    )
    {
        var own = ControlPlaneInSnapshot
            .Of(present)
            .Nodes.Where(node => RestoredSpec.Replaces(machine, node))
            .Select(node => node.Metadata.Name)
            .Append(machine.Name)
            .Select(name => WellKnownEtcdKeys.Nodes + name);
        return restoredKeys
            .Where(key => !present.ContainsKey(key))
            .Concat(present.Keys)
            .Where(key => key.StartsWith(WellKnownEtcdKeys.Nodes, StringComparison.Ordinal))
            .Except(own, StringComparer.Ordinal)
            .Select(key => new TakeOverEtcdWrite(key, present.GetValueOrDefault(key), Overwrites: true));
    }

    /// <summary>The properties of a node that an administrator changes by removing, replacing, promoting or reassigning it.</summary>
    private static (string? Uid, string? Role, string? Pool, bool IsEvicted) Standing(ControlPlaneNode? node) =>
        (node?.Metadata.Uid, node?.Spec.Role, node?.Spec.Pool, node?.Spec.Evict == true);
}
