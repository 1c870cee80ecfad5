using System.Collections.Concurrent;
using System.Globalization;
using System.Net;
using System.Text.Json.Nodes;
using Cpctl.KubeClient;
using Cpctl.KubeClient.Http;
using Cpctl.Recovery.Objects;

namespace Cpctl.Recovery.ObjectRestore;

/// <summary>Reads many objects of the running cluster with few requests. An object that can't be read stops no other.</summary>
internal sealed class LiveObjectReader(KubernetesClient client)
{
    /// <summary>The maximum number of concurrent requests.</summary>
    private const int AtOnce = 16;

    /// <summary>The minimum number of objects of one kind and namespace for which one list is cheaper than a GET for each.</summary>
    private const int ListFrom = 4;

    public static Task EachAsync<T>(IEnumerable<T> items, Func<T, CancellationToken, ValueTask> work, CancellationToken token) =>
        Parallel.ForEachAsync(items, new ParallelOptions { MaxDegreeOfParallelism = AtOnce, CancellationToken = token }, work);

    /// <returns>For each name the object, or why it can't be read; neither if it does not exist.</returns>
    public async Task<IReadOnlyDictionary<ObjectName, (ApiObject? Live, string? Problem)>> ReadAsync(
        IEnumerable<(ObjectKind Kind, ObjectName Name)> wanted,
        CancellationToken cancellationToken
    )
    {
        var all = wanted.DistinctBy(one => one.Name).ToList();
        var found = new ConcurrentDictionary<ObjectName, (ApiObject? Live, string? Problem)>();
        await EachAsync(
            all.GroupBy(one => one.Kind.Path(one.Name.Namespace), StringComparer.Ordinal).Where(group => group.Count() >= ListFrom),
            async (group, token) => await FailureOfAsync(() => ListAsync(group, token), token),
            cancellationToken
        );
        await EachAsync(
            all.Where(one => !found.ContainsKey(one.Name)),
            async (one, token) =>
            {
                if (await FailureOfAsync(async () => found[one.Name] = (await GetAsync(one.Kind, one.Name, token), null), token) is { } why)
                    found[one.Name] = (null, $"it can't be read from the cluster: {why}");
            },
            cancellationToken
        );
        return found;

        // Read one page only: in a namespace with far more objects than are wanted, single requests fetch the rest.
        async Task ListAsync(IGrouping<string, (ObjectKind Kind, ObjectName Name)> group, CancellationToken token)
        {
            var limit = (group.Count() * ListFrom).ToString(CultureInfo.InvariantCulture);
            var list = await client.TryGetAsync($"{group.Key}?limit={limit}", token);
            var isComplete = string.IsNullOrEmpty((string?)ObjectJson.At(list, "metadata", "continue"));
            var items = ObjectJson.Items(list?["items"]).Select(item => Of(group.First().Kind, item)).ToDictionary(obj => obj.Name);
            foreach (var (_, name) in group.Where(one => isComplete || items.ContainsKey(one.Name)))
                found[name] = (items.GetValueOrDefault(name), null);
        }
    }

    public async Task<ApiObject?> GetAsync(ObjectKind kind, ObjectName name, CancellationToken cancellationToken) =>
        await client.TryGetAsync(kind.Path(name.Namespace, name.Name), cancellationToken) is { } json ? Of(kind, json) : null;

    /// <summary>Runs the work for one object, and returns why it failed; null if it succeeded.</summary>
    /// <exception cref="KubernetesTransportException">The cluster does not answer other requests either.</exception>
    public Task<string?> FailureOfAsync(Func<Task> work, CancellationToken cancellationToken) =>
        FailureOfAsync(work, needsAccess: false, cancellationToken);

    public async Task<string?> FailureOfAsync(Func<Task> work, bool needsAccess, CancellationToken cancellationToken)
    {
        try
        {
            await work();
            return null;
        }
        catch (KubernetesApiException e) when (needsAccess && e.Status == HttpStatusCode.Forbidden)
        {
            throw;
        }
        catch (Exception e) when (e is not (OperationCanceledException or KubernetesApiException { Status: HttpStatusCode.Unauthorized }))
        {
            if (e is KubernetesTransportException)
                await client.TryGetAsync("/version", cancellationToken);
            return e.Message;
        }
    }

    /// <summary>Wraps an answer of the API server. Adds kind and apiVersion, which the items in a list of a built-in kind lack.</summary>
    public static ApiObject Of(ObjectKind kind, JsonObject json)
    {
        if (ObjectJson.At(json, "metadata", "name") is null)
            throw new InvalidDataException("the API server's answer is not an object");
        json["apiVersion"] ??= kind.ApiVersion;
        json["kind"] ??= kind.Kind;
        return new(kind, json);
    }
}
