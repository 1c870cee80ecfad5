using static Cpctl.EndToEnd.Tests.FromWorkstation.Reach;

namespace Cpctl.EndToEnd.Tests.FromWorkstation;

/// <summary>
/// Every command of the reference, for a cluster whose only node is cp1. A command that needs more nodes, or one of kubeadm, must refuse
/// for that reason. <c>CommandTourTests</c> checks that only the commands are missing that <c>Placements</c> confines to a node.
/// </summary>
internal static class CommandTour
{
    private const string Reset = "reset -f cluster.yaml";
    private const string Backup = "api.tar.age -i recovery.key";

    public static TourStep Keygen { get; } = new(Local, "backup keygen -o recovery.key", "age1");

    public static TourStep Apply { get; } = new(Hosts, "apply -f cluster.yaml", "The cluster passed `cpctl verify`.");

    /// <summary>These run in order.</summary>
    public static IReadOnlyList<TourStep> Offline { get; } =
    [
        new(Local, "version"),
        new(Local, "completion bash", "cpctl"),
        new(Local, "config init --version {version} --recovery-key new.key new.yaml"),
        new(Local, "config validate -f new.yaml"),
        new(Local, "config print -f cluster.yaml --node-ip {address}", "ControlPlane"),
        new(Local, "config migrate -f new.yaml", "ControlPlane"),
        new(Local, "render -f cluster.yaml -o rendered --node-name cp1 --node-ip {address}"),
        new(Local, "certs inspect cluster.kubeconfig"),
        new(Local, "images build-kubelet {kubelet} kubelet.tar --dry-run", "would have"),
        new(Local, "release build index.json --kubernetes v1.30.2 --etcd 3.5.31-0"),
        new(Local, "release sign index.json --key release.key"),
        new(Local, "release verify index.json --public-key {public-key}", "is valid"),
        new(Local, "release publish index.json ./www --public-key {public-key}", "now has"),
    ];

    /// <summary>These run side by side. The first makes the backup for the later steps.</summary>
    public static IReadOnlyList<TourStep> Independent { get; } =
    [
        new(WithoutApi, "backup create -o {way}.tar.age", "read back and verified"),
        new(WithoutApi, "status", "cp1", 0, 1),
        new(WithoutApi, "support -o {way}.tar.gz", ".tar.gz", 0, 1),
        new(WithoutApi, "doctor", "checks on cp1", 0, 1, 4),
        new(WithoutApi, "etcd status", "cp1"),
        new(WithoutApi, "etcd members", "cp1"),
        new(WithoutApi, "etcd usage", "largest writer"),
        new(WithoutApi, "etcd usage {copy} -i recovery.key", "database of the backup"),
        new(WithoutApi, "etcd alarms"),
        new(WithoutApi, "etcd alarms disarm", "no alarms"),
        new(WithoutApi, "etcd defrag --dry-run", "would defragment"),
        new(WithoutApi, "etcd make-room --dry-run", "no room is needed"),
        new(WithoutApi, "etcd move-leader cp1", "leads already"),
        new(WithoutApi, "etcd repair --dry-run"),
        new(WithoutApi, "etcd inspect /var/lib/etcd --node cp1", "etcd is running on it", 3),
        new(WithoutApi, "recover quorum --dry-run --node cp1", "the quorum is not lost", 3),
        new(WithoutApi, "rollout undo --dry-run --node cp1", " revision ", 0, 1),
        new(WithoutApi, "archive list --node cp1", "ARCHIVED AT"),
        new(WithoutApi, "archive prune --last 1 --dry-run --node cp1"),
        new(WithoutApi, "backup list /srv/backups --node cp1", ".tar.age"),
        new(WithoutApi, "backup inspect {copy} -i recovery.key"),
        new(WithoutApi, "backup verify {bundle} -i recovery.key"),
        new(WithoutApi, "backup copy {bundle} /var/tmp --dry-run --node cp1", "would be copied"),
        new(WithoutApi, "certs list", "apiserver"),
        new(WithoutApi, "certs break-glass -o {way}.conf"),
        new(WithoutApi, "images load {image} --dry-run --node cp1", "would load"),
        new(WithoutApi, "adopt plan", "there is nothing to adopt", 2),
        new(WithoutApi, "adopt start --dry-run", "there is nothing to adopt", 2),
        new(NeedsApi, "adopt abort --dry-run", "cpctl has made this cluster", 3),
        new(NeedsApi, "eject --dry-run", "get kubeadm's files"),
        new(NeedsApi, "images list --node cp1", "kube-apiserver"),
        new(NeedsApi, "images pull --dry-run --node cp1", "present"),
        new(NeedsApi, "images save {way}-images.tar --dry-run --node cp1", "would be written"),
        new(NeedsApi, "backup log /srv/backups -i recovery.key --kind configmaps"),
        new(NeedsApi, "backup prune --dry-run --node cp1", "would be removed"),
        new(NeedsApi, "backup pause --dry-run", "would pause"),
        new(NeedsApi, "backup resume", "already active"),
        new(NeedsApi, "diff -f cluster.yaml"),
        new(NeedsApi, "verify --dry-run", "The tests would run"),
        new(NeedsApi, "upgrade plan"),
        new(NeedsApi, "upgrade rehearse --version v1.99.0", "can't skip", 3),
        new(NeedsApi, "upgrade approve", "nothing to approve"),
        new(NeedsApi, "rollout status"),
        new(NeedsApi, "upgrade commit --dry-run", "there is no trial", 3),
        new(NeedsApi, "upgrade undo --dry-run", "there is no trial", 3),
        new(NeedsApi, "rollout history", "RUNS ON"),
        new(NeedsApi, "rollout diff 1 1", "have the same content"),
        new(NeedsApi, "rollout pause --dry-run"),
        new(NeedsApi, "rollout resume"),
        new(NeedsApi, "rollout retry", "nothing to retry"),
        new(NeedsApi, "token create --worker", "cpctl join"),
        new(NeedsApi, "token list", "EXPIRES"),
        new(NeedsApi, "token delete abcdef", "there is no token abcdef", 2),
        new(NeedsApi, "certs renew --dry-run"),
        new(NeedsApi, "kubeconfig list"),
        new(NeedsApi, "kubeconfig revoke nobody", "nobody", 2),
        new(NeedsApi, "node describe cp1", "cp1"),
        new(NeedsApi, "node pool cp1 batch --dry-run", "would belong to NodePool batch"),
        new(NeedsApi, "node userdata --pool batch --dry-run", "No token was created"),
        new(NeedsApi, "node restart cp1 --dry-run", "would be restarted"),
        new(NeedsApi, "node reboot cp1 --dry-run", "be drained and rebooted"),
        new(NeedsApi, "node promote cp1", "is a control-plane node already"),
        new(NeedsApi, "node demote cp1 --dry-run", "the last control-plane node", 3),
        new(NeedsApi, "node remove cp1 --dry-run", "the last control-plane node", 3),
        new(NeedsApi, "node replace cp1 cp2 --dry-run", "there is no control-plane node cp2", 2),
        new(Kubeconfig, "kubeconfig user jane -o jane.conf"),
        new(Kubeconfig, "certs rotate etcd --dry-run"),
        new(Kubeconfig, "endpoint move {address} --dry-run", "would set"),
    ];

    public static TourStep Ui { get; } = new(Kubeconfig, "ui", "http://127.0.0.1:");

    public static TourStep Open { get; } = new(WithoutApi, $"backup open {Backup}", "export KUBECONFIG=");

    /// <summary>These run in order, after the ConfigMap "kept" was deleted, and bring it back.</summary>
    public static IReadOnlyList<TourStep> Undeletion { get; } =
    [
        new(NeedsApi, $"backup diff {Backup} -n default --kind configmaps --summary", "default/kept"),
        new(NeedsApi, "undelete configmap kept --from api.tar.age -i recovery.key --dry-run", "Nothing was changed."),
        new(NeedsApi, $"restore objects {Backup} -n default --kind configmaps --name kept --yes", "Done: 1 created"),
        new(NeedsApi, $"restore {Backup} --in-place --dry-run", "Nothing was changed."),
    ];

    public static TourStep InPlace { get; } = new(Kubeconfig, $"restore {Backup} --in-place --yes");

    /// <summary>These run in order. other.yaml is a copy of the cluster's file, without a kubeconfig beside it.</summary>
    public static IReadOnlyList<TourStep> End { get; } =
    [
        new(Hosts, $"{Reset} --dry-run", "Reset the control-plane nodes: cp1."),
        new(Hosts, Reset, "needs a confirmation", 2),
        new(Hosts, $"{Reset} -i absent.key --yes", "no host is reset without a last backup", 3),
        new(Hosts, "reset -f other.yaml --skip-backup --yes", "may belong to another cluster", 3),
        new(Hosts, $"{Reset} --yes", "The last backup was copied to this machine and verified"),
        new(Hosts, Reset, "Nothing to do"),
        new(Hosts, "recover -f cluster.yaml --dry-run", "cluster.backups/cpctl-"),
    ];

    /// <summary>This runs after <see cref="End"/>, and only over ssh, because a bare machine has no API.</summary>
    public static TourStep OnBareHost { get; } = new(WithoutApi, $"restore {Backup} --node {{address}} --dry-run", "Nothing was changed.");

    public static IEnumerable<TourStep> All => [Keygen, Apply, .. Offline, .. Independent, Ui, Open, .. Undeletion, InPlace, .. End];
}
