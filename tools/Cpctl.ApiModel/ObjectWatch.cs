using System.Globalization;
using System.IO.Pipelines;
using System.Net;
using System.Text;
using System.Text.Json.Nodes;
using System.Threading.Channels;
using Cpctl.Api.Contract.Resources;
using Cpctl.KubeClient;

namespace Cpctl.ApiModel;

/// <summary>One watch: it turns the store's changes into lines for its client.</summary>
public sealed class ObjectWatch(KeyStore store, TimeProvider time, EncryptionProviders encryption, ResourceKind kind, ApiCall call)
{
    private static readonly TimeSpan BookmarkInterval = TimeSpan.FromMinutes(1);
    private static readonly TimeSpan DeafFor = TimeSpan.FromSeconds(5);

    private readonly Pipe _pipe = new(new PipeOptions(pauseWriterThreshold: 0, resumeWriterThreshold: 0, useSynchronizationContext: false));
    private readonly Channel<(long At, byte[] Line)> _lines = Channel.CreateUnbounded<(long At, byte[] Line)>();
    private readonly string _apiVersion = kind.ApiVersion(call.Version!);
    private readonly string _prefix = call.Prefix(kind);
    private readonly long _from = long.Parse(call.Query["resourceVersion"] ?? "0", CultureInfo.InvariantCulture);
    private Action<byte[]>? _deliver;
    private ITimer? _timer;
    private bool _isDeaf;

    public HttpResponseMessage Response() => new(HttpStatusCode.OK) { Content = new StreamContent(_pipe.Reader.AsStream()) };

    /// <summary>Misses the events of the next seconds, and then ends with 410.</summary>
    public void Expire()
    {
        _isDeaf = true;
        _timer?.Change(DeafFor, Timeout.InfiniteTimeSpan);
    }

    /// <summary>Sends events until the watch times out, fails or loses its client.</summary>
    /// <param name="hold">Delays the delivery of an event, given the timestamp at which it happened.</param>
    public async Task RunAsync(Func<long, CancellationToken, Task> hold, CancellationToken cancellationToken)
    {
        var seconds = int.Parse(call.Query["timeoutSeconds"] ?? "1800", CultureInfo.InvariantCulture);
        using var limit = new TimeoutToken(TimeSpan.FromSeconds(seconds), time, cancellationToken);
        await using var timer = _timer = time.CreateTimer(_ => Tick(), null, BookmarkInterval, BookmarkInterval);
        if (_from > 0 && _from < store.Compacted)
            Fail(Expired());
        Start();
        try
        {
            await foreach (var (at, line) in _lines.Reader.ReadAllAsync(limit.Token))
            {
                await hold(at, limit.Token);
                if ((await _pipe.Writer.WriteAsync(line, limit.Token)).IsCompleted)
                    break;
            }
        }
        catch (OperationCanceledException)
        {
            // The stream ends without an error, and the client resumes from the last event that it got.
        }
        finally
        {
            Stop();
            await _pipe.Writer.CompleteAsync();
        }
    }

    /// <summary>Follows the store until <see cref="Stop"/>. Only <see cref="RunAsync"/> adds bookmarks, expiry and a timeout.</summary>
    /// <param name="deliver">Takes each line on the writer's thread, in place of <see cref="Response"/>.</param>
    public void Start(Action<byte[]>? deliver = null)
    {
        _deliver = deliver;
        foreach (var change in _from > 0 ? store.Since(_from) : store.Range(_prefix).Select(one => new StoreChange(1, one.Key, one, null)))
            Tell(change);
        store.Changed += Tell;
    }

    public void Stop() => store.Changed -= Tell;

    private void Tick()
    {
        var metadata = new JsonObject { ["resourceVersion"] = $"{Math.Max(_from, store.Revision)}" };
        if (_isDeaf)
            Fail(Expired());
        else if (call.Query["allowWatchBookmarks"] == "true")
            Send("BOOKMARK", StrictJson.ToUtf8(new JsonObject { ["kind"] = kind.Kind, ["metadata"] = metadata }));
    }

    private void Tell(StoreChange change)
    {
        if (_isDeaf || change.Revision <= _from || !change.Key.StartsWith(_prefix, StringComparison.Ordinal))
            return;

        try
        {
            bool Selects(StoredValue? value) => value is not null && call.Selector.Matches(encryption.Open(kind, value).Item);
            var wasSelected = Selects(change.Before);
            if (Selects(change.Now))
                Send(wasSelected ? "MODIFIED" : "ADDED", StoredObject.Of(change.Now!).Json(_apiVersion));
            else if (wasSelected)
                Send("DELETED", new StoredObject(change.Before!.Value, change.Revision).Json(_apiVersion));
        }
        catch (KubernetesApiException e)
        {
            Fail(e);
        }
    }

    private KubernetesApiException Expired() =>
        new(HttpStatusCode.Gone, "Expired", $"too old resource version: {_from} ({store.Revision})");

    private void Fail(KubernetesApiException refusal)
    {
        Send("ERROR", StrictJson.ToUtf8(ApiCall.Status(refusal)));
        _lines.Writer.TryComplete();
    }

    private void Send(string type, byte[] json)
    {
        byte[] line = [.. Encoding.ASCII.GetBytes($"{{\"type\":\"{type}\",\"object\":"), .. json, .. "}\n"u8];
        if (_deliver is null)
            _lines.Writer.TryWrite((time.GetTimestamp(), line));
        else
            _deliver(line);
    }
}
