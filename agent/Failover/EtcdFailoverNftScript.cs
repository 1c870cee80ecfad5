using Cpctl.Api.Contract.Configuration;

namespace Cpctl.Agent.Failover;

internal static class EtcdFailoverNftScript
{
    internal const string Table = "cpctl-etcd";

    /// <summary>
    /// The lifetime of the redirect. It expires unless it is renewed, so that a dead agent can't cut the API server off from its etcd.
    /// </summary>
    internal static readonly TimeSpan Lifetime = TimeSpan.FromSeconds(10);

    private const string Reset = "reject with tcp reset";

    private static string ToTemporary => $"redirect to :{ComponentPorts.TemporaryEtcdClients}";

    /// <summary>
    /// The nft script that redirects the API server's etcd traffic to the relay; it replaces the whole table in one transaction. Only
    /// traffic to the loopback address, which the API server uses, is redirected. Agents, operators and other members use the node's
    /// address and always reach the member itself.
    /// </summary>
    /// <param name="port">Where the relay listens on the loopback address.</param>
    internal static string Open(int port) =>
        $$"""
            table inet {{Table}}
            delete table inet {{Table}}
            table inet {{Table}} {
                set led {
                    type inet_service
                    flags timeout
                    elements = { {{ComponentPorts.EtcdClients}} timeout {{Lifetime.TotalSeconds:0}}s }
                }
                chain output {
                    type nat hook output priority -100; policy accept;
                    ip daddr 127.0.0.1 tcp dport @led redirect to :{{port}}
                }
            }

            """;

    /// <summary>
    /// Redirects the API server to the temporary etcd until this node's member is a voter. The rule does not expire, because there may be
    /// no agent yet to renew it.
    /// </summary>
    internal static string OpenTemporary =>
        $$"""
            table inet {{Table}}
            delete table inet {{Table}}
            table inet {{Table}} {
                chain output {
                    type nat hook output priority -100; policy accept;
                    ip daddr 127.0.0.1 tcp dport {{ComponentPorts.EtcdClients}} {{ToTemporary}}
                }
            }

            """;

    /// <summary>
    /// The nft script that stops redirecting the API server to the first install's temporary etcd. It resets established connections on
    /// their next packet: the temporary member is leaving and would let their requests hang. Other clients use the node's address and are
    /// not affected.
    /// </summary>
    internal static string CloseTemporary =>
        $$"""
            table inet {{Table}}
            delete table inet {{Table}}
            table inet {{Table}} {
                chain output {
                    type filter hook output priority 0; policy accept;
                    ip daddr 127.0.0.1 tcp dport {{ComponentPorts.TemporaryEtcdClients}} {{Reset}}
                }
            }

            """;

    /// <summary>
    /// Derives from the nftables listing where the API server's etcd connections go. Used by an agent that has not set up a redirect
    /// itself.
    /// </summary>
    /// <param name="listing">The table as nft prints it; null when there is none.</param>
    /// <param name="hasTemporary">The temporary etcd still exists, so connections to it must still be reset.</param>
    internal static EtcdFailoverState Read(string? listing, bool hasTemporary) =>
        listing is null ? EtcdFailoverState.Closed
        : listing.Contains(ToTemporary, StringComparison.Ordinal) ? EtcdFailoverState.Temporary
        : hasTemporary && listing.Contains(Reset, StringComparison.Ordinal) ? EtcdFailoverState.Closed
        : EtcdFailoverState.Left;
}
