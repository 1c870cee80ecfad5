using Cpctl.Api.Contract.Configuration;
using Cpctl.Api.Contract.Resources;
using Cpctl.Etcd.Client;
using Cpctl.Etcd.Launch;
using Cpctl.Etcd.Membership;
using Cpctl.Etcd.Versions;
using Cpctl.NodeLocal;
using Cpctl.NodeLocal.Host;
using Cpctl.StaticPods.Rendering.Components;

namespace Cpctl.Bootstrap.Install;

/// <summary>
/// The temporary etcd that a new cluster starts with. It runs on separate ports until the first node's permanent member takes over. Until
/// then, the API server's connections to the permanent member's port are redirected to the temporary etcd.
/// </summary>
internal static class TemporaryEtcd
{
    public const string PodName = "bootstrap-etcd";

    public static string ClientUrl(NodeNaming node) => EtcdUrls.BootstrapClient(node.Ip);

    /// <summary>The static pod manifest. Each call generates a new cluster token, so that two installations never share etcd ids.</summary>
    public static string Manifest(NodeNaming node, ControlPlaneSpec spec, string image, NodePaths paths)
    {
        var data = paths.OnNode(paths.BootstrapEtcdDataDirectory);
        return new TemporaryEtcdPod
        {
            Name = PodName,
            Image = image,
            Command = [.. Command(node, spec, data, new NodePaths("/").EtcdPkiDirectory)],
            DataDirectory = data,
            BeginsEmpty = true,
            CredentialsOnNode = paths.OnNode(paths.Credentials(ComponentNames.Etcd)),
            Credentials = new NodePaths("/").KubernetesDirectory,
            GracePeriodSeconds = 2,
        }.Manifest();
    }

    private static IEnumerable<string> Command(NodeNaming node, ControlPlaneSpec spec, string data, string pki)
    {
        var (client, peer) = (ClientUrl(node), EtcdUrls.BootstrapPeer(node.Ip));
        return
        [
            "etcd",
            $"--name={MembershipRequests.BootstrapName}",
            $"--data-dir={data}",
            $"--listen-client-urls={client},{EtcdUrls.BootstrapClient("127.0.0.1")}",
            $"--advertise-client-urls={client}",
            $"--listen-peer-urls={peer}",
            $"--initial-advertise-peer-urls={peer}",
            $"--initial-cluster={MembershipRequests.BootstrapName}={peer}",
            "--initial-cluster-state=new",
            $"--initial-cluster-token={InitialClusterToken.Create()}",
            // Disable this check, or etcd would refuse to remove the temporary member until five seconds after the permanent one connects.
            "--strict-reconfig-check=false",
            "--client-cert-auth=true",
            $"--trusted-ca-file={pki}/ca.crt",
            $"--cert-file={pki}/server.crt",
            $"--key-file={pki}/server.key",
            "--peer-client-cert-auth=true",
            $"--peer-trusted-ca-file={pki}/ca.crt",
            $"--peer-cert-file={pki}/peer.crt",
            $"--peer-key-file={pki}/peer.key",
            .. EtcdFlags.For(ReleaseVersion.Parse(spec.EtcdVersion), spec.Etcd),
        ];
    }

    /// <summary>
    /// Halves etcd's timers for a new cluster's temporary member, because even a single member waits up to an election timeout before it
    /// serves. This is safe because its only peer is on the same machine.
    /// </summary>
    public static ControlPlaneSpec WithQuickElection(ControlPlaneSpec spec) =>
        spec with
        {
            Etcd = spec.Etcd with
            {
                HeartbeatInterval = Half(spec.Etcd.HeartbeatInterval),
                ElectionTimeout = Half(spec.Etcd.ElectionTimeout),
            },
        };

    private static string Half(string duration) => GoDuration.Format(GoDuration.Parse(duration) / 2);
}
