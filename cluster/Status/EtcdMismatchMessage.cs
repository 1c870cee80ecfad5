using Cpctl.Api.Contract.Resources;
using Cpctl.Etcd.Observation;

namespace Cpctl.Cluster.Status;

/// <summary>Describes the result of the latest comparison of the etcd members' data. Pure.</summary>
internal static class EtcdMismatchMessage
{
    /// <returns>A clause that names the members and what to do; null when no member is known to differ.</returns>
    public static string? Text(EtcdClusterStatus? etcd)
    {
        if (etcd?.Comparison is not { Differing: { Count: > 0 } differing } comparison)
            return null;

        var names = string.Join(", ", differing);
        var voters = Voters(etcd);
        return voters.Except(differing, StringComparer.Ordinal).Count() >= ClusterView.QuorumOf(voters.Count)
            ? $"etcd on {names} holds other keys than the majority (revision {comparison.Revision}): "
                + "run `cpctl etcd repair` on a control-plane node to replace it"
            : $"{names} hold different keys (revision {comparison.Revision}), and no majority is known: "
                + "`cpctl etcd repair` on a control-plane node shows what you can do";
    }

    /// <returns>The names of the voters whose data the latest etcd consistency check did not compare.</returns>
    public static IReadOnlyList<string> NotCompared(EtcdClusterStatus etcd) =>
        [.. Voters(etcd).Except(etcd.Comparison?.Compared ?? [], StringComparer.Ordinal).Order(StringComparer.Ordinal)];

    private static List<string> Voters(EtcdClusterStatus etcd) => [.. etcd.Members.Where(member => !member.IsLearner).Select(NameOf)];

    private static string NameOf(EtcdMemberStatus member) => member.Name.Length > 0 ? member.Name : member.Id;
}
