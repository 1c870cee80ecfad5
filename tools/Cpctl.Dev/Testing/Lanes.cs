using System.Globalization;

namespace Cpctl.Dev.Testing;

/// <summary>
/// Runs test classes side by side, because most of them wait longer than they compute. Another one begins only while the processors have
/// time to spare: a cluster that is short of CPU spends it on probes and elections.
/// </summary>
/// <param name="hasRoom">Watches the machine for a while, and returns whether another class may begin.</param>
internal sealed class Lanes(int count, Func<CancellationToken, Task<bool>> hasRoom)
{
    private const double SpareCores = 0.3;

    private static readonly TimeSpan Watched = TimeSpan.FromSeconds(15);

    private readonly Task[] _running = [.. Enumerable.Repeat(Task.CompletedTask, count)];

    public static async Task<bool> HasSpareCoresAsync(CancellationToken cancellationToken)
    {
        var before = await IdleSecondsAsync();
        await Task.Delay(Watched, TimeProvider.System, cancellationToken);
        return await IdleSecondsAsync() - before >= SpareCores * Watched.TotalSeconds;

        async Task<double> IdleSecondsAsync() =>
            double.Parse((await File.ReadAllTextAsync("/proc/uptime", cancellationToken)).Split(' ')[1], CultureInfo.InvariantCulture);
    }

    /// <summary>Runs each part on a free lane, whose number it gets. Takes the next part only when that can begin.</summary>
    public async Task RunAsync<T>(IEnumerable<T> parts, Func<T, int, Task> run, CancellationToken cancellationToken)
    {
        try
        {
            var lane = 0;
            foreach (var part in parts)
            {
                _running[lane] = run(part, lane);
                lane = await FreeLaneAsync(cancellationToken);
            }
        }
        finally
        {
            await Task.WhenAll(_running);
        }
    }

    private async Task<int> FreeLaneAsync(CancellationToken cancellationToken)
    {
        while (true)
        {
            var ended = await Task.WhenAny(_running);
            await ended;
            if (_running.All(one => one.IsCompleted) || await hasRoom(cancellationToken))
                return Array.IndexOf(_running, ended);
        }
    }
}
