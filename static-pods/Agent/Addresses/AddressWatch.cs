using System.Globalization;
using System.Net;
using Cpctl.Api.Node;
using Microsoft.Extensions.Logging;

namespace Cpctl.StaticPods.Agent.Addresses;

/// <summary>
/// Notices that this node's address has changed and writes down the new one: node.json is all that is changed here, and everything the
/// agent makes follows from it. The members hear of it from the operator, see <c>MemberUpdateStep</c>.
/// </summary>
/// <param name="paths">Where node.json is.</param>
/// <param name="node">Who the node is.</param>
/// <param name="others">Where the other members answered last, https://host:port.</param>
/// <param name="journal">Says when and why.</param>
internal sealed class AddressWatch(
    NodePaths paths,
    NodeIdentity node,
    Func<IEnumerable<string>> others,
    Journal journal,
    TimeProvider time,
    ILogger logger
)
{
    private const string Phase = "address";
    private static readonly TimeSpan Interval = TimeSpan.FromSeconds(5);

    private readonly AddressLoss _first = new(time);
    private readonly AddressLoss _second = new(time);
    private bool _said;

    /// <summary>Returns when the node is another's address from now on: nothing that was made for the old one may go on.</summary>
    public async Task RunAsync(CancellationToken cancellationToken)
    {
        if (!IPAddress.TryParse(node.Ip, out var own))
        {
            await Task.Delay(Timeout.InfiniteTimeSpan, time, cancellationToken);
            return;
        }

        while (await MovedAsync(own, cancellationToken) is not { } moved || !TakeOver(moved))
            await Task.Delay(Interval, time, cancellationToken);
    }

    /// <summary>The node as it is from now on; null while nothing is certain to have changed.</summary>
    private async Task<NodeIdentity?> MovedAsync(IPAddress own, CancellationToken cancellationToken)
    {
        var present = HostAddresses.All;
        if (present.Contains(own))
            _said = false;
        if (!_first.Lasts(own, present))
            return present.Contains(own) ? WithOtherSecond(own, present) : null;
        if (AddressRule.Successor(own, present, await TowardsClusterAsync(own, cancellationToken)) is { } successor)
        {
            var keepsSecond = !IPAddress.TryParse(node.SecondIp, out var second) || present.Contains(second);
            return node with
            {
                Ip = successor.ToString(),
                SecondIp = keepsSecond ? node.SecondIp : SecondAddress.Of(successor)?.ToString() ?? node.SecondIp,
            };
        }

        if (!_said)
            AgentLog.AddressMissing(logger, node.Ip);
        _said = true;
        return null;
    }

    /// <summary>
    /// Nobody else knows the second address: whichever the interface has now is right. While it has none, the node keeps the one it had.
    /// </summary>
    private NodeIdentity? WithOtherSecond(IPAddress own, IReadOnlyCollection<IPAddress> present) =>
        IPAddress.TryParse(node.SecondIp, out var second) && _second.Lasts(second, present) && SecondAddress.Of(own) is { } other
            ? node with
            {
                SecondIp = other.ToString(),
            }
            : null;

    /// <summary>A cluster of one has nobody else to reach: its endpoint has to do, if that is not the address that is gone.</summary>
    private async Task<IReadOnlyList<IPAddress>> TowardsClusterAsync(IPAddress own, CancellationToken cancellationToken)
    {
        var members = others()
            .Select(url => new Uri(url))
            .Where(uri => !uri.IsLoopback && uri.IdnHost != node.Ip)
            .Select(uri => new DnsEndPoint(uri.IdnHost, uri.Port))
            .ToList();
        if (members.Count > 0)
            return await ClusterRoute.TowardsAsync(members, time, cancellationToken);

        var endpoint = new Uri($"https://{(NodeIdentity.TryLoad(paths) ?? node).Endpoint}");
        var answers =
            endpoint.IdnHost != node.Ip
            && await ClusterRoute.TowardsAsync([new DnsEndPoint(endpoint.IdnHost, endpoint.Port)], time, cancellationToken)
                is { Count: > 0 };
        return answers && HostAddresses.PrimaryOf(own.AddressFamily) is { } primary ? [primary] : [];
    }

    private bool TakeOver(NodeIdentity moved)
    {
        // Whoever runs now works for the old address; a reset or a join that has changed the file meanwhile knows better.
        if (NodeIdentity.TryLoad(paths) is not { } stored || !stored.IsSameNode(node))
            return false;

        var detail = string.Create(CultureInfo.InvariantCulture, $"from {node.Addresses} to {moved.Addresses}");
        journal.Append(Phase, "the node's address has changed", JournalState.Started, detail);
        (moved with { Endpoint = stored.Endpoint }).Save(paths);
        journal.Append(Phase, "the node's address has changed", JournalState.Done, detail);
        AgentLog.AddressChanged(logger, node.Addresses, moved.Addresses);
        return true;
    }
}
