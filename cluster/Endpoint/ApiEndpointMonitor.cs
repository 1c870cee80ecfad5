using Cpctl.Api.Contract.Resources;
using Cpctl.Api.Contract.Status;
using Cpctl.Cluster.Status;
using Cpctl.KubeClient.Runtime;
using Cpctl.NodeLocal;

namespace Cpctl.Cluster.Endpoint;

/// <summary>Runs in every agent and probes the cluster's current API endpoint, and the new one if the spec requests a move.</summary>
/// <param name="controlPlane">Returns the last observed ControlPlane; null until one is observed.</param>
/// <param name="ask">Probes a host:port.</param>
public sealed class ApiEndpointMonitor(
    NodeRole role,
    Func<ControlPlane?> controlPlane,
    Func<string, CancellationToken, Task<ApiReachabilityStatus>> ask,
    TimeProvider time
) : IController
{
    private static readonly TimeSpan Interval = TimeSpan.FromSeconds(5);

    /// <summary>
    /// How long the API endpoint's probes must keep failing before that is reported; a virtual IP has failed over by then. It is measured
    /// between the starts of probes, and is just under twice <see cref="Interval"/>, because a timer may fire early.
    /// </summary>
    private static readonly TimeSpan ReportAfter = TimeSpan.FromSeconds(9);

    /// <summary>How long a control-plane node waits after a successful endpoint probe: just under three check intervals.</summary>
    private static readonly TimeSpan ControlPlanePause = TimeSpan.FromSeconds(14);

    /// <summary>A worker's pause after a successful probe. Each probe is a TLS handshake, and there may be thousands of workers.</summary>
    private static readonly TimeSpan WorkerPause = TimeSpan.FromMinutes(1);

    private volatile IReadOnlyList<ApiReachabilityStatus> _status = [];
    private ApiReachabilityStatus? _inUse;
    private long _asked;
    private long? _failingSince;
    private bool _wasReported;

    public string Name => "endpoint-reachability";

    public StatusFieldAge Age { get; private set; } = new(StatusFieldFreshness.Endpoints, time, WorkerPause);

    /// <summary>The latest probe result for each API endpoint, for the node's status.</summary>
    public IReadOnlyList<ApiReachabilityStatus> Status => _status;

    /// <param name="authorityFile">The PEM file of the cluster's CAs; read for every request, because they can be rotated.</param>
    public static ApiEndpointMonitor Of(NodeRole role, Func<ControlPlane?> controlPlane, string authorityFile, TimeProvider time) =>
        new(
            role,
            controlPlane,
            async (address, token) => await ApiEndpointProbe.ProbeAsync(address, await File.ReadAllTextAsync(authorityFile, token), token),
            time
        );

    public Task RunAsync(CancellationToken cancellationToken) =>
        new PeriodicLoop(Name, time).RunAsync(CheckAsync, Interval, cancellationToken);

    internal async Task CheckAsync(CancellationToken cancellationToken)
    {
        if (controlPlane() is not { } cluster || cluster.Endpoint is not { } endpoint)
        {
            // There is no endpoint to probe yet. Count this as a completed probe, so that the node's status does not call the results
            // stale.
            Age = Age.Renewed();
            return;
        }

        // Probe at once when another node's report turns EndpointReachable False, to confirm or contradict that report.
        var isReported =
            cluster.Status?.Conditions.Any(one => one is { Type: ConditionTypes.EndpointReachable, Status: ConditionStatus.False }) == true;
        var confirms = isReported && !_wasReported;
        _wasReported = isReported;

        var pause = role == NodeRole.Worker ? WorkerPause : ControlPlanePause;
        if (confirms || _inUse?.Endpoint != endpoint || _failingSince is not null || time.GetElapsedTime(_asked) >= pause)
        {
            var began = time.GetTimestamp();
            var result = await ask(endpoint, cancellationToken);
            _asked = began;
            Age = Age.Renewed();
            _failingSince = result.Problem is null ? null : _failingSince ?? began;

            // Omit the server certificate's fingerprint: behind a load balancer it varies, and each change would cause a status write.
            if (confirms || _failingSince is not { } since || time.GetElapsedTime(since, began) >= ReportAfter)
                _inUse = result with { Fingerprint = null };
        }

        List<ApiReachabilityStatus> status = _inUse?.Endpoint == endpoint ? [_inUse] : [];
        if (cluster.Spec.ControlPlaneEndpoint is { } requested && requested != endpoint)
            status.Add(await ask(requested, cancellationToken));
        _status = status;
    }
}
