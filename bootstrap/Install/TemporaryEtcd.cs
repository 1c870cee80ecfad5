using Cpctl.Api.Contract.Resources;
using Cpctl.Api.Node;
using Cpctl.Bootstrap.Nodes;
using Cpctl.Etcd.Client;
using Cpctl.Etcd.Launch;
using Cpctl.Etcd.Membership;
using Cpctl.Etcd.Versions;
using Cpctl.StaticPods.Rendering;
using Cpctl.StaticPods.Rendering.Components;

namespace Cpctl.Bootstrap.Install;

/// <summary>
/// The etcd that a new cluster begins with, on ports of its own, until the first node's real member has taken over. The API server is led
/// to it from the port of that member.
/// </summary>
internal static class TemporaryEtcd
{
    public const string PodName = "bootstrap-etcd";

    /// <summary>Where its clients reach it.</summary>
    public static string ClientUrl(NodeNaming node) => EtcdUrls.BootstrapClient(node.Ip);

    /// <summary>Its static pod. Each call makes another random cluster token, so that the ids of two installations never meet.</summary>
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
}
