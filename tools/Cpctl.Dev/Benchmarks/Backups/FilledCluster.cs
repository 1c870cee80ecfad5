using System.Text.Json.Nodes;
using Cpctl.Api.Contract.Configuration;
using Cpctl.Dev.Benchmarks.Installs;
using Cpctl.DevCluster;
using Cpctl.DevCluster.Clusters;
using Cpctl.DevCluster.Installation;
using Cpctl.DevCluster.Load;
using Cpctl.DevCluster.Nodes;
using Cpctl.Etcd.Client;

namespace Cpctl.Dev.Benchmarks.Backups;

/// <summary>A one-node cluster that can be filled to a given size, with a recovery key for its backups.</summary>
internal sealed class FilledCluster : IDisposable
{
    /// <summary>The benchmark's working folder, on one of the node's disks.</summary>
    public const string Folder = "/var/lib/cpctl/bench";
    public const string Key = $"{Folder}/recovery.key";
    public const string Snapshot = $"{Folder}/plain.db";
    public const string Bundle = $"{Folder}/bundle.tar.age";

    /// <summary>The etcdctl command line with the endpoint and client credentials.</summary>
    public static readonly IReadOnlyList<string> Etcdctl =
    [
        "env",
        "ETCDCTL_API=3",
        "etcdctl",
        $"--endpoints=https://127.0.0.1:{ComponentPorts.EtcdClients}",
        "--cacert=/etc/kubernetes/pki/etcd/ca.crt",
        "--cert=/etc/kubernetes/pki/etcd/healthcheck-client.crt",
        "--key=/etc/kubernetes/pki/etcd/healthcheck-client.key",
    ];

    private const long Quota = 8L << 30;
    private const string MakeNamespace = $"kubectl --kubeconfig /etc/kubernetes/admin.conf create namespace {EtcdFill.Namespace}";

    private readonly Progress _progress;

    private FilledCluster(Node node, LoadAccess access, string recipient, Progress progress)
    {
        Node = node;
        Access = access;
        Recipient = recipient;
        Create = new(
            "cpctl backup create, read back and verified",
            ["cpctl", "backup", "create", "-r", recipient, "-o", Bundle],
            $"rm -f {Bundle}; sync"
        );
        Member = new EtcdMemberClient(
            new Uri($"https://{node.Address}:{ComponentPorts.EtcdClients}"),
            access.Etcd,
            new EtcdTimeouts { Change = TimeSpan.FromSeconds(60) }
        );
        Fill = new EtcdFill(Member, access.Etcd);
        _progress = progress;
    }

    public Node Node { get; }

    public LoadAccess Access { get; }

    public EtcdMemberClient Member { get; }

    public EtcdFill Fill { get; }

    /// <summary>The public half of <see cref="Key"/>.</summary>
    public string Recipient { get; }

    /// <summary>The command that writes <see cref="Snapshot"/>.</summary>
    public Contender Save { get; } = new("etcdctl snapshot save", [.. Etcdctl, "snapshot", "save", Snapshot], $"rm -f {Snapshot}; sync");

    /// <summary>The command that writes <see cref="Bundle"/>, which <see cref="Key"/> decrypts.</summary>
    public Contender Create { get; }

    public static async Task<FilledCluster> InstallAsync(
        Cluster cluster,
        Toolchain toolchain,
        Progress progress,
        CancellationToken cancellationToken
    )
    {
        var node = (await FreshNodes.AddAsync(cluster, toolchain, 1, progress, cancellationToken))[0];
        await new Installer(cluster, toolchain, progress).BootstrapAsync(
            node,
            file => file["spec"]!["etcd"]!["quotaBackendBytes"] = JsonValue.Create(Quota),
            cancellationToken
        );
        await node.ShellAsync($"mkdir -p {Folder} && {MakeNamespace}", cancellationToken);
        var recipient = (await node.ShellAsync($"cpctl backup keygen -o {Key}", cancellationToken)).Trim();
        return new FilledCluster(node, await LoadAccess.PrepareAsync(node, cancellationToken), recipient, progress);
    }

    public Task GrowToAsync(long megabytes, CancellationToken cancellationToken) =>
        _progress.StepAsync($"filling etcd up to {megabytes} MB", () => Fill.GrowToAsync(megabytes * 1_000_000, cancellationToken));

    /// <summary>Creates a client that writes new keys.</summary>
    public EtcdWriter Writer(LoadClock clock) =>
        new($"{EtcdFill.Namespace}-{Guid.NewGuid():N}", [(key, value, token) => Member.PutAsync(key, value, token)], 0, new(), clock);

    public void Dispose()
    {
        Member.Dispose();
        Access.Dispose();
    }
}
