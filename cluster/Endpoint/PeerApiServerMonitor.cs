using Cpctl.Api.Contract.Configuration;
using Cpctl.Api.Contract.Resources;
using Cpctl.Cluster.Status;
using Cpctl.KubeClient.Runtime;

namespace Cpctl.Cluster.Endpoint;

/// <summary>
/// Runs in the agent of every control-plane node and probes the other nodes' API servers. Each probe opens a new connection, because an
/// established one would hide a firewall that blocks new ones. The operator decides which failures to report.
/// </summary>
/// <param name="node">The name of this node.</param>
/// <param name="controlPlane">Returns the last observed ControlPlane; null until one is observed.</param>
/// <param name="probe">Probes a host:port.</param>
public sealed class PeerApiServerMonitor(
    string node,
    Func<ControlPlane?> controlPlane,
    Func<string, CancellationToken, Task<ApiReachabilityStatus>> probe,
    TimeProvider time
) : IController
{
    private static readonly TimeSpan Interval = TimeSpan.FromSeconds(15);
    private static readonly TimeSpan IntervalAfterFailure = TimeSpan.FromSeconds(3);
    private static readonly TimeSpan ProbeTimeout = TimeSpan.FromSeconds(5);

    private volatile IReadOnlyList<ApiReachabilityStatus> _unreachable = [];

    public string Name => "peer-api-servers";

    public StatusFieldAge Age { get; private set; } = new(StatusFieldFreshness.UnreachableApiServers, time);

    /// <summary>The other nodes' API servers that failed their last probe, for this node's status.</summary>
    public IReadOnlyList<ApiReachabilityStatus> Unreachable => _unreachable;

    /// <param name="authorityFile">The PEM file of the cluster's CAs; read for every request, because they can be rotated.</param>
    public static PeerApiServerMonitor Of(string node, Func<ControlPlane?> controlPlane, string authorityFile, TimeProvider time) =>
        new(
            node,
            controlPlane,
            async (address, token) =>
                await ApiEndpointProbe.ProbeAsync(address, await File.ReadAllTextAsync(authorityFile, token), ProbeTimeout, token),
            time
        );

    public Task RunAsync(CancellationToken cancellationToken) => new PeriodicLoop(Name, time).RunAsync(CheckAsync, cancellationToken);

    /// <summary>The host:port of the API server on the node with this address.</summary>
    internal static string EndpointOf(string ip) =>
        FormattableString.Invariant($"{(ip.Contains(':', StringComparison.Ordinal) ? $"[{ip}]" : ip)}:{ComponentPorts.ApiServer}");

    /// <returns>The delay before the other nodes' API servers are probed again.</returns>
    internal async Task<TimeSpan> CheckAsync(CancellationToken cancellationToken)
    {
        var members = controlPlane()?.Status?.Etcd?.Members ?? [];
        var peers = members
            .Where(member => !member.IsLearner && member.Name != node)
            .SelectMany(member => member.ClientURLs)
            .Select(url => Uri.TryCreate(url, UriKind.Absolute, out var parsed) ? parsed : null)
            .Where(url => url is { IsLoopback: false, Port: ComponentPorts.EtcdClients })
            .Select(url => EndpointOf(url!.IdnHost))
            .Distinct(StringComparer.Ordinal);
        var results = await Task.WhenAll(peers.Select(peer => probe(peer, cancellationToken)));
        _unreachable = [.. results.Where(result => result.Problem is not null).Select(result => result with { Fingerprint = null })];
        Age = Age.Renewed();
        return _unreachable.Count == 0 ? Interval : IntervalAfterFailure;
    }
}
