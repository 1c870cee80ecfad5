using Cpctl.Agent.Observing;
using Cpctl.Agent.Planning;
using Cpctl.Etcd.Client;
using Cpctl.Etcd.Membership;
using Cpctl.Etcd.Observation;
using Cpctl.NodeLocal;
using Cpctl.NodeLocal.Cri;

namespace Cpctl.Agent.Etcd;

/// <summary>
/// Removes a first install's temporary etcd once its member has left the cluster. Used by the agent too, if the installer died.
/// </summary>
public sealed class TemporaryEtcdCleaner(NodePaths paths, NodeIdentity node, ICri cri, TimeProvider time)
{
    private static readonly TimeSpan Poll = TimeSpan.FromMilliseconds(100);

    /// <summary>How long the kubelet gets to stop the pod before the container is stopped through the runtime.</summary>
    private static readonly TimeSpan StopTimeout = TimeSpan.FromSeconds(30);

    private static readonly TimeSpan StopGrace = TimeSpan.FromSeconds(2);

    /// <summary>Whether the temporary etcd's endpoint file, manifest or data still exists on this node.</summary>
    public bool Exist =>
        File.Exists(paths.BootstrapEtcdEndpointFile) || File.Exists(paths.Manifest(ManifestFile.BootstrapEtcd)) || HaveData;

    internal bool HaveData => Directory.Exists(paths.BootstrapEtcdDataDirectory);

    /// <summary>Whether files of the first install's temporary etcd remain, and no bootstrap process is running to remove them.</summary>
    internal bool AreAbandoned
    {
        get
        {
            using var lease = Exist ? FileLock.TryAcquire(paths.BootstrapLock) : null;
            return lease is not null;
        }
    }

    /// <summary>
    /// Removes the first install's temporary etcd: deletes its endpoint file and manifest, stops its container and archives its data. Does
    /// nothing unless a linearizable member list confirms that the temporary member is gone. Can be repeated after any interruption.
    /// </summary>
    /// <returns>False when the temporary member is still listed, or there is no quorum.</returns>
    /// <exception cref="CriException">The runtime does not answer.</exception>
    /// <exception cref="IOException">The data could not be archived and is unchanged.</exception>
    public async Task<bool> RemoveAsync(CancellationToken cancellationToken)
    {
        using var pool = new EtcdClientPool(EtcdCredentialFiles.Agent(paths));
        if (!IsGone(await new ClusterObserver(pool).ObserveAsync([EtcdUrls.Local], cancellationToken), node))
            return false;

        Forget();
        await StopAsync(cancellationToken);
        ArchiveData();
        return true;
    }

    /// <summary>Whether a quorum confirms that the temporary member of <paramref name="node"/> is not in the member list.</summary>
    internal static bool IsGone(ClusterView view, NodeIdentity node) =>
        view.IsLinearizable
        && !view.Members.Any(member => member.Info.Name == MembershipRequests.BootstrapName)
        && view.FindByPeerUrl(EtcdUrls.BootstrapPeer(node.Ip)) is null;

    /// <summary>
    /// Deletes the temporary etcd's endpoint file first, so that a resumed bootstrap starts no temporary etcd. Then deletes the manifest,
    /// which makes the kubelet stop the pod.
    /// </summary>
    internal void Forget()
    {
        File.Delete(paths.BootstrapEtcdEndpointFile);
        File.Delete(paths.Manifest(ManifestFile.BootstrapEtcd));
    }

    /// <summary>
    /// Moves the data of the first install's temporary etcd to the node's archive. Call it only after that etcd has stopped.
    /// </summary>
    internal void ArchiveData() => new NodeFileArchiver(paths, time).Move(paths.BootstrapEtcdDataDirectory);

    private async Task StopAsync(CancellationToken cancellationToken)
    {
        var pods = new PodObserver(cri, node.Name);
        var start = time.GetTimestamp();
        while (
            (await pods.ObserveAsync(cancellationToken)).FirstOrDefault(run => run.PodName == ManifestFile.BootstrapEtcd && run.IsAlive)
                is { } run
        )
        {
            if (time.GetElapsedTime(start) >= StopTimeout && run.ContainerId is { } container)
                await cri.StopContainerAsync(container, StopGrace, cancellationToken);

            await Task.Delay(Poll, time, cancellationToken);
        }
    }
}
