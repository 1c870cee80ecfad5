namespace Cpctl.Cli.Remote;

/// <summary>Lists where each cpctl command runs: on the user's machine or on a node.</summary>
internal static class CommandPlacementTable
{
    private static readonly Placement Etcd = new(CommandLocation.ControlPlane, "needs a certificate for etcd") { HasHost = true };
    private static readonly Placement HandOver = new(CommandLocation.ControlPlane, "needs the files and keys of a control-plane node");
    private static readonly Placement Past = new(CommandLocation.ControlPlane, "starts an etcd and an API server from a node's images");
    private static readonly Placement Api = new(CommandLocation.Api, "needs only the API");
    private static readonly Placement Images = new(CommandLocation.HereOrNode, "uses one machine's container runtime")
    {
        Inputs = ["--filename"],
    };
    private static readonly Placement Backups = new(
        CommandLocation.HereOrNode,
        "reads backups here, in a bucket, or in a node's directory"
    );
    private static readonly Placement Archive = new(CommandLocation.NamedNode, "works on one node's archive");

    private static readonly (string Commands, Placement Placement)[] Rows =
    [
        ("apply, recover", new(CommandLocation.Here, "reaches all hosts itself")),
        ("reset", new(CommandLocation.Here, "takes this machine apart, or with -f reaches all hosts itself")),
        ("version, completion, render, certs inspect, backup keygen, images build-kubelet", new(CommandLocation.Here, "needs no cluster")),
        ("config init, config validate, config print, config migrate", new(CommandLocation.Here, "needs no cluster")),
        ("release build, release sign, release verify, release publish", new(CommandLocation.Here, "needs no cluster")),
        ("ui", new(CommandLocation.Here, "serves this machine's browser")),
        ("kubeconfig user, certs rotate", new(CommandLocation.Here, "creates or reads private keys on this machine")),
        ("endpoint move", new(CommandLocation.Here, "checks the new endpoint from this machine")),
        ("status", Api with { AsksAgent = true }),
        ("support", Api with { AsksAgent = true, Output = "--output" }),
        ("diff", Api with { Inputs = ["--filename"], ReadsClusterFile = true }),
        ("verify, upgrade plan, certs list, certs renew, kubeconfig list, kubeconfig revoke, backup pause, backup resume", Api),
        ("token create, token list, token delete, node describe, node pool, node userdata", Api),
        ("node remove, node replace, node promote, node demote, node restart, node reboot", Api),
        ("rollout status, rollout history, rollout diff, rollout pause, rollout resume, rollout retry", Api),
        ("upgrade commit, upgrade undo", Api),
        ("images list", Images),
        ("images pull", Images with { Inputs = ["--filename", "--registry-credentials"] }),
        ("images save", Images with { Inputs = ["--filename", "--with"], Output = "file" }),
        ("images load", Images with { Inputs = ["file"] }),
        ("backup list, backup prune, backup copy", Backups),
        ("backup inspect", Backups with { Inputs = ["file"] }),
        ("backup log", Backups with { Inputs = ["location"] }),
        ("etcd inspect", new(CommandLocation.HereOrNode, "reads a directory here or on a node") { HasHost = true }),
        ("etcd status, etcd members, etcd alarms, etcd alarms disarm", Etcd),
        ("etcd defrag, etcd make-room, etcd move-leader, etcd repair", Etcd with { Continues = true }),
        ("etcd usage", Etcd with { Inputs = ["backup"], WithInput = CommandLocation.HereOrNode }),
        ("backup create", Etcd with { Output = "--output" }),
        (
            "certs break-glass",
            new(CommandLocation.ControlPlane, "signs with the cluster's CA") { Output = "--output", ReturnsKubeconfig = true }
        ),
        ("doctor", HandOver),
        ("adopt plan", HandOver with { Inputs = ["--patch"] }),
        ("adopt start", HandOver with { Inputs = ["--patch"], Continues = true }),
        ("adopt abort, eject", HandOver with { Continues = true }),
        ("upgrade rehearse", Past with { AvoidsEtcdLeader = true }),
        ("upgrade approve", Api),
        ("backup verify", Past with { Inputs = ["file"], OnlyWith = ("--drill", CommandLocation.HereOrNode) }),
        ("backup open", Past with { Inputs = ["location"], HasTunnel = true }),
        ("backup diff", Past with { Inputs = ["location", "other"] }),
        ("undelete", Past with { Inputs = ["--from"], Continues = true }),
        ("restore objects", Past with { Inputs = ["location"], Continues = true }),
        (
            "restore",
            new(CommandLocation.ControlPlane, "makes one machine a node, unless it restores in place")
            {
                Inputs = ["file", "--patch"],
                Continues = true,
                OnlyWith = ("--in-place", CommandLocation.NewHost),
            }
        ),
        ("recover quorum", new(CommandLocation.NamedNode, "keeps the data of one node") { Continues = true }),
        ("rollout undo", new(CommandLocation.NamedNode, "returns one node to its previous revision")),
        ("archive list", Archive),
        ("archive prune", Archive with { Continues = true }),
        ("preflight, bootstrap, join", new(CommandLocation.OnlyOnNode, "makes this machine a node, which `cpctl apply` does over ssh")),
    ];

    /// <summary>Where each command runs, by command path such as "token create".</summary>
    public static IReadOnlyDictionary<string, Placement> All { get; } =
        Rows.SelectMany(row => row.Commands.Split(", ").Select(path => KeyValuePair.Create(path, row.Placement)))
            .ToDictionary(StringComparer.Ordinal);
}
