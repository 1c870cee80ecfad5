using System.Globalization;
using System.Net;
using System.Text;
using System.Text.Json.Nodes;
using System.Web;

namespace Cpctl.Cli.Tests.Operator.Growth;

/// <summary>
/// An API server behind the real client, with pages, selectors and watches, that counts what it hands out. It validates nothing and knows
/// no conflicts. For one thread.
/// </summary>
internal sealed class GeneratedApi : HttpMessageHandler
{
    private readonly Dictionary<(string Plural, string? Namespace, string Name), GeneratedObject> _objects = [];
    private readonly List<(string Plural, Func<GeneratedObject, bool> Selects, WatchBody Body)> _watches = [];
    private long _version;

    public ApiTraffic Traffic { get; set; } = new();

    /// <summary>Is called with the plural and the content of each object that the operator writes, and may change it.</summary>
    public Action<string, JsonObject>? Admit { get; set; }

    /// <summary>The cost of answering requests, which is subtracted from the client's because both share a thread.</summary>
    public Cost Cost { get; private set; }

    public JsonObject Get(string plural, string name) => _objects[(plural, null, name)].Json();

    public GeneratedObject Put(GeneratedObject changed)
    {
        changed = changed with { Version = ++_version };
        _objects[(changed.Plural, changed.Namespace, changed.Name)] = changed;
        foreach (var (plural, selects, body) in _watches)
        {
            if (plural == changed.Plural && body.CanRead && selects(changed))
                Tell(body, changed);
        }

        return changed;
    }

    protected override Task<HttpResponseMessage> SendAsync(HttpRequestMessage request, CancellationToken cancellationToken)
    {
        var before = Cost.SoFar;
        Traffic.Requests++;
        var answer = Answer(request);
        Cost += Cost.SoFar - before;
        return Task.FromResult(answer);
    }

    private static HttpResponseMessage Ok(string json) => new(HttpStatusCode.OK) { Content = new StringContent(json) };

    private static HttpResponseMessage Refuse(HttpStatusCode code, string reason) =>
        new(code) { Content = new StringContent($$"""{"kind":"Status","reason":"{{reason}}","message":"{{reason}}"}""") };

    private static JsonObject Merge(JsonObject target, JsonObject patch)
    {
        foreach (var (key, value) in patch)
        {
            if (value is null)
                target.Remove(key);
            else if (value is JsonObject inner)
                Merge((target[key] ??= new JsonObject()).AsObject(), inner);
            else
                target[key] = value.DeepClone();
        }

        return target;
    }

    private HttpResponseMessage Answer(HttpRequestMessage request)
    {
        string[] path =
        [
            .. request.RequestUri!.AbsolutePath.Split('/', StringSplitOptions.RemoveEmptyEntries).Select(Uri.UnescapeDataString),
        ];
        if (path is ["version"])
            return Ok($$"""{"gitVersion":"{{GeneratedCluster.Version}}"}""");

        string[] rest = [.. path.Skip(path[0] == "api" ? 2 : 3)];
        var ns = rest is ["namespaces", var named, _, ..] ? named : null;
        if (rest[(ns is null ? 0 : 2)..] is not [var plural, .. var names])
            return Refuse(HttpStatusCode.NotFound, "NotFound");

        if (request.Method != HttpMethod.Get)
            return Write(request, plural, ns, names.FirstOrDefault());

        if (names is not [var name, ..])
            return ListOrWatch(request.RequestUri, plural, ns);

        if (!_objects.TryGetValue((plural, ns, name), out var found))
            return Refuse(HttpStatusCode.NotFound, "NotFound");

        return $"{request.Headers.Accept}".Contains("PartialObjectMetadata", StringComparison.Ordinal)
            ? Ok(Send(found with { Make = () => new JsonObject { ["metadata"] = found.Make()["metadata"]?.DeepClone() } }))
            : Ok(Send(found));
    }

    private HttpResponseMessage Write(HttpRequestMessage request, string plural, string? ns, string? name)
    {
        var body = JsonNode.Parse(request.Content!.ReadAsStream())!.AsObject();
        name ??= (string?)body["metadata"]!["name"] ?? $"generated-{_version}";
        var before = _objects.GetValueOrDefault((plural, ns, name));
        if (request.Method == HttpMethod.Post && before is not null)
            return Refuse(HttpStatusCode.Conflict, "AlreadyExists");

        Traffic.Writes.Add(plural);
        var content = request.Method == HttpMethod.Patch ? Merge(before?.Make() ?? [], body) : body;
        Admit?.Invoke(plural, content);
        var stored = content.ToJsonString();
        return Ok(Send(Put(new GeneratedObject(plural, ns, name, () => JsonNode.Parse(stored)!.AsObject()))));
    }

    private HttpResponseMessage ListOrWatch(Uri address, string plural, string? ns)
    {
        var query = HttpUtility.ParseQueryString(address.Query);
        long? Number(string name) => query[name] is { } text ? long.Parse(text, CultureInfo.InvariantCulture) : null;
        bool Selects(GeneratedObject one) => one.IsSelected(ns, query["labelSelector"], query["fieldSelector"]);
        var all = _objects.Values.Where(one => one.Plural == plural);
        if (query["watch"] is not null)
        {
            var (body, since) = (new WatchBody(), Number("resourceVersion"));
            foreach (var missed in all.Where(one => one.Version > since && Selects(one)).OrderBy(one => one.Version))
                Tell(body, missed);

            _watches.RemoveAll(watch => !watch.Body.CanRead);
            _watches.Add((plural, Selects, body));
            return new HttpResponseMessage(HttpStatusCode.OK) { Content = new StreamContent(body) };
        }

        var selected = all.Where(Selects).OrderBy(one => $"{one.Namespace}/{one.Name}", StringComparer.Ordinal).ToList();
        var from = (int)(Number("continue") ?? 0);
        var page = selected.Skip(from).Take((int)(Number("limit") ?? int.MaxValue)).ToList();
        var next = from + page.Count < selected.Count ? $"{from + page.Count}" : "";
        Traffic.Pages.Add((plural, page.Count));

        // Interpolation would leave buffers of this size in the shared pool, where they count as the operator's memory.
        var list = new StringBuilder($$"""{"metadata":{"resourceVersion":"{{_version}}","continue":"{{next}}"},"items":[""");
        return Ok(list.AppendJoin(',', page.Select(Send)).Append("]}").ToString());
    }

    private void Tell(WatchBody body, GeneratedObject changed) => body.Tell($$"""{"type":"MODIFIED","object":{{Send(changed)}}}""");

    private string Send(GeneratedObject one)
    {
        var json = one.Json().ToJsonString();
        Traffic.Bytes += json.Length;
        Traffic.Foreign += one.IsForeign ? 1 : 0;
        return json;
    }
}
