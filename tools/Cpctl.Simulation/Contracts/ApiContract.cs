using System.Text.Json.Nodes;
using Cpctl.Api.Contract.Configuration;
using Cpctl.Api.Contract.Resources;
using Cpctl.KubeClient;
using Cpctl.KubeClient.Access;
using Cpctl.KubeClient.Http;
using Microsoft.Extensions.Logging.Abstractions;
using static System.Threading.CancellationToken;

namespace Cpctl.Simulation.Contracts;

/// <summary>The behaviour of the API server on which the product's safety depends. Bodies are YAML, which needs fewer quotes.</summary>
internal sealed class ApiContract(Stage stage, KubernetesClient client)
{
    private const string Space = "default";
    private static readonly string Maps = ResourceTypes.ConfigMaps.Path(Space);

    private JsonNode? _last;

    private string Version => $"resourceVersion: '{_last!["resourceVersion"]}'";

    public static async Task RunAsync(Stage stage)
    {
        var member = new StagedMember(stage, "api");
        using var etcd = member.Connect();
        member.Start("api");
        await stage.PersistAsync(() => etcd.ProbeAsync(None));
        var access = await stage.StartApiServerAsync(member.Url);
        using KubernetesClient client = Connect(access),
            dry = Connect(access, isDryRun: true);
        await stage.PersistAsync(() => client.GetRawAsync("/readyz", None));
        await stage.PersistAsync(() => client.GetRawAsync($"/api/v1/namespaces/{Space}", None));
        foreach (var definition in CrdCatalog.For(null).Skip(1))
            await client.ApplyAsync(definition, "contract", None);

        var contract = new ApiContract(stage, client);
        await contract.WritesAsync(ResourceTypes.EtcdBackups);
        await contract.DefaultsAsync();
        await contract.ApplyAsync(dry);
        await contract.RbacAsync(token => Connect(access with { ClientCertificatePem = null, ClientKeyPem = null, BearerToken = token }));
        await contract.ListsAsync(async () => await etcd.CompactAsync((await etcd.StatusAsync(None)).Revision, None));

        KubernetesClient Connect(ClusterConnectionConfig to, bool isDryRun = false) =>
            new(to, stage.Time, NullLogger.Instance, new() { IsDryRun = isDryRun });
    }

    private static JsonObject Read(string yaml) => Yaml.Read($"{{{yaml}}}")!.AsObject();

    private static string? Print(JsonNode? node) =>
        node is JsonObject fields
            ? $"{{{string.Join(' ', fields.Select(Print).OfType<string>().Order(StringComparer.Ordinal))}}}"
            : node?.ToJsonString();

    private static string? Print(KeyValuePair<string, JsonNode?> field) =>
        field.Key is "managedFields" ? null
        : field.Key is "uid" or "resourceVersion" or "creationTimestamp" or "deletionTimestamp" ? field.Key
        : $"{field.Key}={Print(field.Value)}";

    private Task<JsonObject> SendAsync(string method, string path, string yaml) =>
        client.WriteAsync(new HttpMethod(method), path, Read(yaml), "contract", None);

    private Task WriteAsync(string what, string method, string path, string yaml) => SeeAsync(what, SendAsync(method, path, yaml)!);

    /// <summary>Notes an object, and whether its resourceVersion is that of the object that was seen before.</summary>
    private Task SeeAsync(string what, Task<JsonObject?> call)
    {
        return stage.SeeAsync(what, DescribeAsync());

        async Task<string> DescribeAsync()
        {
            var (item, before) = (await call, (string?)_last?["resourceVersion"]);
            _last = item?["metadata"] ?? _last;
            return item is null ? "absent" : $"{((string?)_last!["resourceVersion"] == before ? "same" : "new")} {Print(item)}";
        }
    }

    private async Task WritesAsync(ResourceType<EtcdBackup> type)
    {
        var (all, one, head) = (type.Path(null), type.Path(null, "x"), $"apiVersion: {type.ApiVersion}, kind: {type.Kind}");
        await stage.PersistAsync(() => client.GetRawAsync(all, None));
        await WriteAsync("create", "POST", all, $"{head}, metadata: {{name: x}}, spec: {{node: a, unknown: 1}}, status: {{phase: Done}}");
        var stale = Version;
        await WriteAsync("create again", "POST", all, $"{head}, metadata: {{name: x}}");
        await WriteAsync("replace with the same", "PUT", one, $"{head}, metadata: {{name: x, {Version}}}, spec: {{node: a}}");
        await WriteAsync("replace without a version", "PUT", one, $"{head}, metadata: {{name: x}}");
        await WriteAsync("patch the spec", "PATCH", one, "spec: {node: b, drill: true}, status: {phase: Done}");
        await WriteAsync("replace a stale version", "PUT", one, $"{head}, metadata: {{name: x, {stale}}}");
        await WriteAsync("patch a stale version", "PATCH", one, $"metadata: {{{stale}}}");
        await WriteAsync("patch another uid", "PATCH", one, "metadata: {uid: other}");
        await WriteAsync("patch with nulls", "PATCH", one, "spec: {node: null, drill: null}");
        await WriteAsync("patch against a pattern", "PATCH", one, "spec: {node: Not_A_Name}");
        await WriteAsync("patch with a wrong type", "PATCH", one, "spec: {drill: text}");
        const string Status = "metadata: {labels: {a: b}}, spec: {node: c}, status: {phase: Done, holders: {a: Disk}, unknown: 1}";
        await WriteAsync("patch the status", "PATCH", $"{one}/status", Status);
        await WriteAsync("patch the same status", "PATCH", $"{one}/status", Status);
        await WriteAsync("patch the status of another uid", "PATCH", $"{one}/status", "metadata: {uid: other}, status: {phase: New}");
        await WriteAsync("empty a map of the status", "PATCH", $"{one}/status", "status: {holders: {a: null}}");
        await WriteAsync("omit a required field", "PATCH", $"{one}/status", "status: {copies: [{message: a}]}");
        await WriteAsync("replace a stale status", "PUT", $"{one}/status", $"{head}, metadata: {{name: x, {stale}}}, status: {{}}");
        await WriteAsync("replace the status without a version", "PUT", $"{one}/status", $"{head}, metadata: {{name: x}}, status: {{}}");
        await WriteAsync("add a finalizer", "PATCH", one, "metadata: {finalizers: [cpctl.dev/a], labels: {a: b}}");
        await stage.SeeAsync("delete another uid", client.DeleteAsync(one, "other", None));
        await stage.SeeAsync("delete", client.DeleteAsync(one, (string)_last!["uid"]!, None));
        await SeeAsync("held by the finalizer", client.TryGetAsync(one, None));
        await WriteAsync("add a finalizer too late", "PATCH", one, "metadata: {finalizers: [cpctl.dev/a, cpctl.dev/b]}");
        var held = new WatchOptions { ResourceVersion = (string?)_last["resourceVersion"] };
        await WriteAsync("remove the finalizer", "PATCH", one, "metadata: {finalizers: null}");
        await stage.SeeAsync("events of that", WatchAsync(type, null, held, 1));
        await WriteAsync("patch what is gone", "PATCH", one, "spec: {}");
        await WriteAsync("replace what is gone", "PUT", one, $"{head}, metadata: {{name: x, {stale}}}");
        await stage.SeeAsync("delete what is gone", client.DeleteAsync(one, "other", None));
    }

    private async Task DefaultsAsync()
    {
        var (pools, nodes) = (ResourceTypes.NodePools, ResourceTypes.ControlPlaneNodes);
        foreach (var (path, kind) in new[] { (pools.Path(null), pools.Kind), (nodes.Path(null), nodes.Kind) })
        {
            var body = $"apiVersion: {pools.ApiVersion}, kind: {kind}, metadata: {{name: x}}, spec: {{}}";
            await stage.PersistAsync(() => client.GetRawAsync(path, None));
            await WriteAsync($"defaults of {kind}", "POST", path, body);
        }

        await WriteAsync("create in a missing namespace", "POST", ResourceTypes.ConfigMaps.Path("missing"), "metadata: {name: x}");
        await WriteAsync("create an immutable map", "POST", Maps, "metadata: {name: fixed}, immutable: true, data: {a: b}");
        await WriteAsync("change it", "PATCH", $"{Maps}/fixed", "data: {a: c}");
        await WriteAsync("make it mutable", "PATCH", $"{Maps}/fixed", "immutable: false");
    }

    private async Task ApplyAsync(KubernetesClient dry)
    {
        const string Head = $"apiVersion: v1, kind: ConfigMap, metadata: {{name: x, namespace: {Space}}}";
        Task ByAsync(KubernetesClient by, string what, string manager, string data) =>
            SeeAsync(what, by.ApplyAsync(Read($"{Head}, data: {{{data}}}"), manager, None)!);

        await ByAsync(dry, "dry creation", "one", "a: x");
        await ByAsync(client, "apply", "one", "a: x, b: x, c: x, d: x");
        await ByAsync(client, "apply the same", "one", "a: x, b: x, c: x, d: x");
        await ByAsync(client, "another manager shares b", "two", "b: x");
        await WriteAsync("a patch takes c, and adds e", "PATCH", $"{Maps}/x", "data: {c: z, e: z}");
        await ByAsync(client, "apply only a", "one", "a: x");
        await ByAsync(dry, "dry change", "one", "a: z");
        await stage.SeeAsync("dry deletion", dry.DeleteAsync($"{Maps}/x", (string)_last!["uid"]!, None));
        await SeeAsync("after the dry runs", client.TryGetAsync($"{Maps}/x", None));
        await ByAsync(client, "another manager takes a", "two", "a: z");
        await ByAsync(client, "and drops it", "two", "f: x");
        await WriteAsync("empty the map", "PATCH", $"{Maps}/x", "data: {a: null, c: null, e: null, f: null}");
    }

    private async Task RbacAsync(Func<string, KubernetesClient> connect)
    {
        const string Rbac = $"/apis/rbac.authorization.k8s.io/v1/namespaces/{Space}";
        const string Accounts = $"/api/v1/namespaces/{Space}/serviceaccounts";
        const string Rules = "rules: [{apiGroups: [''], resources: [configmaps], verbs: [get, list], resourceNames: [x]}]";
        const string Subjects = $"subjects: [{{kind: ServiceAccount, name: x, namespace: {Space}}}]";
        await SendAsync("POST", Accounts, "metadata: {name: x}");
        await SendAsync("POST", $"{Rbac}/roles", $"metadata: {{name: x}}, {Rules}");
        await SendAsync("POST", $"{Rbac}/rolebindings", $"metadata: {{name: x}}, roleRef: {{kind: Role, name: x}}, {Subjects}");
        using var user = connect((string)(await SendAsync("POST", $"{Accounts}/x/token", "spec: {}"))["status"]!["token"]!);
        await stage.PersistAsync(() => user.GetRawAsync($"{Maps}/x", None));
        var status = ResourceTypes.NodePools.Path(null, "x", "status");
        foreach (var path in (string[])[$"{Maps}/fixed", Maps, $"{Maps}?fieldSelector=metadata.name%3Dx", status])
            await stage.SeeAsync($"a role's user reads {path}", (Task)user.GetRawAsync(path, None));
        await stage.SeeAsync("it deletes", user.DeleteAsync(ResourceTypes.ConfigMaps, Space, "x", None));
    }

    private async Task ListsAsync(Func<Task> compact)
    {
        var (type, options) = (ResourceTypes.ConfigMaps, new ListOptions { LabelSelector = "set=in", Limit = 2 });
        foreach (var name in "abc")
            await SendAsync("POST", Maps, $"metadata: {{name: {name}, labels: {{set: in}}}}");
        var first = await client.ListAsync(type, Space, options, None);
        foreach (var patch in (string[])["metadata: {labels: {set: out}}", "data: {a: b}", "metadata: {labels: {set: in}}", "data: {a: c}"])
            await SendAsync("PATCH", $"{Maps}/c", patch);
        await client.DeleteAsync(type, Space, "c", None);
        var next = options with { Continue = first.Metadata.Continue };
        var watch = new WatchOptions { LabelSelector = "set=in", ResourceVersion = first.Metadata.ResourceVersion };
        foreach (var page in new[] { first, await client.ListAsync(type, Space, next, None) })
        {
            var (names, list) = (string.Concat(page.Items.Select(one => one.Metadata.Name)), page.Metadata);
            stage.Note("page, more, same version", (names, list.Continue?.Length > 0, list.ResourceVersion == watch.ResourceVersion));
        }

        await stage.SeeAsync("leave, enter, change, go", WatchAsync(type, Space, watch, 4));
        await stage.SeeAsync("watch without a version", WatchAsync(type, Space, watch with { ResourceVersion = null }, 2));
        await compact();
        await stage.SeeAsync("page after a compaction", client.ListAsync(type, Space, next, None));
        await stage.SeeAsync("watch after a compaction", WatchAsync(type, Space, watch, 1));
    }

    private async Task<string> WatchAsync<T>(ResourceType<T> type, string? ns, WatchOptions options, int count)
        where T : class, IKubeObject
    {
        var events = client.WatchAsync(type, ns, options, None).Where(one => one.Type != WatchEventType.Bookmark).Take(count);
        var seen = (await events.ToListAsync(None)).Select(one => (one.Type, Of: one.Object.Metadata));
        return string.Join(' ', seen.Select(one => (one.Type, one.Of.Name, one.Of.Labels?.Values.First(), one.Of.Finalizers?.Count)));
    }
}
