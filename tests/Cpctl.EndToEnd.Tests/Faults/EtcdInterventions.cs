using Cpctl.DevCluster.Nodes;
using Cpctl.EndToEnd.Tests.Members;

namespace Cpctl.EndToEnd.Tests.Faults;

/// <summary>Faults for the soak test: damage to an etcd member's data, and manual changes to etcd.</summary>
internal static class EtcdInterventions
{
    /// <summary>A script that raises etcd's NOSPACE alarm through the JSON gateway, because etcdctl can only disarm alarms.</summary>
    private const string Alarm = """
        ask() { curl -sf --cacert /etc/kubernetes/pki/etcd/ca.crt --cert /etc/kubernetes/pki/etcd/healthcheck-client.crt \
          --key /etc/kubernetes/pki/etcd/healthcheck-client.key -d "$2" "https://127.0.0.1:2379/v3/maintenance/$1"; }
        id=$(ask status '{}' | grep -o '"member_id":"[0-9]*"' | grep -o '[0-9]*')
        ask alarm "{\"action\":\"ACTIVATE\",\"alarm\":\"NOSPACE\",\"memberID\":\"$id\"}" || true
        """;

    private const string Stray = ":22380|stray";
    private const string RemoveStray = "$ETCD member list | grep :22380 | cut -d, -f1 | xargs -r -n1 $ETCD member remove";

    public static IReadOnlyList<Intervention> All { get; } =
    [
        new("etcd's data damaged", InterventionKind.Machine, target =>
            MemberFaults.DamageAsync(target.Node, "f=$(ls member/wal/*.wal | tail -1); truncate -s 100 \"$f\"")
        )
        {
            Needs = InterventionNeeds.Boot | InterventionNeeds.EtcdData,
        },
        new("a value changed in a member's database", InterventionKind.Machine, async target =>
        {
            await EtcdctlAsync(
                target.Other,
                "for i in $(seq 30); do $ETCD put /interventions/value value-as-it-was-written && exit 0; sleep 1; done; exit 1"
            );
            await MemberFaults.DamageAsync(
                target.Node,
                "LC_ALL=C sed -i 's/value-as-it-was-written/value-as-it-was-changed/g' member/snap/db"
            );
        }) { Needs = InterventionNeeds.Boot | InterventionNeeds.EtcdData },
        InterventionCatalogue.OnNode("etcd's data directory deleted", "rm -rf /var/lib/etcd/member && pkill -9 -x etcd || true") with
        {
            Needs = InterventionNeeds.EtcdData,
        },
        // On another node, because the member of the drawn one may be among what was killed.
        new("NOSPACE raised by hand", InterventionKind.Refusal, target => target.Other.BashAsync(Alarm))
        {
            Needs = InterventionNeeds.Writes | InterventionNeeds.EtcdData | InterventionNeeds.Operators,
        },
        ByHand(
            "a learner added by hand",
            Stray,
            InterventionKind.Objects,
            target => $"$ETCD member add stray --learner --peer-urls={DeadPeer(target)}",
            _ => RemoveStray
        ) with
        {
            IsOverAsync = HasNoDeadPeerAsync,
        },
        ByHand(
            "a voter added by hand",
            Stray,
            InterventionKind.Alone,
            target => $"$ETCD member add stray --peer-urls={DeadPeer(target)}",
            _ => RemoveStray
        ) with
        {
            AtMost = 2,
        },
        ByHand(
            "a member's peer URL changed by hand",
            ":22380|peer URL",
            InterventionKind.Alone,
            target => PeerUrl(target.Node, DeadPeer(target)),
            target => PeerUrl(target.Node, $"https://{target.Node.Address}:2380")
        ) with
        {
            IsOverAsync = HasNoDeadPeerAsync,
            AtMost = 2,
        },
        // etcdctl has the command from 3.6 on, and the operator cancels the downgrade.
        ByHand(
            "a downgrade of etcd enabled",
            "downgrade",
            InterventionKind.Alone,
            _ => "$ETCD downgrade enable 3.5",
            _ => "$ETCD downgrade cancel || true"
        ) with
        {
            Applies = cluster =>
                !cluster.EtcdImage.Contains(":3.4.", StringComparison.Ordinal)
                && !cluster.EtcdImage.Contains(":3.5.", StringComparison.Ordinal),
            AtMost = 1,
        },
        ByHand(
            "etcd's authentication enabled",
            "authentication",
            InterventionKind.Alone,
            _ => "$ETCD user add root:secret; $ETCD role add root; $ETCD user grant-role root root; $ETCD auth enable",
            _ => "$ETCD --user root:secret auth disable; $ETCD user delete root; $ETCD role delete root; $ETCD get health"
        ) with
        {
            AtMost = 1,
        },
    ];

    private static string DeadPeer(InterventionTarget target) => $"https://{target.Cluster.UnusedAddress}:22380";

    private static Task<bool> HasNoDeadPeerAsync(InterventionTarget target) =>
        target.Other.SucceedsAsync($"members=$(ETCDCTL_API=3 {NodeCommands.Etcdctl} member list) && ! grep -q :22380 <<< \"$members\"");

    private static string PeerUrl(Node node, string url) =>
        $"id=$($ETCD member list | grep ' {node.Name},' | cut -d, -f1); $ETCD member update $id --peer-urls={url}";

    private static Intervention ByHand(
        string name,
        string namedBy,
        InterventionKind kind,
        Func<InterventionTarget, string> command,
        Func<InterventionTarget, string> undo
    ) =>
        new(
            name,
            kind,
            target => EtcdctlAsync(target.Other, $"({command(target)}) || true"),
            target => EtcdctlAsync(target.Other, undo(target))
        )
        {
            NamedBy = namedBy,
        };

    private static Task<string> EtcdctlAsync(Node node, string script) =>
        node.BashAsync($"export ETCDCTL_API=3; ETCD=\"{NodeCommands.Etcdctl}\"; {script}");
}
