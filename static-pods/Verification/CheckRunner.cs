using Cpctl.Api.Kubernetes;
using Cpctl.Api.Kubernetes.Resilience;

namespace Cpctl.StaticPods.Verification;

/// <summary>Runs checks, with their times and the limit of each.</summary>
internal sealed class CheckRunner(TimeProvider time, TimeSpan limit)
{
    private static readonly TimeSpan Interval = TimeSpan.FromMilliseconds(200);

    public TimeSpan Limit => limit;

    /// <summary>Runs one check. Requests that fail are what is wrong.</summary>
    public async Task<CheckResult> CheckAsync(string name, Func<Task<CheckVerdict>> check)
    {
        var started = time.GetTimestamp();
        CheckVerdict verdict;
        try
        {
            verdict = await check();
        }
        catch (Exception e) when (e is KubernetesApiException or KubernetesTransportException)
        {
            verdict = CheckVerdict.Of("", new CheckProblem(null, RefusalClassifier.Explain(e), "Check the control plane: `cpctl status`."));
        }

        return new CheckResult(name, verdict.Outcome, time.GetElapsedTime(started), verdict.Detail, verdict.Problems);
    }

    /// <summary>Looks again and again.</summary>
    /// <returns>What was seen last: what is waited for, or what there was when time was up.</returns>
    /// <exception cref="KubernetesTransportException">The API did not answer until then.</exception>
    public async Task<T> UntilAsync<T>(Func<Task<T>> look, Func<T, bool> isEnough, CancellationToken cancellationToken)
    {
        var started = time.GetTimestamp();
        while (true)
        {
            var isOver = time.GetElapsedTime(started) >= limit;
            try
            {
                if (await look() is var seen && (isOver || isEnough(seen)))
                    return seen;
            }
            catch (Exception e) when (!isOver && TemporaryFailure.Is(e))
            {
                // An API server that is replaced, or a kubelet that has just started: time is not up.
            }

            await Task.Delay(Interval, time, cancellationToken);
        }
    }
}
