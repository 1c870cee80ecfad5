using System.Text.Json.Nodes;
using Cpctl.ApiModel;
using Cpctl.KubeClient;
using Cpctl.KubeClient.Http;

namespace Cpctl.TestSupport;

/// <summary>A dynamic client of its own <see cref="ModelApi"/>, which records and refuses writes.</summary>
internal sealed class FakeObjects : ModelApi, IDynamicClient
{
    private readonly SortedDictionary<string, ApiCall> _written = new(StringComparer.Ordinal);
    private readonly KubernetesClient _client;

    public FakeObjects() => _client = Connect();

    /// <summary>Every write that was tried, as "verb path", with an exclamation mark when it takes over fields.</summary>
    public List<string> Writes { get; } = [];

    /// <summary>Consulted before each write, with what <see cref="Writes"/> says of it: what it returns is thrown.</summary>
    public Func<string, Exception?> Refuse { get; set; } = _ => null;

    public IEnumerable<string> Paths => _written.Keys.Where(path => Find(_written[path]) is not null);

    public JsonObject this[string path] => Find(_written[path])!;

    /// <summary>Sets or removes a label, as if another client had done so.</summary>
    public void Label(string path, string name, string? value)
    {
        var item = this[path];
        JsonFields.Merge(item["metadata"]!["labels"]!.AsObject(), new() { [name] = value });
        Put(_written[path].Plural!, item);
    }

    public Task<JsonObject?> TryGetAsync(string path, CancellationToken cancellationToken) => _client.TryGetAsync(path, cancellationToken);

    public Task<JsonObject> ApplyAsync(string path, JsonObject obj, string fieldManager, bool force, CancellationToken cancellationToken) =>
        Ask($"apply{(force ? "!" : "")} {path}").ApplyAsync(path, obj, fieldManager, force, cancellationToken);

    public Task<bool> DeleteAsync(string path, string uid, CancellationToken cancellationToken) =>
        Ask($"delete {path}").DeleteAsync(path, uid, cancellationToken);

    protected override HttpResponseMessage Answer(ApiCall call)
    {
        if (call.Verb == "patch")
            _written[call.Path] = call;
        return base.Answer(call);
    }

    private JsonObject? Find(ApiCall call) => Find(call.Plural!, call.Namespace, call.Name!);

    private KubernetesClient Ask(string write)
    {
        Writes.Add(write);
        return Refuse(write) is { } refusal ? throw refusal : _client;
    }
}
