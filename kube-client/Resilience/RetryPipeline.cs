using Polly;
using Polly.Retry;

namespace Cpctl.KubeClient.Resilience;

/// <summary>
/// The retry policies for calls that are safe to repeat. All are defined here, each with its limit and the reason for it, and retries are
/// counted by name (<c>cpctl_retries_total</c>). Polling for a condition and requeueing a reconcile are not retries.
/// </summary>
public sealed record RetryPipeline
{
    private RetryPipeline(string name) => Name = name;

    /// <summary>
    /// Retries writes to an API server that has just started: namespaces, CRDs and admission become ready within a few seconds.
    /// </summary>
    public static RetryPipeline ApiServerStarts { get; } =
        new("api-server-starts") { Delay = TimeSpan.FromMilliseconds(100), Limit = TimeSpan.FromSeconds(60) };

    /// <summary>Retries a request while the API server fills the watch cache of its kind, which mostly takes under a second.</summary>
    public static RetryPipeline CacheFills { get; } =
        new("cache-fills") { Delay = TimeSpan.FromMilliseconds(200), Limit = TimeSpan.FromSeconds(3) };

    /// <summary>
    /// Retries fetching the cluster's CA during a join: a load balancer may not have a backend yet. A longer limit would delay the error
    /// for a wrong address.
    /// </summary>
    public static RetryPipeline JoinTrust { get; } =
        new("join-trust") { Delay = TimeSpan.FromMilliseconds(500), Limit = TimeSpan.FromSeconds(10) };

    /// <summary>
    /// Retries a joining node's certificate request, with the same keys, while API servers are being replaced. The caller sets the time
    /// limit, because a join may have to wait for the cluster's first node to come up.
    /// </summary>
    public static RetryPipeline JoinIdentity { get; } = new("join-identity") { Delay = TimeSpan.FromMilliseconds(500) };

    /// <summary>
    /// Retries, without delay, a conflicting update of the Secret with the cluster's CA and signing keys; several operators and agents
    /// write it.
    /// </summary>
    public static RetryPipeline SignersChange { get; } = new("signers-change") { Attempts = 5 };

    /// <summary>
    /// Retries, without delay, a CLI command's read-modify-write of an API object. Such updates often conflict with the status writes of
    /// the operator and the agents.
    /// </summary>
    public static RetryPipeline SpecChange { get; } = new("spec-change") { Attempts = 10 };

    /// <summary>Retries a comparison of the etcd members' content, which is inconclusive during a compaction.</summary>
    public static RetryPipeline ContentComparison { get; } = new("content-comparison") { Attempts = 3 };

    /// <summary>Retries listening on the address of the agent's node-local API, which an exiting agent may still hold.</summary>
    public static RetryPipeline LocalApiListens { get; } = new("local-api-listens") { Delay = TimeSpan.FromMilliseconds(500) };

    /// <summary>
    /// Retries one request for a release index or an image blob. Copying a release takes hundreds of requests, and one lost connection must
    /// not abort the copy.
    /// </summary>
    public static RetryPipeline ReleaseTransfer { get; } = new("release-transfer") { Delay = TimeSpan.FromMilliseconds(500), Attempts = 3 };

    /// <summary>Retries systemctl after a lost connection. systemd closes its connections when an OS update restarts it.</summary>
    public static RetryPipeline SystemdReconnects { get; } = new("systemd-reconnects") { Delay = TimeSpan.FromSeconds(1), Attempts = 5 };

    public static IReadOnlyList<RetryPipeline> All { get; } =
    [
        ApiServerStarts,
        CacheFills,
        JoinTrust,
        JoinIdentity,
        SignersChange,
        SpecChange,
        ContentComparison,
        LocalApiListens,
        ReleaseTransfer,
        SystemdReconnects,
    ];

    /// <summary>The retry policy's label in metrics.</summary>
    public string Name { get; }

    public TimeSpan Delay { get; private init; }

    /// <summary>How long after the first attempt another may still begin; null for no time limit.</summary>
    public TimeSpan? Limit { get; private init; }

    /// <summary>The maximum number of attempts, including the first; null for no limit.</summary>
    public int? Attempts { get; private init; }

    /// <summary>Repeats a change while the API server answers Conflict. The change must read its object anew on each attempt.</summary>
    public Task<T> OnConflictAsync<T>(Func<CancellationToken, Task<T>> change, TimeProvider time, CancellationToken cancellationToken) =>
        RunAsync(change, e => e is KubernetesApiException { IsConflict: true }, time, cancellationToken);

    /// <param name="isTemporary">Whether an exception is worth another try; every other one is thrown at once.</param>
    /// <param name="isFailure">Whether a result counts as a failure; null for none.</param>
    /// <param name="onRetry">Called with each exception that leads to a retry.</param>
    /// <returns>The first successful result, or the last result.</returns>
    public async Task<T> RunAsync<T>(
        Func<CancellationToken, Task<T>> call,
        Func<Exception, bool> isTemporary,
        TimeProvider time,
        CancellationToken cancellationToken,
        Func<T, bool>? isFailure = null,
        Action<Exception>? onRetry = null
    )
    {
        var started = time.GetTimestamp();
        var retry = new RetryStrategyOptions
        {
            Name = "retry",
            MaxRetryAttempts = (Attempts ?? int.MaxValue) - 1,
            Delay = Delay,
            BackoffType = DelayBackoffType.Constant,
            ShouldHandle = arguments => new ValueTask<bool>(
                (Limit is null || time.GetElapsedTime(started) + Delay < Limit)
                    && (
                        arguments.Outcome.Exception is { } failure
                            ? isTemporary(failure)
                            : isFailure?.Invoke((T)arguments.Outcome.Result!) == true
                    )
            ),
            OnRetry = arguments =>
            {
                if (arguments.Outcome.Exception is { } failure)
                    onRetry?.Invoke(failure);
                return default;
            },
        };
        var pipeline = new ResiliencePipelineBuilder
        {
            Name = Name,
            TimeProvider = time,
            TelemetryListener = RetryTelemetry.Listener,
        }
            .AddRetry(retry)
            .Build();
        return await pipeline.ExecuteAsync(async token => await call(token), cancellationToken);
    }
}
