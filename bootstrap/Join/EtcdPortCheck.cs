using Cpctl.Api.Contract.Configuration;
using Cpctl.Api.Contract.Resources;
using Cpctl.KubeClient;
using Cpctl.NodeLocal.Host;

namespace Cpctl.Bootstrap.Join;

/// <summary>
/// Checks that this machine can reach etcd on the other control-plane nodes. If a firewall blocks it, the new member would wait forever.
/// </summary>
internal static class EtcdPortCheck
{
    private static readonly int[] OfEtcd = [ComponentPorts.EtcdClients, ComponentPorts.EtcdPeers];

    /// <returns>One warning for each node whose API server answers while its etcd ports do not. Empty when the API is down, which another
    /// step reports.</returns>
    public static async Task<IReadOnlyList<string>> CheckAsync(
        IHost host,
        IKubernetesClient api,
        string self,
        CancellationToken cancellationToken
    )
    {
        try
        {
            var nodes = (await api.ListAsync(ResourceTypes.ControlPlaneNodes, null, null, cancellationToken)).Items.Where(node =>
                node.Spec.Role == NodeRoles.ControlPlane && node.Spec.Ip.Length > 0 && node.Metadata.Name != self
            );
            return [.. (await Task.WhenAll(nodes.Select(node => CheckAsync(host, node.Spec.Ip, cancellationToken)))).OfType<string>()];
        }
        catch (Exception e) when (e is KubernetesTransportException or KubernetesApiException)
        {
            return [];
        }
    }

    /// <param name="ip">The address of the control-plane node that was probed.</param>
    /// <param name="apiServer">The result of probing port 6443. It distinguishes a firewall from a machine that is off, which is silent
    /// on all ports.</param>
    /// <param name="etcd">The result for each etcd port. A refused connection means a restarting member, not a firewall.</param>
    internal static string? Judge(string ip, TcpConnectResult apiServer, IEnumerable<(int Port, TcpConnectResult Reach)> etcd)
    {
        var silent = etcd.Where(port => port.Reach == TcpConnectResult.Silent).Select(port => port.Port).ToList();
        return apiServer != TcpConnectResult.Answers || silent.Count == 0
            ? null
            : $"{ip} answers on port {ComponentPorts.ApiServer}, but not on {string.Join(" and ", silent)} (etcd). "
                + "Check the firewalls between control-plane nodes: without these ports, the etcd of this node cannot join.";
    }

    private static async Task<string?> CheckAsync(IHost host, string ip, CancellationToken cancellationToken)
    {
        var etcd = await Task.WhenAll(OfEtcd.Select(async port => (port, await host.ReachAsync(ip, port, cancellationToken))));
        return etcd.All(port => port.Item2 != TcpConnectResult.Silent)
            ? null
            : Judge(ip, await host.ReachAsync(ip, ComponentPorts.ApiServer, cancellationToken), etcd);
    }
}
