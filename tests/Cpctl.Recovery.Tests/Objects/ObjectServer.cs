using System.Net;
using System.Text.Json.Nodes;
using Cpctl.Api.Contract.Configuration;
using Cpctl.Api.Contract.Resources;
using Cpctl.ApiModel;
using Cpctl.KubeClient;
using Cpctl.Recovery.Objects;

namespace Cpctl.Recovery.Tests.Objects;

/// <summary>Serves the kinds of <see cref="Sample"/> in lists of two objects a page, and records the writes of a restore.</summary>
internal sealed class ObjectServer : ModelApi
{
    public ObjectServer(params ApiObject[] objects)
    {
        foreach (var kind in Sample.Kinds)
            Serve(kind.Group, kind.Kind, kind.Plural, kind.IsNamespaced);
        foreach (var obj in objects)
            Put(obj);
    }

    /// <summary>Every write that succeeded, as method and object name.</summary>
    public List<string> Writes { get; } = [];

    /// <summary>Gets method, path and body of each request; a result is the status and message of its refusal.</summary>
    public Func<string, string, JsonObject?, (HttpStatusCode, string)?> Refuse { get; set; } = (_, _, _) => null;

    /// <summary>Changes each object that is created or replaced, as admission or a controller does.</summary>
    public Action<ApiObject> Admit { get; set; } = _ => { };

    /// <summary>A path whose answers are cut off.</summary>
    public string? Garbled { get; set; }

    public ApiObject this[ApiObject obj] =>
        obj with
        {
            Json = Find(obj.Kind.Plural, obj.Name.Namespace, obj.Name.Name) ?? throw new KeyNotFoundException(obj.Path),
        };

    public void Put(ApiObject obj) => Put(obj.Kind.Plural, obj.Copy().Json);

    protected override HttpResponseMessage Answer(ApiCall call)
    {
        var body = call.Body.Length == 0 ? null : StrictJson.ParseObject(call.Body);
        if (Refuse(call.Method, call.Selector.Name is { } only ? $"{call.Path}/{only}" : call.Path, body) is var (status, message))
            throw new KubernetesApiException(status, "Invalid", message);
        if (call.Path == Garbled)
            return ApiCall.Answer("{\"metadata\":"u8.ToArray());
        if (body is not null)
            return Write(call);

        call.Query["limit"] = "2";
        return Discovery(call.Path, call.Query["labelSelector"]) is { } found ? ApiCall.Answer(found) : base.Answer(call);
    }

    /// <summary>The model's own discovery has neither APIServices nor subresources.</summary>
    private static JsonObject? Discovery(string path, string? selector)
    {
        var builtIn = Sample.Kinds.Where(kind => !kind.IsCustom && kind.Id != ObjectKind.ApiServices).ToList();
        if (selector == "kube-aggregator.kubernetes.io/automanaged=onstart")
        {
            var specs = builtIn.DistinctBy(kind => kind.Group).Select(kind => $"{{spec: {{group: '{kind.Group}', version: v1}}}}");
            return Yaml.Read($"items: [{string.Join(", ", specs)}]")!.AsObject();
        }

        var resources = builtIn
            .Where(kind => kind.Path(null) == $"{path}/{kind.Plural}")
            .Select(kind =>
                $"{{name: {kind.Plural}, kind: {kind.Kind}, namespaced: {(kind.IsNamespaced ? "true" : "false")}, verbs: [list, create]}}, "
                + $"{{name: {kind.Plural}/status, verbs: [get]}}"
            )
            .ToList();
        return resources.Count == 0 ? null : Yaml.Read($"resources: [{string.Join(", ", resources)}]")!.AsObject();
    }

    private HttpResponseMessage Write(ApiCall call)
    {
        base.Answer(call).Dispose();
        var obj = new ApiObject(Sample.Kinds.Single(kind => kind.Plural == call.Plural), Find(call.Plural!, call.Namespace, call.Name!)!);
        if (call.Verb != "patch")
        {
            // The model records only the managers that apply.
            obj.Metadata["managedFields"] = new JsonArray(new JsonObject { ["manager"] = call.Query["fieldManager"] });
            Admit(obj);
            Put(obj);
        }

        Writes.Add($"{call.Method} {obj.Name}");
        return ApiCall.Answer(this[obj].Json);
    }
}
