using System.Net;
using System.Text.Json;
using Cpctl.Api.Contract.Configuration;

namespace Cpctl.DevCluster.Load;

/// <summary>
/// Watches the objects that the load creates, like an informer. When a watch ends, it resumes from the last event. On 410 Gone, which a
/// newly started server returns for older revisions, it starts over from the current state.
/// </summary>
/// <param name="http">Its timeout limits only the opening of a watch, which hangs if the address moves during the handshake.</param>
public sealed class WatchFollower(ApiRoute route, HttpClient http, LoadClock clock)
{
    private static readonly TimeSpan Pause = TimeSpan.FromMilliseconds(100);

    /// <summary>
    /// How long a watch may be silent. .NET sends no pings after a GOAWAY (dotnet/runtime#120179), so a machine that is switched off
    /// while its server drains would hold the watch for ever.
    /// </summary>
    private static readonly TimeSpan Silence = TimeSpan.FromSeconds(30);

    private readonly Dictionary<string, TimeSpan> _seen = new(StringComparer.Ordinal);
    private readonly Lock _gate = new();
    private string? _version;

    /// <summary>
    /// The log, with one attempt for each new event and each failure to open a watch. A watch that breaks when its server stops is not a
    /// failure: it resumes elsewhere, and lost events are detected by the verification.
    /// </summary>
    public RouteLog Log { get; } = new(route.Name);

    /// <summary>Returns the names of all objects that the watch has seen.</summary>
    public IReadOnlySet<string> Seen()
    {
        lock (_gate)
            return _seen.Keys.ToHashSet(StringComparer.Ordinal);
    }

    /// <summary>Summarizes the events in an interval and their longest delay.</summary>
    /// <param name="writes">The objects whose creation was acknowledged.</param>
    /// <param name="from">The interval's start, relative to the start of the load.</param>
    /// <param name="to">The interval's end, relative to the start of the load.</param>
    public WatchSummary Between(WriteLedger writes, TimeSpan from, TimeSpan to)
    {
        Dictionary<string, TimeSpan> seen;
        lock (_gate)
            seen = new(_seen, StringComparer.Ordinal);
        return new(Log.Between(from, to), writes.LongestDelay(seen, from, to));
    }

    public async Task RunAsync(CancellationToken cancellationToken)
    {
        while (!cancellationToken.IsCancellationRequested)
        {
            var started = clock.Now;
            try
            {
                using var answer = await OpenAsync(cancellationToken);
                await FollowAsync(answer, cancellationToken);
            }
            catch (OperationCanceledException) when (cancellationToken.IsCancellationRequested)
            {
                return;
            }
            catch (HttpRequestException e) when (e.StatusCode == HttpStatusCode.Gone)
            {
                _version = null;
            }
            catch (Exception e) when (e is HttpRequestException or OperationCanceledException)
            {
                Log.Add(new Attempt(started, clock.Now, IsWrite: false, $"watch: {e.GetBaseException().Message}"));
            }
            catch (Exception e) when (e is IOException or JsonException or TimeoutException)
            {
                // The watch broke; the next iteration resumes from the last event.
            }
            await Task.Delay(Pause, clock.Time, CancellationToken.None);
        }
    }

    private async Task<HttpResponseMessage> OpenAsync(CancellationToken cancellationToken)
    {
        var query = _version is null ? "" : $"&resourceVersion={_version}";
        var path = $"{LoadNamespace.ConfigMapsPath}?watch=1&timeoutSeconds=600{query}";
        var answer = await new RetryAfter(http, clock.Time).SendAsync(
            () => new HttpRequestMessage(HttpMethod.Get, $"https://{route.Host()}:{ComponentPorts.ApiServer}{path}"),
            HttpCompletionOption.ResponseHeadersRead,
            cancellationToken
        );
        return answer.EnsureSuccessStatusCode();
    }

    private async Task FollowAsync(HttpResponseMessage answer, CancellationToken cancellationToken)
    {
        using var lines = new StreamReader(await answer.Content.ReadAsStreamAsync(cancellationToken));
        while (await lines.ReadLineAsync(cancellationToken).AsTask().WaitAsync(Silence, clock.Time, cancellationToken) is { } line)
            Take(line);
    }

    internal void Take(string line)
    {
        using var change = JsonDocument.Parse(line);
        var item = change.RootElement.GetProperty("object");
        if (change.RootElement.GetProperty("type").GetString() == "ERROR")
        {
            throw new HttpRequestException(
                item.TryGetProperty("message", out var message) ? message.GetString() : line,
                inner: null,
                item.TryGetProperty("code", out var code) ? (HttpStatusCode)code.GetInt32() : null
            );
        }

        var metadata = item.GetProperty("metadata");
        _version = metadata.GetProperty("resourceVersion").GetString();
        var now = clock.Now;
        lock (_gate)
        {
            if (!_seen.TryAdd(metadata.GetProperty("name").GetString()!, now))
                return;
        }
        Log.Add(new Attempt(now, now, IsWrite: false, null));
    }
}
