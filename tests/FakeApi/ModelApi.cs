using System.IO.Pipelines;
using System.Text.Json.Nodes;
using Cpctl.Api.Contract.Configuration;
using Cpctl.Api.Contract.Resources;
using Cpctl.ApiModel;
using Cpctl.KubeClient;
using Cpctl.KubeClient.Access;
using Cpctl.KubeClient.Http;
using Microsoft.Extensions.Logging.Abstractions;
using Microsoft.Extensions.Time.Testing;

namespace Cpctl.FakeApi;

/// <summary>
/// The simulation's model of the API behind the real client; subclasses add hooks. It is thread-safe. To keep fixtures short, objects need
/// no Namespace, cpctl's kinds need no stored CRD, and a kind is served in every version.
/// </summary>
internal abstract class ModelApi
{
    private static readonly Lazy<ResourceKind[]> OwnKinds = new(() => [.. CrdCatalog.All.Select(ResourceKind.OfDefinition)]);

    private readonly Dictionary<string, ResourceKind> _kinds = new(ResourceKind.BuiltIn, StringComparer.Ordinal);
    private readonly TimeProvider _time;
    private readonly ObjectApi _model;

    /// <param name="time">Dates new objects and times the clients; by default it stands still.</param>
    protected ModelApi(TimeProvider? time = null)
    {
        _time = time ?? new FakeTimeProvider();
        _model = new ObjectApi(Store, _time) { RequiresNamespaces = false };
    }

    protected KeyStore Store { get; } = new();

    /// <summary>Guards <see cref="Store"/>. It is held during <see cref="Answer"/>.</summary>
    protected Lock Gate { get; } = new();

    /// <summary>Wakes the readers of watches.</summary>
    protected virtual PipeScheduler Watchers => PipeScheduler.ThreadPool;

    public KubernetesClient Connect() =>
        new(
            new ClusterConnectionConfig { Endpoints = [new Uri("https://api.test")] },
            _time,
            NullLogger.Instance,
            new KubernetesClientOptions { Handler = new Handler(this) }
        );

    /// <summary>Serves a kind without a CRD, unless its plural is served already.</summary>
    protected void Serve(string group, string kind, string plural, bool isNamespaced)
    {
        lock (Gate)
            _kinds[plural] = KindOf(plural) ?? new(group, kind, plural, isNamespaced, $"/registry/{group}/{plural}/");
    }

    /// <summary>Returns a copy of a stored object; null if there is none.</summary>
    public JsonObject? Find(string plural, string? ns, string name)
    {
        lock (Gate)
            return Store.Get(KindOf(plural)!.Key(ns, name)) is { } value ? new StoredObject(value.Value, value.ModRevision).Item : null;
    }

    /// <summary>Stores a fixture unchecked, with its status and with the metadata that a server would set itself.</summary>
    public void Put(string plural, JsonObject item)
    {
        var metadata = item["metadata"]!;
        metadata["uid"] ??= $"uid-of-{metadata["name"]}";
        lock (Gate)
            Store.Put(KindOf(plural)!.Key((string?)metadata["namespace"], (string)metadata["name"]!), StrictJson.ToUtf8(item));
    }

    /// <summary>Deletes an object at once, despite finalizers.</summary>
    public void Delete(string plural, string? ns, string name)
    {
        lock (Gate)
            Store.Delete(KindOf(plural)!.Key(ns, name));
    }

    /// <summary>Answers from the model. A path outside the resources, such as /version, has an empty object.</summary>
    /// <exception cref="KubernetesApiException">The refusal to send.</exception>
    protected virtual HttpResponseMessage Answer(ApiCall call) =>
        call.Group is null ? ApiCall.Answer(new JsonObject())
        : call.Plural is null || KindOf(call.Plural) is not { } kind ? _model.Answer(call)
        : call.Verb == "watch" ? Stream(_model.Watch(kind, call))
        : _model.Answer(kind, call);

    /// <summary>Decides whether an event of a watch reaches its client.</summary>
    protected virtual bool Delivers(byte[] line) => true;

    private ResourceKind? KindOf(string plural) =>
        _kinds.GetValueOrDefault(plural) ?? Array.Find(OwnKinds.Value, kind => kind.Plural == plural);

    private HttpResponseMessage Stream(ObjectWatch watch)
    {
        var pipe = new Pipe(new PipeOptions(readerScheduler: Watchers, pauseWriterThreshold: 0, useSynchronizationContext: false));
        var events = pipe.Writer.AsStream();
        watch.Start(line =>
        {
            if (Delivers(line))
                events.Write(line);
        });
        return new() { Content = new WatchContent(pipe.Reader.AsStream(), watch, Gate) };
    }

    private sealed class WatchContent(Stream events, ObjectWatch watch, Lock gate) : StreamContent(events)
    {
        protected override void Dispose(bool disposing)
        {
            lock (gate)
                watch.Stop();
            base.Dispose(disposing);
        }
    }

    private sealed class Handler(ModelApi api) : HttpMessageHandler
    {
        protected override async Task<HttpResponseMessage> SendAsync(HttpRequestMessage request, CancellationToken cancellationToken)
        {
            var body = request.Content is null ? [] : await request.Content.ReadAsByteArrayAsync(cancellationToken);
            try
            {
                lock (api.Gate)
                    return api.Answer(new ApiCall(request, body));
            }
            catch (KubernetesApiException e)
            {
                return ApiCall.Answer(ApiCall.Status(e), e.Status);
            }
        }
    }
}
