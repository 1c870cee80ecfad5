using Cpctl.Api.Contract.Configuration;

namespace Cpctl.StaticPods.Agent.Failover;

/// <summary>The text nft is given for the failover.</summary>
internal static class EtcdFailoverScript
{
    internal const string Table = "cpctl-etcd";

    /// <summary>
    /// The kernel forgets the failover by itself when nobody renews it: an agent that dies must not keep an API server from its etcd.
    /// </summary>
    internal static readonly TimeSpan Lifetime = TimeSpan.FromSeconds(10);

    private const string Reset = "reject with tcp reset";

    private static string ToTemporary => $"redirect to :{ComponentPorts.TemporaryEtcdClients}";

    /// <summary>
    /// Replaces the whole table in one transaction. Only what is sent to the loopback address is led away: that is how the API server asks
    /// for its etcd. Agents, operators and other members use the node's address and always reach the member itself.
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
    /// Until this node's own member has a vote: from before the API server starts until the agent closes it. It does not expire, for there
    /// may be no agent yet.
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
    /// Leads new connections home and ends the established ones with the next packet: the temporary member leaves the cluster now, and
    /// would keep their requests waiting. Everybody else reaches it at the node's address.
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

    /// <summary>What an agent that has no failover open itself finds.</summary>
    /// <param name="listing">The table as nft prints it; null when there is none.</param>
    /// <param name="hasTemporary">The temporary etcd is still there, and connections to it are still to be ended.</param>
    internal static EtcdFailoverState Read(string? listing, bool hasTemporary) =>
        listing is null ? EtcdFailoverState.Closed
        : listing.Contains(ToTemporary, StringComparison.Ordinal) ? EtcdFailoverState.Temporary
        : hasTemporary && listing.Contains(Reset, StringComparison.Ordinal) ? EtcdFailoverState.Closed
        : EtcdFailoverState.Left;
}
