using System.Net;
using Cpctl.Agent.Logging;
using Cpctl.KubeClient.Runtime;
using Cpctl.NodeLocal;
using Microsoft.Extensions.Logging;

namespace Cpctl.Agent.Addresses;

/// <summary>
/// Detects a change of this node's address and records it in node.json, from which the agent derives everything else. The operator updates
/// the etcd member, see <c>PeerUrlPlanner</c>.
/// </summary>
/// <param name="others">The last known client URLs of the other members, https://host:port.</param>
/// <param name="journal">Records each change of address.</param>
internal sealed class AddressWatch(
    NodePaths paths,
    NodeIdentity node,
    Func<IEnumerable<string>> others,
    PhaseJournal journal,
    TimeProvider time,
    ILogger logger
)
{
    private const string Phase = "address";
    private static readonly TimeSpan Interval = TimeSpan.FromSeconds(5);

    private readonly MissingAddressTimer _first = new(time);
    private readonly MissingAddressTimer _second = new(time);
    private bool _loggedMissing;

    /// <summary>Returns after the address has changed. The caller must stop everything that was created for the old address.</summary>
    public async Task RunAsync(CancellationToken cancellationToken)
    {
        if (!IPAddress.TryParse(node.Ip, out var own))
        {
            await Task.Delay(Timeout.InfiniteTimeSpan, time, cancellationToken);
            return;
        }

        await new PeriodicLoop("node-address", time).RunAsync(
            async token => await MovedAsync(own, token) is { } moved && TakeOver(moved) ? PeriodicLoop.End : Interval,
            cancellationToken
        );
    }

    /// <summary>The node's identity with its new addresses; null while no change is certain.</summary>
    private async Task<NodeIdentity?> MovedAsync(IPAddress own, CancellationToken cancellationToken)
    {
        var present = HostAddresses.All;
        if (present.Contains(own))
            _loggedMissing = false;
        if (!_first.IsConfirmed(own, present))
            return present.Contains(own) ? WithOtherSecond(own, present) : null;
        if (NodeAddressChangeRule.Successor(own, present, await TowardsClusterAsync(own, cancellationToken)) is { } successor)
        {
            var keepsSecond = !IPAddress.TryParse(node.SecondIp, out var second) || present.Contains(second);
            return node with
            {
                Ip = successor.ToString(),
                SecondIp = keepsSecond ? node.SecondIp : DualStackAddress.Of(successor)?.ToString() ?? node.SecondIp,
            };
        }

        if (!_loggedMissing)
            AgentLog.AddressMissing(logger, node.Ip);
        _loggedMissing = true;
        return null;
    }

    /// <summary>
    /// On a dual-stack node, returns the node's identity with a replacement for its lost address of the second IP family. Null if that
    /// address is not lost or has no replacement. No other node depends on the second address.
    /// </summary>
    private NodeIdentity? WithOtherSecond(IPAddress own, IReadOnlyCollection<IPAddress> present) =>
        IPAddress.TryParse(node.SecondIp, out var second) && _second.IsConfirmed(second, present) && DualStackAddress.Of(own) is { } other
            ? node with
            {
                SecondIp = other.ToString(),
            }
            : null;

    /// <summary>
    /// Finds the source addresses from which this machine reaches the other etcd members. In a single-node cluster, returns the machine's
    /// primary address if the cluster's API endpoint answers. The endpoint is not probed if it is the node's lost address.
    /// </summary>
    private async Task<IReadOnlyList<IPAddress>> TowardsClusterAsync(IPAddress own, CancellationToken cancellationToken)
    {
        var members = others()
            .Select(url => new Uri(url))
            .Where(uri => !uri.IsLoopback && uri.IdnHost != node.Ip)
            .Select(uri => new DnsEndPoint(uri.IdnHost, uri.Port))
            .ToList();
        if (members.Count > 0)
            return await SourceAddressProbe.SourceAddressesAsync(members, time, cancellationToken);

        var endpoint = new Uri($"https://{(NodeIdentity.TryLoad(paths) ?? node).Endpoint}");
        var answers =
            endpoint.IdnHost != node.Ip
            && await SourceAddressProbe.SourceAddressesAsync([new DnsEndPoint(endpoint.IdnHost, endpoint.Port)], time, cancellationToken)
                is { Count: > 0 };
        return answers && HostAddresses.PrimaryOf(own.AddressFamily) is { } primary ? [primary] : [];
    }

    private bool TakeOver(NodeIdentity moved)
    {
        // A reset or join may have rewritten node.json since this agent read it; do not overwrite that.
        if (NodeIdentity.TryLoad(paths) is not { } stored || !stored.IsSameNode(node))
            return false;

        var detail = $"from {node.Addresses} to {moved.Addresses}";
        journal.Append(Phase, "the node's address has changed", PhaseJournalState.Started, detail);
        (moved with { Endpoint = stored.Endpoint }).Save(paths);
        journal.Append(Phase, "the node's address has changed", PhaseJournalState.Done, detail);
        AgentLog.AddressChanged(logger, node.Addresses, moved.Addresses);
        return true;
    }
}
