using System.Net;
using System.Text;
using System.Text.Json;
using System.Text.Json.Nodes;
using Cpctl.Api.Contract;
using Cpctl.Etcd.Database;
using Cpctl.Etcd.Restoration;
using Cpctl.KubeClient;
using Cpctl.Recovery.Drills;

namespace Cpctl.Recovery.Objects;

/// <summary>Reads the objects of every kind from one API server.</summary>
internal sealed class ObjectReader
{
    /// <summary>The objects per list request. Even with objects of the maximum size, 1.5 MiB, a page stays below 100 MiB.</summary>
    private const int PageSize = 50;

    private const int ConcurrentLists = 8;

    /// <summary>The label of the APIServices that an API server registers automatically.</summary>
    private const string AutoManaged = "kube-aggregator.kubernetes.io/automanaged";

    /// <summary>The kinds that are skipped because Kubernetes rewrites them all the time.</summary>
    private static readonly string[] Unread =
    [
        "events",
        "events.events.k8s.io",
        "leases.coordination.k8s.io",
        "leasecandidates.coordination.k8s.io",
        "ipaddresses.networking.k8s.io",
    ];

    private readonly IKubernetesClient _client;
    private readonly IByteSource? _snapshot;
    private readonly Lock _lock = new();

    /// <summary>The snapshot's objects, by their kind's name in etcd's keys; null for a running cluster.</summary>
    private readonly ILookup<string, StoredObject>? _stored;

    private ObjectReader(IKubernetesClient client, IByteSource? snapshot, CancellationToken cancellationToken) =>
        (_client, _snapshot, _stored) = (client, snapshot, snapshot is null ? null : Index(snapshot, cancellationToken));

    public IReadOnlyList<ObjectKind> Kinds { get; private set; } = [];

    /// <summary>The built-in kinds, once for each version that the API server serves.</summary>
    public IReadOnlyList<ObjectKind> BuiltInVersions { get; private set; } = [];

    /// <summary>The kinds that could not be listed, by id, and the objects that could not be read, by name, each with the reason.</summary>
    public SortedDictionary<string, string> Unreadable { get; } = new(StringComparer.Ordinal);

    public bool IsUnreadable(ObjectName name) => Unreadable.ContainsKey(name.Kind) || Unreadable.ContainsKey(name.ToString());

    /// <summary>Discovers the kinds that the API server stores itself. Aggregated APIs keep their objects elsewhere.</summary>
    /// <param name="snapshot">The snapshot of the backup that the API server serves; null for a running cluster.</param>
    public static async Task<ObjectReader> OpenAsync(IKubernetesClient client, IByteSource? snapshot, CancellationToken cancellationToken)
    {
        var reader = new ObjectReader(client, snapshot, cancellationToken);
        var apiServices = new ObjectKind("apiregistration.k8s.io", "v1", "APIService", "apiservices", IsNamespaced: false);
        var definitions = new ObjectKind("apiextensions.k8s.io", "v1", "CustomResourceDefinition", "customresourcedefinitions", false);
        var everything = new ObjectSelection([], [], [], null);
        var custom = await reader.ReadAsync(definitions, null, everything, onlyMetadata: false, cancellationToken);

        // List the built-in APIServices: their automanaged label is "onstart", whereas that of custom resources is "true".
        var services = await reader.ListAsync(apiServices, null, $"{AutoManaged}=onstart", null, onlyMetadata: false, cancellationToken);
        var builtIn = await Task.WhenAll(
            services.Select(service => service["spec"]!).OrderByDescending(spec => (int?)spec["versionPriority"]).Select(DiscoverAsync)
        );

        reader.BuiltInVersions = [.. builtIn.SelectMany(some => some)];

        // Built-in groups are discovered through their APIServices. The APIService group itself has none, so it is added here.
        var kinds = custom
            .Select(definition => ObjectKind.OfDefinition(definition, ConversionWebhookRedirector.Undo(definition)))
            .OfType<ObjectKind>()
            .Prepend(apiServices with { HasStatus = true })
            .Concat(reader.BuiltInVersions)
            .DistinctBy(kind => kind.Id)
            .Where(kind => !Unread.Contains(kind.Id, StringComparer.Ordinal))
            .ToList();
        var peers = kinds.ConvertAll(kind => kind.Names);
        reader.Kinds = kinds.ConvertAll(kind => kind with { Peers = peers });
        return reader;

        async Task<IEnumerable<ObjectKind>> DiscoverAsync(JsonNode service)
        {
            var (group, version) = ((string?)service["group"] ?? "", (string)service["version"]!);
            var list = await client.GetObjectAsync(group.Length == 0 ? $"/api/{version}" : $"/apis/{group}/{version}", cancellationToken);
            return ObjectKind.OfResources(group, version, list);
        }
    }

    /// <summary>Calls the visitor for each selected object in turn. What can't be read is recorded in <see cref="Unreadable"/>.</summary>
    /// <exception cref="CpctlException">Exit code 2: the selector is invalid.</exception>
    public Task VisitAsync(ObjectSelection selection, Action<ApiObject> visit, CancellationToken cancellationToken) =>
        VisitEachAsync(selection, onlyMetadata: false, visit, cancellationToken);

    /// <summary>Visits the selected objects cheaply: they may have only their metadata.</summary>
    /// <exception cref="CpctlException">Exit code 2: the selector is invalid.</exception>
    public Task VisitMetadataAsync(ObjectSelection selection, Action<ApiObject> visit, CancellationToken cancellationToken) =>
        VisitEachAsync(selection, onlyMetadata: true, visit, cancellationToken);

    /// <returns>Null if there is no such object, or if a backup has it and it is <see cref="Unreadable"/>.</returns>
    public async Task<ApiObject?> TryGetAsync(ObjectName name, CancellationToken cancellationToken)
    {
        try
        {
            return Kinds.FirstOrDefault(one => one.Id == name.Kind) is { } kind
                ? Complete(kind, await _client.GetObjectAsync(kind.Path(name.Namespace, name.Name), cancellationToken))
                : null;
        }
        catch (KubernetesApiException e) when (e.IsNotFound)
        {
            return null;
        }
        catch (Exception e) when (_stored is not null && e is KubernetesApiException or KubernetesTransportException)
        {
            Report(name.ToString(), e);
            return null;
        }
    }

    private static ILookup<string, StoredObject> Index(IByteSource snapshot, CancellationToken cancellationToken)
    {
        var found = new List<StoredObject>();
        SnapshotKeyReader.Visit(
            snapshot,
            (key, value) =>
            {
                var format = value.StartsWith("{\"apiVersion\""u8) ? value[..Math.Max(0, value.IndexOf((byte)','))] : default;
                var name = Encoding.UTF8.GetString(key[(key.LastIndexOf((byte)'/') + 1)..]);
                found.Add(new(ResourceKey.Parse(key), name, Encoding.UTF8.GetString(format)));
            },
            cancellationToken
        );
        return found.ToLookup(one => one.Key.Type, StringComparer.Ordinal);
    }

    /// <summary>Sets kind and apiVersion, which list items may lack, and undoes the redirect of a CRD's conversion webhook.</summary>
    private static ApiObject Complete(ObjectKind kind, JsonObject item)
    {
        if (item["kind"] is null)
        {
            item.Insert(0, "apiVersion", null);
            item.Insert(1, "kind", null);
        }

        (item["apiVersion"], item["kind"]) = (kind.ApiVersion, kind.Kind);
        if (kind.Id == ObjectKind.Definitions)
            ConversionWebhookRedirector.Undo(item);
        return new(kind, item);
    }

    /// <summary>Whether the API server or a conversion webhook does not answer, rather than one object being broken.</summary>
    private static bool IsSilence(Exception failure) =>
        failure
            is KubernetesApiException { Status: HttpStatusCode.GatewayTimeout }
                or KubernetesTransportException { InnerException: not JsonException }
        || failure.Message.Contains("failed: Post ", StringComparison.Ordinal);

    private async Task VisitEachAsync(
        ObjectSelection selection,
        bool onlyMetadata,
        Action<ApiObject> visit,
        CancellationToken cancellationToken
    )
    {
        // Skip custom kinds without an object in the snapshot, because the API server sets up a kind's storage at its first request.
        var lists =
            from kind in Kinds
            from scope in selection.Scopes(kind)
            where !kind.IsCustom || _stored is null || Stored(kind, scope).Any()
            select (kind, scope);
        foreach (var batch in lists.Chunk(ConcurrentLists))
        {
            foreach (var found in (await Task.WhenAll(batch.Select(one => ObjectsAsync(one.kind, one.scope)))).SelectMany(some => some))
            {
                // Skip the temporary pods that serve the backup for reading, and APIServices that the API server registers itself.
                if (
                    selection.Includes(found.Name)
                    && (found.Text("metadata", "labels", DrillPod.Label) ?? found.Text("metadata", "labels", AutoManaged)) is null
                )
                {
                    visit(found);
                }
            }
        }

        async Task<List<ApiObject>> ObjectsAsync(ObjectKind kind, string? scope)
        {
            try
            {
                var items =
                    kind.Id == ObjectKind.ApiServices && _snapshot is not null
                        ? BackupApiServiceReader.Read(_snapshot, cancellationToken)
                        : await ReadAsync(kind, scope, selection, onlyMetadata, cancellationToken);
                return items.ConvertAll(item => Complete(kind, item));
            }
            catch (Exception e) when (e is KubernetesApiException or InvalidDataException || e.InnerException is JsonException)
            {
                Report(kind.Id, e);
                return [];
            }
        }
    }

    /// <summary>Lists a kind. If that fails in a backup, it reads the objects one by one, so that only the broken ones are lost.</summary>
    private async Task<List<JsonObject>> ReadAsync(
        ObjectKind kind,
        string? scope,
        ObjectSelection selection,
        bool onlyMetadata,
        CancellationToken cancellationToken
    )
    {
        try
        {
            return await ListAsync(kind, scope, selection.Selector, null, onlyMetadata, cancellationToken);
        }
        catch (KubernetesApiException e) when (e.Status == HttpStatusCode.BadRequest && selection.Selector is { } selector)
        {
            throw new CpctlException(
                ExitCode.BadInput,
                $"--selector {selector} can't be used",
                e.ServerMessage,
                "Write it as for kubectl, such as app=web,tier!=cache.",
                e
            );
        }
        catch (Exception e) when (_stored is not null && e is KubernetesApiException or KubernetesTransportException)
        {
            return await ReadEachAsync(kind, scope, selection, cancellationToken);
        }
    }

    private async Task<List<JsonObject>> ReadEachAsync(
        ObjectKind kind,
        string? scope,
        ObjectSelection selection,
        CancellationToken cancellationToken
    )
    {
        var items = new List<JsonObject>();
        foreach (var alike in Stored(kind, scope).GroupBy(one => one.Format, StringComparer.Ordinal))
        {
            // Wait for a dead conversion webhook only once for all objects that are stored in the same version.
            Exception? silence = null;
            foreach (var name in alike.Select(one => new ObjectName(kind.Id, one.Key.Namespace, one.Name)).Where(selection.Includes))
            {
                try
                {
                    if (silence is not null)
                        Report(name.ToString(), silence);
                    else
                        items.AddRange(await ListAsync(kind, name.Namespace, selection.Selector, name.Name, false, cancellationToken));
                }
                catch (Exception e) when (e is KubernetesApiException or KubernetesTransportException)
                {
                    Report(name.ToString(), e);
                    silence = IsSilence(e) ? e : null;
                }
            }
        }

        return items;
    }

    /// <param name="name">Limits the list to one object, so that the API server reads only its key and still applies the selector.</param>
    private async Task<List<JsonObject>> ListAsync(
        ObjectKind kind,
        string? scope,
        string? selector,
        string? name,
        bool onlyMetadata,
        CancellationToken cancellationToken
    )
    {
        // Let the backup's API server give up on a dead conversion webhook early; it would wait for 30 seconds.
        var field = name is null ? "" : "metadata.name=" + string.Concat(name.Select(c => c is '\\' or ',' or '=' ? $"\\{c}" : $"{c}"));
        var query =
            $"limit={PageSize}&labelSelector={Uri.EscapeDataString(selector ?? "")}&fieldSelector={Uri.EscapeDataString(field)}"
            + (kind.IsCustom && _stored is not null ? "&timeout=8s" : "");
        var (items, page) = (new List<JsonObject>(), (string?)null);
        do
        {
            var path = $"{kind.Path(scope)}?{query}&continue={Uri.EscapeDataString(page ?? "")}";
            var answer = onlyMetadata ? _client.ListMetadataAsync(path, cancellationToken) : _client.GetRawAsync(path, cancellationToken);
            var list = KubernetesClientExtensions.ParseAnswer(kind.Path(scope), await answer);
            items.AddRange(ObjectJson.Items(list["items"]));
            page = KubernetesClientExtensions.NextPage((string?)list["metadata"]?["continue"], page);
        } while (!string.IsNullOrEmpty(page));

        return items;
    }

    private IEnumerable<StoredObject> Stored(ObjectKind kind, string? scope) =>
        _stored![kind.Names.Stored].Where(one => scope is null || !kind.IsNamespaced || one.Key.Namespace == scope);

    private void Report(string what, Exception failure)
    {
        var isWebhook =
            failure is KubernetesApiException { Status: HttpStatusCode.GatewayTimeout }
            || failure.Message.Contains("conversion webhook", StringComparison.Ordinal);
        var advice = isWebhook ? ". If the kind's conversion webhook is down or is being restored, repeat the command once it runs" : "";
        lock (_lock)
            Unreadable[what] = failure.Message + advice;
    }

    /// <param name="Format">The apiVersion field with which the stored JSON begins; empty if the value is stored otherwise.</param>
    private sealed record StoredObject(ResourceKey Key, string Name, string Format);
}
