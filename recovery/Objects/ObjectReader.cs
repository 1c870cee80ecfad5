using System.Net;
using System.Runtime.CompilerServices;
using System.Text.Json.Nodes;
using Cpctl.Api.Contract;
using Cpctl.Etcd.Database;
using Cpctl.KubeClient;
using Cpctl.Recovery.Drills;

namespace Cpctl.Recovery.Objects;

/// <summary>Reads the objects of every kind from one API server.</summary>
internal sealed class ObjectReader
{
    private const int PageSize = 250;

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

    private ObjectReader(IKubernetesClient client, IByteSource? snapshot, IReadOnlyList<ObjectKind> kinds) =>
        (_client, _snapshot, Kinds) = (client, snapshot, kinds);

    public IReadOnlyList<ObjectKind> Kinds { get; }

    /// <summary>The kinds that could not be listed, by id, each with the server's message.</summary>
    public SortedDictionary<string, string> Unreadable { get; } = new(StringComparer.Ordinal);

    /// <summary>Discovers the kinds that the API server stores itself. Aggregated APIs keep their objects elsewhere.</summary>
    /// <param name="snapshot">The snapshot of the backup that the API server serves; null for a running cluster.</param>
    public static async Task<ObjectReader> OpenAsync(IKubernetesClient client, IByteSource? snapshot, CancellationToken cancellationToken)
    {
        // Built-in groups are discovered through their APIServices. The APIService group itself has none, so it is added here.
        List<ObjectKind> kinds =
        [
            new("apiregistration.k8s.io", "v1", "APIService", "apiservices", IsNamespaced: false) { HasStatus = true },
        ];
        await foreach (
            var definition in ItemsAsync(client, "/apis/apiextensions.k8s.io/v1/customresourcedefinitions", null, cancellationToken)
        )
        {
            if (ObjectKind.OfDefinition(definition) is { } kind)
                kinds.Add(kind);
        }

        // List the built-in APIServices: their automanaged label is "onstart", whereas that of custom resources is "true".
        var builtIn = await ItemsAsync(client, "/apis/apiregistration.k8s.io/v1/apiservices", $"{AutoManaged}=onstart", cancellationToken)
            .Select(service => service["spec"]!)
            .ToListAsync(cancellationToken);
        foreach (var service in builtIn.OrderByDescending(one => (int?)one["versionPriority"]))
        {
            var (group, version) = ((string?)service["group"] ?? "", (string)service["version"]!);
            var list = await client.GetObjectAsync(group.Length == 0 ? $"/api/{version}" : $"/apis/{group}/{version}", cancellationToken);
            kinds.AddRange(ObjectKind.OfResources(group, version, list));
        }

        return new(
            client,
            snapshot,
            [.. kinds.DistinctBy(kind => kind.Id).Where(kind => !Unread.Contains(kind.Id, StringComparer.Ordinal))]
        );
    }

    /// <summary>Calls the visitor for each selected object. A kind that can't be listed is recorded in <see cref="Unreadable"/>.</summary>
    /// <exception cref="CpctlException">Exit code 2: the selector is invalid.</exception>
    public async Task VisitAsync(ObjectSelection selection, Action<ApiObject> visit, CancellationToken cancellationToken)
    {
        foreach (var (kind, scope) in Kinds.SelectMany(kind => selection.Scopes(kind).Select(scope => (kind, scope))))
        {
            try
            {
                var items =
                    kind.Id == ObjectKind.ApiServices && _snapshot is not null
                        ? StoredApiServices.Read(_snapshot, cancellationToken).ToAsyncEnumerable()
                        : ItemsAsync(_client, kind.Path(scope), selection.Selector, cancellationToken);
                await foreach (var item in items.WithCancellation(cancellationToken))
                {
                    // Add kind and apiVersion, which the items in a list of a built-in kind lack.
                    if (item["kind"] is null)
                    {
                        item.Insert(0, "apiVersion", kind.ApiVersion);
                        item.Insert(1, "kind", kind.Kind);
                    }

                    // Skip the temporary pods that serve the backup for reading, and APIServices that the API server registers itself.
                    var found = new ApiObject(kind, item);
                    if (
                        selection.Includes(found.Name)
                        && (found.Text("metadata", "labels", DrillPod.Label) ?? found.Text("metadata", "labels", AutoManaged)) is null
                    )
                    {
                        visit(found);
                    }
                }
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
            catch (Exception e) when (e is KubernetesApiException or InvalidDataException)
            {
                Unreadable[kind.Id] = e.Message;
            }
        }
    }

    /// <returns>Null if there is no such object.</returns>
    public async Task<ApiObject?> TryGetAsync(ObjectName name, CancellationToken cancellationToken)
    {
        try
        {
            return Kinds.FirstOrDefault(one => one.Id == name.Kind) is { } kind
                ? new ApiObject(kind, await _client.GetObjectAsync(kind.Path(name.Namespace, name.Name), cancellationToken))
                : null;
        }
        catch (KubernetesApiException e) when (e.IsNotFound)
        {
            return null;
        }
    }

    private static async IAsyncEnumerable<JsonObject> ItemsAsync(
        IKubernetesClient client,
        string path,
        string? selector,
        [EnumeratorCancellation] CancellationToken cancellationToken
    )
    {
        string? page = null;
        do
        {
            var query =
                $"limit={PageSize}&labelSelector={Uri.EscapeDataString(selector ?? "")}&continue={Uri.EscapeDataString(page ?? "")}";
            var list = await client.GetObjectAsync($"{path}?{query}", cancellationToken);
            foreach (var item in ObjectJson.Items(list["items"]))
                yield return item;
            page = KubernetesClientExtensions.NextPage((string?)list["metadata"]?["continue"], page);
        } while (!string.IsNullOrEmpty(page));
    }
}
