using Cpctl.Api.Contract;
using Cpctl.KubeClient.Resilience;
using Cpctl.NodeLocal.Cri;
using Cpctl.NodeLocal.Host;

namespace Cpctl.NodeLocal.Kubelets;

/// <summary>
/// Waits for a condition that depends on this node's kubelet. A kubelet in a crash loop ends the wait early, and a failed wait quotes the
/// relevant logs.
/// </summary>
/// <param name="pods">Name prefixes of the pods whose logs are quoted.</param>
public sealed class KubeletConditionWaiter(NodeServices services, ICri cri, Polling polling, IReadOnlyList<string> pods)
{
    private const int LogLines = 10;

    /// <summary>How long progress names only what is awaited: even a healthy component fails its probes while it starts.</summary>
    private static readonly TimeSpan StartupGrace = TimeSpan.FromSeconds(30);

    /// <inheritdoc cref="Polling.UntilAsync"/>
    public async Task UntilAsync(
        string what,
        TimeSpan limit,
        Func<CancellationToken, Task<string?>> check,
        Action<string> report,
        string remedy,
        CancellationToken cancellationToken
    )
    {
        var (started, timestamp) = (services.Time.GetUtcNow(), services.Time.GetTimestamp());
        var kubelet = new KubeletCrashLoopDetector(services);
        string? problem = null;
        try
        {
            await polling.UntilAsync(
                what,
                limit,
                async token =>
                    await check(token) is not { } missing ? null
                    : (problem = await kubelet.ProblemAsync(token)) is not null ? $"{problem}; {missing}"
                    : missing,
                missing =>
                    report(problem is null && services.Time.GetElapsedTime(timestamp) < StartupGrace ? $"waiting for {what}" : missing),
                remedy,
                cancellationToken
            );
        }
        catch (CpctlException e)
        {
            var ofRuntime = await RuntimeLogsAsync(started, cancellationToken);
            var ofKubelet = await new UnitJournal(services.Host, KubeletUnits.Kubelet).QuoteAsync(started, cancellationToken);
            throw new CpctlException(e.Code, e.What, string.Join('\n', ofRuntime.Concat(ofKubelet).Prepend(e.Why)), e.Remedy, e);
        }
    }

    /// <summary>Fetches the pods' logs for an error message, or the container runtime's journal if the runtime does not answer.</summary>
    private async Task<IReadOnlyList<string>> RuntimeLogsAsync(DateTimeOffset since, CancellationToken cancellationToken)
    {
        try
        {
            var containers = await cri.ListContainersAsync(null, null, cancellationToken);
            var quoted = new List<string>();
            foreach (var pod in pods)
            {
                var newest = containers
                    .Where(one => one.Labels.GetValueOrDefault(CriLabels.PodName, "").StartsWith(pod, StringComparison.Ordinal))
                    .MaxBy(one => one.CreatedAt);
                if (newest is null || await cri.TryGetContainerAsync(newest.Id, cancellationToken) is not { } status)
                    continue;
                if (ContainerLog.ReadLastLines(services.Paths.At(status.LogPath), LogLines) is { Count: > 0 } lines)
                    quoted.AddRange(lines.Select(line => $"  {line}").Prepend($"the last lines of {pod}:"));
            }

            return quoted;
        }
        catch (CriException e)
        {
            return [e.Message, .. await new UnitJournal(services.Host, "containerd.service").QuoteAsync(since, cancellationToken)];
        }
    }
}
