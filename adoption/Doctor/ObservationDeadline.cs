using Cpctl.Api.Contract;
using Cpctl.KubeClient;

namespace Cpctl.Adoption.Doctor;

/// <summary>One deadline for all reads of <c>cpctl doctor</c>. A failed or late read returns the reason instead of a value.</summary>
internal sealed class ObservationDeadline(TimeSpan limit, TimeProvider time, CancellationToken cancellationToken) : IDisposable
{
    private readonly TimeoutToken _timeout = new(limit, time, cancellationToken);

    /// <param name="source">Names what is read, for the error message.</param>
    /// <exception cref="OperationCanceledException">The user interrupted the command.</exception>
    public async Task<ObservationResult<T>> ObserveAsync<T>(string source, Func<CancellationToken, Task<T>> read)
        where T : class
    {
        var token = _timeout.Token;
        try
        {
            // Stop waiting at the deadline even if the read ignores cancellation, as one from a hung disk does.
            return new(await Task.Run(() => read(token), token).WaitAsync(token));
        }
        catch (Exception e) when (!cancellationToken.IsCancellationRequested)
        {
            var why = e switch
            {
                OperationCanceledException => "no answer in time",
                CpctlException explained => $"{explained.What}: {explained.Why}",
                _ => ApiRejectionClassifier.Explain(e),
            };
            return new(null, $"{source}: {why}");
        }
    }

    public void Dispose() => _timeout.Dispose();
}
