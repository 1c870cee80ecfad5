using Cpctl.Api.Contract.Checks;
using Cpctl.KubeClient;
using Cpctl.KubeClient.Resilience;

namespace Cpctl.Updates.Verification;

/// <summary>Runs and times checks, each within a time limit.</summary>
internal sealed class CheckRunner(TimeProvider time, TimeSpan limit)
{
    private static readonly TimeSpan Interval = TimeSpan.FromMilliseconds(200);

    public TimeSpan Limit => limit;

    /// <summary>Runs one check. A failed API request becomes the check's problem.</summary>
    public async Task<CheckResult> CheckAsync(string name, Func<Task<CheckFindings>> check)
    {
        var started = time.GetTimestamp();
        CheckFindings verdict;
        try
        {
            verdict = await check();
        }
        catch (Exception e) when (e is KubernetesApiException or KubernetesTransportException)
        {
            const string Remedy = "Check the control plane: `cpctl status`.";
            verdict = CheckFindings.Of("", new Finding(Severity.Unchecked, null, ApiRejectionClassifier.Explain(e), Remedy));
        }

        return new CheckResult(name, verdict.Outcome, time.GetElapsedTime(started), verdict.Detail, verdict.Problems);
    }

    /// <summary>Polls until a result is sufficient or the time limit is reached.</summary>
    /// <returns>The last result, which may be insufficient if the limit was reached.</returns>
    /// <exception cref="KubernetesTransportException">The API was still unreachable at the limit.</exception>
    public async Task<T> UntilAsync<T>(Func<Task<T>> probe, Func<T, bool> isEnough, CancellationToken cancellationToken)
    {
        var started = time.GetTimestamp();
        while (true)
        {
            var isOver = time.GetElapsedTime(started) >= limit;
            try
            {
                if (await probe() is var seen && (isOver || isEnough(seen)))
                    return seen;
            }
            catch (Exception e) when (!isOver && TransientApiErrorClassifier.Is(e))
            {
                // Ignore the error and retry until the timeout: an API server may be restarting, or a kubelet may have just started.
            }

            await Task.Delay(Interval, time, cancellationToken);
        }
    }
}
