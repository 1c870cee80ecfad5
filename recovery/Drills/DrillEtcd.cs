using Cpctl.Etcd.Restoration;
using Cpctl.NodeLocal;

namespace Cpctl.Recovery.Drills;

/// <summary>The etcd of a test restore: a single-member cluster that listens only on loopback.</summary>
internal sealed class DrillEtcd(string token, DrillFiles files, DrillPorts ports)
{
    private static readonly NodePaths Seen = new("/");

    /// <summary>
    /// The TLS and size-limit flags that a test restore copies from the cluster's etcd. All other flags are either set by the test restore
    /// or do not affect the data.
    /// </summary>
    private static readonly string[] Kept =
    [
        "cert-file",
        "key-file",
        "client-cert-auth",
        "trusted-ca-file",
        "peer-cert-file",
        "peer-key-file",
        "peer-client-cert-auth",
        "peer-trusted-ca-file",
        "quota-backend-bytes",
        "max-request-bytes",
        "max-txn-ops",
    ];

    public string PodName { get; } = $"{files.EtcdContainer}-{token}";

    public RestoredMember Member { get; } = new(files.EtcdContainer, $"https://127.0.0.1:{ports.EtcdPeer}", token);

    public Uri Url { get; } = new($"https://127.0.0.1:{ports.EtcdClient}");

    /// <param name="manifest">A node's etcd manifest, rendered from the settings in the bundle.</param>
    /// <param name="readOnly">The read-only user if the backup is served for reading; null if it is only tested.</param>
    /// <exception cref="InvalidDataException">The manifest does not run etcd as cpctl renders it.</exception>
    public string Manifest(string manifest, ReadOnlyApiUser? readOnly = null)
    {
        var data = files.OnNode(files.Data);
        var credentials = (files.OnNode(files.Node.Credentials("etcd")), Seen.KubernetesDirectory);
        return new DrillPod(PodName, files.EtcdContainer, [(data, data), credentials], readOnly).Manifest(
            manifest,
            "etcd",
            Kept,
            [
                $"--name={Member.Name}",
                $"--data-dir={data}",
                $"--listen-client-urls={Url.OriginalString}",
                $"--advertise-client-urls={Url.OriginalString}",
                $"--listen-peer-urls={Member.PeerUrl}",
                $"--initial-advertise-peer-urls={Member.PeerUrl}",
                $"--initial-cluster={Member.Name}={Member.PeerUrl}",
                $"--initial-cluster-token={token}",
            ]
        );
    }
}
