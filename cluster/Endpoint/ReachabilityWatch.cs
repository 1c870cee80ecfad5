using Cpctl.Api.Contract.Resources;
using Cpctl.Api.Kubernetes.Runtime;
using Cpctl.Cluster.Status;

namespace Cpctl.Cluster.Endpoint;

/// <summary>Runs in every agent and probes the cluster's current API endpoint, and the new one if the spec requests a move.</summary>
/// <param name="controlPlane">Returns the last observed ControlPlane; null until one is observed.</param>
/// <param name="ask">Probes a host:port.</param>
public sealed class ReachabilityWatch(
    Func<ControlPlane?> controlPlane,
    Func<string, CancellationToken, Task<EndpointStatus>> ask,
    TimeProvider time
) : IController
{
    /// <summary>The number of consecutive failed probes before a failure is reported; a virtual IP has failed over by then.</summary>
    private const int Failures = 3;

    private static readonly TimeSpan Interval = TimeSpan.FromSeconds(5);

    /// <summary>The pause after a successful probe, so that an idle node opens only one TLS connection in this time.</summary>
    private static readonly TimeSpan AfterSuccess = TimeSpan.FromMinutes(1);

    private volatile IReadOnlyList<EndpointStatus> _status = [];
    private EndpointStatus? _inUse;
    private long _asked;
    private int _failures;

    public string Name => "endpoint-reachability";

    public FactAge Age { get; private set; } = new(FactStatus.Endpoints, time, AfterSuccess);

    /// <summary>The latest probe result for each API endpoint, for the node's status.</summary>
    public IReadOnlyList<EndpointStatus> Status => _status;

    /// <param name="authorityFile">The PEM file of the cluster's CAs; read for every request, because they can be rotated.</param>
    public static ReachabilityWatch Of(Func<ControlPlane?> controlPlane, string authorityFile, TimeProvider time) =>
        new(
            controlPlane,
            async (address, token) => await ReachabilityProbe.ProbeAsync(address, await File.ReadAllTextAsync(authorityFile, token), token),
            time
        );

    public Task RunAsync(CancellationToken cancellationToken) =>
        new PeriodicLoop(Name, time).RunAsync(CheckAsync, Interval, cancellationToken);

    internal async Task CheckAsync(CancellationToken cancellationToken)
    {
        if (controlPlane() is not { } cluster || cluster.Endpoint is not { } endpoint)
        {
            // Without an endpoint, no probe is overdue.
            Age = Age.Renewed();
            return;
        }

        if (_inUse?.Endpoint != endpoint || _failures > 0 || time.GetElapsedTime(_asked) >= AfterSuccess)
        {
            var result = await ask(endpoint, cancellationToken);
            _asked = time.GetTimestamp();
            Age = Age.Renewed();
            _failures = result.Problem is null ? 0 : _failures + 1;

            // Drop the fingerprint: behind a load balancer it differs between probes, and each change would cause a status write.
            if (_failures is 0 or >= Failures)
                _inUse = result with { Fingerprint = null };
        }

        List<EndpointStatus> status = _inUse?.Endpoint == endpoint ? [_inUse] : [];
        if (cluster.Spec.ControlPlaneEndpoint is { } requested && requested != endpoint)
            status.Add(await ask(requested, cancellationToken));
        _status = status;
    }
}
