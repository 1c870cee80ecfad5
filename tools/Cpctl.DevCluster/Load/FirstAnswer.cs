using System.Diagnostics;
using Cpctl.Api.Contract.Configuration;

namespace Cpctl.DevCluster.Load;

/// <summary>Polls a starting API server until it answers.</summary>
public static class FirstAnswer
{
    private static readonly TimeSpan PollInterval = TimeSpan.FromMilliseconds(50);
    private static readonly TimeSpan Limit = TimeSpan.FromSeconds(2);

    /// <param name="user">The user that reads an object from etcd, which its role must allow.</param>
    /// <returns>How long it took.</returns>
    public static async Task<TimeSpan> WaitAsync(LoadUser user, string address, CancellationToken cancellationToken)
    {
        using var http = user.Connect(keepsConnection: false, Limit);
        var started = Stopwatch.GetTimestamp();
        while (true)
        {
            try
            {
                using var answer = await http.GetAsync(
                    new Uri($"https://{address}:{ComponentPorts.ApiServer}{LoadNamespace.SeedPath}"),
                    cancellationToken
                );
                if (answer.IsSuccessStatusCode)
                    return Stopwatch.GetElapsedTime(started);
            }
            catch (Exception e)
                when (e is HttpRequestException or IOException
                    || (e is OperationCanceledException && !cancellationToken.IsCancellationRequested)
                )
            {
                // The server is not up yet.
            }
            await Task.Delay(PollInterval, TimeProvider.System, cancellationToken);
        }
    }
}
