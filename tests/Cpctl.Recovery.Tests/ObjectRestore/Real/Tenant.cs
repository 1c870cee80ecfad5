using System.Text.Json.Nodes;
using Cpctl.Etcd.Tests.Real;
using Cpctl.Recovery.ObjectRestore;
using Cpctl.Recovery.Objects;
using Cpctl.Recovery.PointsInTime;

namespace Cpctl.Recovery.Tests.ObjectRestore.Real;

/// <summary>A namespace, its custom kind Churn, and the cluster-scoped objects that have the namespace's name in theirs.</summary>
internal sealed class Tenant(RealApiServer api, string ns)
{
    public const string Prefix = "tenant-";
    public const string Definitions = "customresourcedefinitions";
    public const string Containers = "containers: [{name: app, image: app}]";

    private const string Rbac = "rbac.authorization.k8s.io/v1";

    private readonly Dictionary<string, (string ApiVersion, string Kind, bool IsNamespaced)> _kinds = new(StringComparer.Ordinal)
    {
        ["namespaces"] = ("v1", "Namespace", false),
        ["persistentvolumes"] = ("v1", "PersistentVolume", false),
        [Definitions] = ("apiextensions.k8s.io/v1", "CustomResourceDefinition", false),
        ["clusterroles"] = (Rbac, "ClusterRole", false),
        ["priorityclasses"] = ("scheduling.k8s.io/v1", "PriorityClass", false),
        ["churns"] = ($"{ns}.example/v1", "Churn", true),
        ["configmaps"] = ("v1", "ConfigMap", true),
        ["secrets"] = ("v1", "Secret", true),
        ["serviceaccounts"] = ("v1", "ServiceAccount", true),
        ["services"] = ("v1", "Service", true),
        ["pods"] = ("v1", "Pod", true),
        ["persistentvolumeclaims"] = ("v1", "PersistentVolumeClaim", true),
        ["resourcequotas"] = ("v1", "ResourceQuota", true),
        ["limitranges"] = ("v1", "LimitRange", true),
        ["rolebindings"] = (Rbac, "RoleBinding", true),
        ["deployments"] = ("apps/v1", "Deployment", true),
        ["replicasets"] = ("apps/v1", "ReplicaSet", true),
        ["statefulsets"] = ("apps/v1", "StatefulSet", true),
        ["jobs"] = ("batch/v1", "Job", true),
    };

    public string Name => ns;

    public string Group => $"{ns}.example";

    public string Definition => $"churns.{Group}";

    /// <summary>The arguments of <c>restore objects -n NAME --yes</c>.</summary>
    public ObjectRestoreArguments Arguments =>
        new(new BackupSource("", null, []), new ObjectSelection([ns], [], [], null), null, Overwrite: false, Yes: true, DryRun: false);

    /// <summary>Returns the spec of a Deployment or a StatefulSet, as YAML.</summary>
    public static string Workload(string name, int replicas, string pod = Containers) =>
        $$"""
            spec:
              replicas: {{replicas}}
              selector: {matchLabels: {app: {{name}} } }
              template: {metadata: {labels: {app: {{name}} } }, spec: { {{pod}} } }
            """;

    /// <summary>Returns an owner reference, as YAML.</summary>
    public static string Reference(JsonNode owner, bool controls = false, bool blocks = false) =>
        new JsonObject
        {
            ["apiVersion"] = (string?)owner["apiVersion"],
            ["kind"] = (string?)owner["kind"],
            ["name"] = (string?)owner["metadata"]!["name"],
            ["uid"] = (string?)owner["metadata"]!["uid"],
            ["controller"] = controls,
            ["blockOwnerDeletion"] = blocks,
        }.ToJsonString();

    public ObjectRestoreArguments Choosing(string[] kinds, params string[] names) =>
        Arguments with
        {
            Selection = new ObjectSelection([ns], kinds, names, null),
        };

    public string PathOf(string resource, string? name = null)
    {
        var (version, _, isNamespaced) = _kinds[resource];
        return $"/{(version == "v1" ? "api" : "apis")}/{version}/{(isNamespaced ? $"namespaces/{ns}/" : "")}{resource}/{name}".TrimEnd('/');
    }

    /// <param name="fields">The fields besides apiVersion, kind and metadata, as YAML.</param>
    public Task<JsonNode> CreateAsync(string resource, string name, string fields, params IEnumerable<string> owners) =>
        api.CreateAsync(
            PathOf(resource),
            $$"""
            apiVersion: {{_kinds[resource].ApiVersion}}
            kind: {{_kinds[resource].Kind}}
            metadata: {name: {{name}}, ownerReferences: [{{string.Join(", ", owners)}}]}
            {{fields}}
            """
        );

    public Task<JsonNode?> GetAsync(string resource, string name) => api.GetAsync(PathOf(resource, name));

    public Task PatchAsync(string resource, string name, string json) => api.PatchAsync(PathOf(resource, name), json);

    /// <summary>Deletes an object, and waits until it and its dependents are gone.</summary>
    public async Task DeleteAsync(string resource, string name, string propagation = "Background")
    {
        await api.DeleteAsync(PathOf(resource, name), propagation);
        await UntilAsync(resource, name, found => found is null);
        await Eventually.TrueAsync($"the garbage of {ns} is collected", RealCluster.Limit, async () =>
        {
            var all = (await AllAsync()).Values.Select(one => one["metadata"]!).ToList();
            var uids = all.Select(one => (string)one["uid"]!).ToHashSet(StringComparer.Ordinal);
            return all.TrueForAll(one =>
                one["deletionTimestamp"] is null
                && (one["ownerReferences"]?.AsArray() ?? []).All(owner => uids.Contains((string)owner!["uid"]!))
            );
        });
    }

    /// <param name="holds">Receives null while the object is missing.</param>
    public Task UntilAsync(string resource, string name, Func<JsonNode?, bool> holds) =>
        Eventually.TrueAsync($"{PathOf(resource, name)} is as expected", RealCluster.Limit, async () =>
            holds(await GetAsync(resource, name))
        );

    public Task UntilPodsAsync(int count) =>
        Eventually.TrueAsync($"{ns} has {count} pods", RealCluster.Limit, async () => (await ListAsync("pods")).Count == count);

    public async Task<List<JsonNode>> ListAsync(string resource) =>
        [
            .. ((await api.GetAsync(PathOf(resource)))?["items"]?.AsArray() ?? [])
                .OfType<JsonNode>()
                .Where(one => _kinds[resource].IsNamespaced || ((string)one["metadata"]!["name"]!).Contains(ns, StringComparison.Ordinal)),
        ];

    /// <summary>Returns the tenant's objects by resource and name.</summary>
    public async Task<Dictionary<string, JsonNode>> AllAsync()
    {
        var all = new Dictionary<string, JsonNode>(StringComparer.Ordinal);
        foreach (var resource in _kinds.Keys)
        {
            foreach (var one in await ListAsync(resource))
                all[$"{resource}/{one["metadata"]!["name"]}"] = one;
        }

        return all;
    }

    public async Task CreateNamespaceAsync()
    {
        await CreateAsync("namespaces", ns, "");
        await UntilAsync("serviceaccounts", "default", found => found is not null);
        await UntilAsync("configmaps", "kube-root-ca.crt", found => found is not null);
    }

    public Task DefineAsync() =>
        CreateAsync(
            Definitions,
            Definition,
            $$"""
            spec:
              group: {{Group}}
              scope: Namespaced
              names: {kind: Churn, plural: churns}
              versions:
              - name: v1
                served: true
                storage: true
                schema: {openAPIV3Schema: {type: object, x-kubernetes-preserve-unknown-fields: true} }
            """
        );

    /// <summary>Creates the claim "data", and a volume with the tenant's name.</summary>
    public async Task CreateBoundClaimAsync(string reclaimPolicy, params IEnumerable<string> owners)
    {
        await CreateAsync(
            "persistentvolumes",
            ns,
            $$"""
            spec:
              capacity: {storage: 1Gi}
              accessModes: [ReadWriteOnce]
              persistentVolumeReclaimPolicy: {{reclaimPolicy}}
              csi: {driver: absent.example, volumeHandle: {{ns}} }
            """
        );
        await CreateAsync(
            "persistentvolumeclaims",
            "data",
            $$"""spec: {volumeName: {{ns}}, accessModes: [ReadWriteOnce], resources: {requests: {storage: 1Gi} } }""",
            owners
        );
        await UntilAsync("persistentvolumeclaims", "data", claim => (string?)claim?["status"]?["phase"] == "Bound");
    }
}
