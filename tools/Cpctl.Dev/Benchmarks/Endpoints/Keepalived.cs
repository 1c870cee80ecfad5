using Cpctl.Api.Contract.Configuration;
using Cpctl.DevCluster.Nodes;

namespace Cpctl.Dev.Benchmarks.Endpoints;

/// <summary>
/// Debian's keepalived on control-plane nodes, with VRRP's default of one advertisement a second. It checks the API server as often as it
/// can, and a node that returns does not take the address back.
/// </summary>
internal static class Keepalived
{
    public static async Task StartAsync(IReadOnlyList<Node> nodes, string address, CancellationToken cancellationToken)
    {
        foreach (var node in nodes)
        {
            await node.WriteFileAsync("/etc/keepalived/keepalived.conf", Configuration(address, nodes.Except([node])), cancellationToken);

            // Restart keepalived when it dies, as the kubelet restarts the agent.
            await node.WriteFileAsync(
                "/etc/systemd/system/keepalived.service.d/restart.conf",
                "[Service]\nRestart=always\n",
                cancellationToken
            );
            await node.Services.RestartAsync("keepalived", cancellationToken);
        }
    }

    /// <summary>Renders keepalived.conf. It uses unicast, so that a partition between two nodes affects VRRP as it affects etcd.</summary>
    private static string Configuration(string address, IEnumerable<Node> peers) =>
        $$"""
            global_defs {
              script_user root
              enable_script_security
            }
            vrrp_script api {
              script "/usr/bin/curl -fsk --max-time 0.9 https://127.0.0.1:{{ComponentPorts.ApiServer}}/readyz"
              interval 1
              fall 2
              rise 2
            }
            vrrp_instance api {
              interface eth0
              virtual_router_id 51
              nopreempt
              unicast_peer {
                {{string.Join("\n    ", peers.Select(peer => peer.Address))}}
              }
              virtual_ipaddress {
                {{address}}
              }
              track_script {
                api
              }
            }

            """;
}
