using Cpctl.Api.Contract;
using Cpctl.Bootstrap.Members;
using Cpctl.Bootstrap.Nodes;
using Cpctl.Etcd.Client;
using Cpctl.Etcd.Database;
using Cpctl.Etcd.Launch;
using Cpctl.Etcd.Restoration;
using Cpctl.KubeClient.Resilience;
using Cpctl.NodeLocal;
using Cpctl.NodeLocal.Cri;
using Cpctl.NodeLocal.Host;
using Cpctl.NodeLocal.Kubelets;

namespace Cpctl.Recovery.Quorum;

/// <summary>The state shared by the phases of a quorum recovery or an in-place restore, both of which replace a node's etcd.</summary>
/// <param name="token">The new cluster's random initial cluster token.</param>
internal sealed class RecoveryContext(
    string token,
    NodeIdentity node,
    PhaseJournal journal,
    NodePaths paths,
    IHost host,
    ICri cri,
    TimeProvider time
)
{
    public NodeIdentity Node { get; } = node;

    public PhaseJournal Journal { get; } = journal;

    public NodePaths Paths { get; } = paths;

    public RecoveryFiles Files { get; } = new(paths);

    public ICri Cri { get; } = cri;

    public TimeProvider Time { get; } = time;

    /// <summary>
    /// The only member of the new etcd. Its ids derive from the initial cluster token, so a resumed run gets the same ids.
    /// </summary>
    public RestoredMember Member { get; } = new(node.Name, EtcdUrls.Peer(node.Ip), token);

    /// <summary>Whether the new etcd's data has replaced the node's previous data.</summary>
    public bool HasNewData => WalMetadata.TryRead(Paths.EtcdDataDirectory)?.ClusterId == Member.ClusterId;

    public Polling Polling => new(Time);

    public NodeFileArchiver Archive => new(Paths, Time);

    public StaticPodStateDescriber Pods => new(Cri, Paths, Node.Name);

    public StaticPodStopper Stop => new(Cri, Node.Name, Polling);

    /// <param name="pods">Name prefixes of the pods whose logs are quoted in the error if the wait fails.</param>
    public KubeletConditionWaiter Wait(params string[] pods) => new(new NodeServices(Time, host, Paths), Cri, Polling, pods);

    public void Record(string phase, string step, string? detail) => Journal.Append(phase, step, PhaseJournalState.Done, detail);

    /// <summary>Describes the state of a component's pod, which a phase waits for.</summary>
    public Task<string> DescribeAsync(string component, CancellationToken cancellationToken) =>
        Pods.DescribeAsync(new StoppedManifests(Paths, Files).PodsOf(component) is [.., var pod] ? pod : component, cancellationToken);

    /// <summary>Checks that etcd has stopped, before the node's data is moved.</summary>
    /// <exception cref="CpctlException">Exit code 1: an etcd is using the data.</exception>
    public void RequireStoppedEtcd()
    {
        if (!new DataDirectoryValidator(Paths.EtcdDataDirectory).IsInUse)
            return;
        throw new CpctlException(
            ExitCode.Failed,
            "etcd is running on the data that must be archived",
            Paths.EtcdDataDirectory,
            "Stop it (its manifest should already be removed), then run the same command again."
        );
    }
}
