using System.Globalization;
using System.Net;
using System.Text;
using System.Threading.Channels;
using Cpctl.ApiModel;

namespace Cpctl.KubeClient.Tests.Testing;

/// <summary>Serves the ConfigMaps of the API's model over real connections, with faults on demand. The first write has version 2.</summary>
internal sealed class FakeApiServer : IAsyncDisposable
{
    public const string Namespace = "test";

    private static readonly ResourceKind Kind = ResourceKind.BuiltIn["configmaps"];

    private readonly Lock _gate = new();
    private readonly ObjectApi _model = new(new KeyStore(), TimeProvider.System);
    private readonly List<Channel<string>> _watchers = [];
    private readonly FakeHttpServer _http;
    private bool _isSilent;

    public FakeApiServer() => _http = new FakeHttpServer(HandleAsync);

    public Uri Address => _http.Address;

    /// <summary>Every request, as "list", "list/continue", "watch from 2".</summary>
    public Channel<string> Requests { get; } = Channel.CreateUnbounded<string>();

    /// <summary>A hook that runs before each request. It returns true if it has sent a faulty response itself.</summary>
    public Func<FakeExchange, Task<bool>>? Fault { get; set; }

    /// <summary>Watches that are open now.</summary>
    public int OpenWatches
    {
        get
        {
            lock (_gate)
                return _watchers.Count;
        }
    }

    public void Put(string name, string value)
    {
        var metadata = $$"""{"namespace": "{{Namespace}}", "name": "{{name}}", "uid": "uid-{{name}}"}""";
        var json = $$"""{"metadata": {{metadata}}, "data": {"value": "{{value}}"} }""";
        lock (_gate)
            _model.Store.Put(Kind.Key(Namespace, name), Encoding.UTF8.GetBytes(json));
    }

    /// <summary>Deletes a ConfigMap, optionally without a watch event, as if watchers had been disconnected.</summary>
    public void Delete(string name, bool silently = false)
    {
        lock (_gate)
        {
            _isSilent = silently;
            _model.Store.Delete(Kind.Key(Namespace, name));
            _isSilent = false;
        }
    }

    /// <summary>Sends a line to every watcher.</summary>
    public void Send(string line)
    {
        lock (_gate)
            _watchers.ForEach(watcher => watcher.Writer.TryWrite(line + "\n"));
    }

    /// <summary>Sends a bookmark event with a new version. Like a real one, it is no valid object apart from its metadata.</summary>
    public void Bookmark()
    {
        lock (_gate)
        {
            var version = _model.Store.Put("/unwatched", []).ModRevision;
            Send($$"""{"type": "BOOKMARK", "object": {"metadata": {"resourceVersion": "{{version}}"}, "data": {"value": [null]} } }""");
        }
    }

    /// <summary>Ends every watch in good order.</summary>
    public void EndWatches()
    {
        lock (_gate)
            _watchers.ForEach(watcher => watcher.Writer.TryComplete());
    }

    public void CutConnections() => _http.CutConnections();

    /// <summary>Forgets history: watches from versions before now get 410.</summary>
    public void Compact()
    {
        lock (_gate)
            _model.Store.Compact(_model.Store.Revision);
    }

    public ValueTask DisposeAsync() => _http.DisposeAsync();

    private async Task HandleAsync(FakeExchange exchange)
    {
        using var request = new HttpRequestMessage(HttpMethod.Get, new Uri(Address, exchange.Target));
        var call = new ApiCall(request, []);
        Requests.Writer.TryWrite(
            call.Verb == "watch" ? $"watch from {call.Query["resourceVersion"]}"
            : call.Query["continue"] is null ? "list"
            : "list/continue"
        );
        if (Fault is { } fault && await fault(exchange))
            return;

        if (call.Path != $"/api/v1/namespaces/{Namespace}/configmaps")
            await exchange.FailAsync(404, "NotFound", "no such path");
        else if (call.Verb == "watch")
            await WatchAsync(exchange, call);
        else
            await exchange.RespondAsync(200, await List(call).ReadAsStringAsync(exchange.Stopped));
    }

    private HttpContent List(ApiCall call)
    {
        lock (_gate)
            return _model.Answer(Kind, call).Content;
    }

    private async Task WatchAsync(FakeExchange exchange, ApiCall call)
    {
        var (watch, lines) = (_model.Watch(Kind, call), Channel.CreateUnbounded<string>());
        lock (_gate)
        {
            if (long.Parse(call.Query["resourceVersion"]!, CultureInfo.InvariantCulture) < _model.Store.Compacted)
            {
                var status = ApiCall.Status(new(HttpStatusCode.Gone, "Expired", "too old resource version"));
                lines.Writer.TryWrite($$"""{"type": "ERROR", "object": {{status.ToJsonString()}} }""" + "\n");
                lines.Writer.Complete();
            }

            watch.Start(line =>
            {
                if (!_isSilent)
                    lines.Writer.TryWrite(Encoding.UTF8.GetString(line));
            });
            _watchers.Add(lines);
        }

        try
        {
            await exchange.StartStreamAsync();
            await foreach (var line in lines.Reader.ReadAllAsync(exchange.Stopped))
                await exchange.WriteChunkAsync(line);
        }
        finally
        {
            lock (_gate)
            {
                watch.Stop();
                _watchers.Remove(lines);
            }
        }
    }
}
