using Cpctl.Api.Contract.Resources;
using Cpctl.Cluster.Status;
using Cpctl.KubeClient;
using Cpctl.KubeClient.Metrics;
using Cpctl.KubeClient.Runtime;
using Microsoft.Extensions.Logging;

namespace Cpctl.Agent.Reporting;

/// <summary>
/// Detects that no operator is working. It times the renewals of the ControlPlane's status with this node's clock, and asks the local
/// operator for its state. If renewals stop while the API answers, the agent itself reports that in the ControlPlane's conditions.
/// </summary>
/// <param name="client">A client with the agent's identity.</param>
/// <param name="check">The last observed ControlPlane; null until one has been read.</param>
/// <param name="ask">Fetches the status of this node's operator.</param>
public sealed partial class OperatorWatch(
    IKubernetesClient client,
    Func<ControlPlane?> check,
    Func<CancellationToken, Task<OperatorStatus>> ask,
    TimeProvider time,
    ILogger logger
) : IController
{
    /// <summary>The metric of the time since an operator last renewed the ControlPlane's status.</summary>
    public static readonly MetricDefinition Age = new(
        "cpctl_agent_status_renewal_age_seconds",
        MetricKind.Gauge,
        "Time since this agent last saw a renewal of the ControlPlane's status; a working operator renews it every ten seconds."
    );

    private static readonly TimeSpan Interval = TimeSpan.FromSeconds(5);

    /// <summary>
    /// How long the ControlPlane's status may go without a renewal before the agent reads it directly, in case its watch is broken.
    /// </summary>
    private static readonly TimeSpan DirectReadAfter = TimeSpan.FromSeconds(15);

    /// <summary>
    /// How long a problem of the operator must last to be reported. Replacing an operator or API server causes brief ones.
    /// </summary>
    private static readonly TimeSpan ProblemGrace = TimeSpan.FromSeconds(10);

    private long? _problemSince;
    private (DateTimeOffset? At, string? By) _renewed;
    private long _since = time.GetTimestamp();
    private bool _isApiDown;

    public string Name => "operator-watch";

    public StatusFieldAge StatusAge { get; private set; } = new(StatusFieldFreshness.Operator, time);

    /// <summary>The status that this node's operator reports; null before the first probe.</summary>
    public OperatorStatus? Status { get; private set; }

    /// <summary>The time since this agent last saw an operator renew the ControlPlane's status.</summary>
    public TimeSpan Silence => time.GetElapsedTime(Interlocked.Read(ref _since));

    public Task RunAsync(CancellationToken cancellationToken) =>
        new PeriodicLoop(Name, time).RunAsync(CheckAsync, Interval, cancellationToken);

    /// <summary>Checks once whether an operator still renews the ControlPlane's status, and updates the conditions if none does.</summary>
    internal async Task CheckAsync(CancellationToken cancellationToken)
    {
        Status = WithoutBriefProblem(await ask(cancellationToken));
        StatusAge = StatusAge.Renewed();
        Note(check());
        if (Silence < DirectReadAfter && !_isApiDown)
            return;

        try
        {
            var current = await client.TryGetAsync(ResourceTypes.ControlPlanes, null, ControlPlane.OnlyName, cancellationToken);
            _isApiDown = false;
            if (current is not null && !Note(current) && Silence >= StatusHeartbeatPolicy.Limit)
                await ReportAsync(current, cancellationToken);
        }
        catch (KubernetesTransportException)
        {
            // Operators can't be judged while the API is down. Restart the timer, so that they get the full limit when it returns.
            _isApiDown = true;
            Begin();
        }
        catch (KubernetesApiException e)
        {
            TrackedWorkAttempt.Fail(e);
        }
    }

    private OperatorStatus WithoutBriefProblem(OperatorStatus status)
    {
        _problemSince = status.Problem is null ? null : _problemSince ?? time.GetTimestamp();
        return _problemSince is { } since && time.GetElapsedTime(since) < ProblemGrace ? status with { Problem = null } : status;
    }

    private async Task ReportAsync(ControlPlane current, CancellationToken cancellationToken)
    {
        var nodes = await client.ListAllAsync(ResourceTypes.ControlPlaneNodes, null, $"!{WellKnownNames.WorkerLabel}", cancellationToken);
        var why = OperatorDownStatusBuilder.Why(nodes);
        if (OperatorDownStatusBuilder.Patch(current, why, time.GetUtcNow()) is { } patch)
        {
            await client.MergePatchStatusAsync(ResourceTypes.ControlPlanes, null, ControlPlane.OnlyName, patch, cancellationToken);
            LogSilent(logger, why);
        }
    }

    /// <summary>Records the ControlPlane as just seen, and returns whether its status was renewed since the last check.</summary>
    private bool Note(ControlPlane? seen)
    {
        var now = (seen?.Status?.RenewedAt, seen?.Status?.RenewedBy);
        if (seen is null || now == _renewed)
            return false;

        _renewed = now;
        Begin();
        return true;
    }

    private void Begin() => Interlocked.Exchange(ref _since, time.GetTimestamp());

    [LoggerMessage(4260, LogLevel.Warning, "No operator renews the ControlPlane's status: {Why}")]
    private static partial void LogSilent(ILogger logger, string why);
}
