using Cpctl.KubeClient.Runtime;

namespace Cpctl.Agent.Slots;

/// <summary>
/// Routes this node's connections to the kubernetes Service to the local API server (<see cref="KubernetesServiceRoute"/>) while that
/// server is ready. While it is not, the route is removed, so that kube-proxy sends the connections to other nodes.
/// </summary>
/// <param name="isReady">Whether the node's API server is ready; null before the first observation.</param>
/// <param name="renew">Writes the rules, with or without the one for the Service.</param>
internal sealed class KubernetesServiceRouteUpdater(Func<bool?> isReady, Func<bool, CancellationToken, Task> renew, TimeProvider time)
{
    /// <summary>
    /// The number of consecutive unready polls after which the route is removed; enough to outlast the switch of API servers in a rollout.
    /// </summary>
    private const int UnreadyThreshold = 3;

    private static readonly TimeSpan Interval = TimeSpan.FromSeconds(3);

    private bool? _leads;
    private int _unready;

    public Task RunAsync(CancellationToken cancellationToken) =>
        new PeriodicLoop("service-route", time).RunAsync(RoundAsync, Interval, cancellationToken);

    private async Task RoundAsync(CancellationToken cancellationToken)
    {
        _unready = isReady() == false ? _unready + 1 : 0;
        var wanted = _unready < UnreadyThreshold;
        if (_leads != wanted)
            await renew(wanted, cancellationToken);
        _leads = wanted;
    }
}
