using Cpctl.Api.Contract.Resources;
using Cpctl.Api.Kubernetes.Runtime;

namespace Cpctl.StaticPods.ClusterEndpoint;

/// <summary>In every agent: tries the endpoint in use, and the one that the spec requests.</summary>
/// <param name="controlPlane">As last seen; null before the first time.</param>
/// <param name="ask">Tries host:port.</param>
/// <param name="time">Clock.</param>
internal sealed class ReachabilityWatch(
    Func<ControlPlane?> controlPlane,
    Func<string, CancellationToken, Task<EndpointStatus>> ask,
    TimeProvider time
) : IController
{
    /// <summary>In a row, before one is reported: a virtual address has moved by then.</summary>
    private const int Failures = 3;

    private static readonly TimeSpan Interval = TimeSpan.FromSeconds(5);

    /// <summary>An idle node makes one TLS connection in this time.</summary>
    private static readonly TimeSpan AfterSuccess = TimeSpan.FromMinutes(1);

    private volatile IReadOnlyList<EndpointStatus> _status = [];
    private EndpointStatus? _inUse;
    private long _asked;
    private int _failures;

    public string Name => "endpoint-reachability";

    /// <summary>For the node's status.</summary>
    public IReadOnlyList<EndpointStatus> Status => _status;

    /// <param name="authorityFile">The cluster's authorities, PEM; read for every request, as they are rotated.</param>
    public static ReachabilityWatch Of(Func<ControlPlane?> controlPlane, string authorityFile, TimeProvider time) =>
        new(
            controlPlane,
            async (address, token) => await ReachabilityProbe.AskAsync(address, await File.ReadAllTextAsync(authorityFile, token), token),
            time
        );

    public async Task RunAsync(CancellationToken cancellationToken)
    {
        while (true)
        {
            await LookAsync(cancellationToken);
            await Task.Delay(Interval, time, cancellationToken);
        }
    }

    internal async Task LookAsync(CancellationToken cancellationToken)
    {
        if (controlPlane() is not { } cluster || cluster.Endpoint is not { } endpoint)
            return;

        if (_inUse?.Endpoint != endpoint || _failures > 0 || time.GetElapsedTime(_asked) >= AfterSuccess)
        {
            var result = await ask(endpoint, cancellationToken);
            _asked = time.GetTimestamp();
            _failures = result.Problem is null ? 0 : _failures + 1;

            // Behind a load balancer the certificate differs each time, and each difference would be a write.
            if (_failures is 0 or >= Failures)
                _inUse = result with { Fingerprint = null };
        }

        List<EndpointStatus> status = _inUse?.Endpoint == endpoint ? [_inUse] : [];
        if (cluster.Spec.ControlPlaneEndpoint is { } requested && requested != endpoint)
            status.Add(await ask(requested, cancellationToken));
        _status = status;
    }
}
