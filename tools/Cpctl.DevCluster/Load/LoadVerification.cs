using Cpctl.DevCluster.Installation;
using Cpctl.DevCluster.Nodes;
using Cpctl.Etcd.Client;

namespace Cpctl.DevCluster.Load;

/// <summary>Verifies that the writes which the cluster acknowledged to the load's clients are still stored.</summary>
internal static class LoadVerification
{
    private const int Shown = 5;
    private const int Portion = 2_000;

    private const string Etcdctl = $"{HostEtcd.Access}\netcdctl --command-timeout=60s";

    public static async Task<IReadOnlySet<string>> KeysAsync(Node node, string prefix, CancellationToken cancellationToken) =>
        Lines(await node.ShellAsync($"{Etcdctl} get --prefix --keys-only {prefix}", cancellationToken));

    public static async Task<IReadOnlySet<string>> ObjectsAsync(Node node, CancellationToken cancellationToken) =>
        Lines(
            (
                await node.ShellAsync(
                    $"kubectl --kubeconfig /etc/kubernetes/admin.conf get configmaps -n {LoadNamespace.Name} -o name",
                    cancellationToken
                )
            ).Replace("configmap/", "", StringComparison.Ordinal)
        );

    /// <summary>
    /// Deletes the load's keys and objects in batches, with retries. Deleting hundreds of thousands of keys at once can make a busy etcd
    /// lose its leader. The objects are deleted in etcd too, because the API server deletes them one by one, which takes minutes.
    /// </summary>
    public static async Task CleanAsync(
        Node node,
        string prefix,
        IEnumerable<string> keys,
        IEnumerable<string> objects,
        CancellationToken cancellationToken
    )
    {
        var stored = objects.Select(name => $"/registry/configmaps/{LoadNamespace.Name}/{name}");
        foreach (var portion in new[] { keys, stored }.SelectMany(range => range.Order(StringComparer.Ordinal).Chunk(Portion)))
            await UntilDoneAsync(node, $"{Etcdctl} del {portion[0]} {portion[^1]}", cancellationToken);
        await UntilDoneAsync(node, $"{Etcdctl} del --prefix {prefix}", cancellationToken);
        await UntilDoneAsync(
            node,
            $"kubectl --kubeconfig /etc/kubernetes/admin.conf delete --raw {LoadNamespace.ConfigMapsPath}",
            cancellationToken
        );
    }

    private static Task<string> UntilDoneAsync(Node node, string command, CancellationToken cancellationToken) =>
        node.ShellAsync($"for i in $(seq 20); do {command} >/dev/null && exit 0; sleep 1; done; exit 1", cancellationToken);

    /// <summary>Describes the acknowledged writes that are missing; null if none are.</summary>
    public static string? Missing(string what, WriteLedger ledger, IReadOnlySet<string> present) =>
        ledger.LostFrom(present) is { Count: > 0 } lost
            ? $"{lost.Count} of {ledger.Count} acknowledged {what} are lost: {string.Join(", ", lost.Take(Shown))}{(lost.Count > Shown ? ", …" : "")}"
            : null;

    /// <summary>Describes the first violations of linearizability; null if there are none.</summary>
    public static string? NotLinearizable(IReadOnlyList<KeyOperation> history) =>
        Linearizability.Violations(history) is { Count: > 0 } violations
            ? $"{violations.Count} violations of linearizability in {history.Count} operations: {string.Join("; ", violations.Take(Shown))}"
            : null;

    /// <summary>Describes how the members' data differ at one revision; null if they are equal.</summary>
    public static async Task<string?> DifferenceAsync(IReadOnlyList<EtcdMemberClient> members, CancellationToken cancellationToken)
    {
        // Retry if a compaction ran in between, because it changes what is hashed.
        for (var tries = 0; ; tries++)
        {
            var revision = (await members[0].StatusAsync(cancellationToken)).Revision;
            var hashes = new List<EtcdHash>();
            foreach (var member in members)
            {
                // A linearizable read ensures that this member has reached the revision.
                await member.ProbeAsync(cancellationToken);
                hashes.Add(await member.HashAsync(revision, cancellationToken));
            }
            if (hashes.DistinctBy(hash => hash.CompactRevision).Count() == 1 || tries == 10)
                return Compare(revision, [.. members.Select(member => member.Endpoint.Authority).Zip(hashes)]);
        }
    }

    internal static string? Compare(long revision, IReadOnlyList<(string Member, EtcdHash Hash)> hashes) =>
        hashes.DistinctBy(pair => (pair.Hash.Hash, pair.Hash.CompactRevision)).Count() == 1
            ? null
            : $"the members' data differ at revision {revision}: {string.Join(", ", hashes.Select(pair => $"{pair.Member} has hash {pair.Hash.Hash:x8} (compacted {pair.Hash.CompactRevision})"))}";

    private static HashSet<string> Lines(string text) => [.. text.Split('\n', StringSplitOptions.RemoveEmptyEntries)];
}
