namespace Cpctl.KubeClient.Resilience;

/// <summary>Waits for the cluster to reach a state, prints what is missing whenever that changes, and tolerates API failures.</summary>
/// <param name="report">Receives what is still missing.</param>
/// <param name="interval">The poll interval; null for <see cref="Polling.Interval"/>.</param>
public sealed class ClusterStateWaiter(TimeProvider time, Action<string> report, TimeSpan? interval = null)
{
    public ClusterStateWaiter(TimeProvider time, TextWriter progress, TimeSpan? interval = null)
        : this(time, progress.WriteLine, interval) { }

    /// <inheritdoc cref="Polling.UntilAsync"/>
    public async Task UntilAsync(
        string what,
        TimeSpan limit,
        Func<CancellationToken, Task<string?>> check,
        string remedy,
        CancellationToken cancellationToken
    )
    {
        string? said = null;
        await new Polling(time, interval).UntilAsync(
            what,
            limit,
            async token =>
            {
                try
                {
                    return await check(token);
                }
                catch (Exception e) when (e is KubernetesTransportException or KubernetesApiException)
                {
                    return e.Message;
                }
            },
            missing =>
            {
                if (missing == said)
                    return;
                report(missing);
                said = missing;
            },
            remedy,
            cancellationToken
        );
    }
}
