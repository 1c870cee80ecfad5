using System.Text.Json.Nodes;
using Cpctl.Api.Contract.Resources;
using Cpctl.Api.Contract.Text;
using Cpctl.KubeClient;
using Cpctl.KubeClient.Runtime;

namespace Cpctl.Cluster.OwnObjects;

/// <summary>
/// Checks Kubernetes' default ClusterRoles and ClusterRoleBindings of the scheduler, the controller manager and its controllers. Without
/// them these components look healthy but do nothing. An API server restores both kinds, but only when it starts. cpctl can rebuild a
/// binding, which has its role's name (see Kubernetes' rbac/bootstrappolicy), but not a role, whose rules differ between releases.
/// </summary>
/// <param name="Bindings">The manifests of the bindings that are missing or lack their component.</param>
internal sealed record ComponentRbacCheck(IReadOnlyList<JsonObject> Bindings, IReadOnlyList<string> MissingRoles)
{
    private const string Activity = "checking the components' permissions";
    private const string Group = "rbac.authorization.k8s.io";
    private const string Label = "kubernetes.io/bootstrapping";
    private const string Defaults = "rbac-defaults";
    private const string AutoUpdate = "rbac.authorization.kubernetes.io/autoupdate";
    private const string OfController = "system:controller:";

    private static readonly Dictionary<string, string> UserOfRole = new(StringComparer.Ordinal)
    {
        ["system:kube-controller-manager"] = "system:kube-controller-manager",
        ["system:kube-scheduler"] = "system:kube-scheduler",
        ["system:volume-scheduler"] = "system:kube-scheduler",
    };

    /// <exception cref="KubernetesApiException">The API server refuses a request.</exception>
    public static async Task<ComponentRbacCheck> CheckAsync(IKubernetesClient client, CancellationToken cancellationToken)
    {
        var roles = await ListAsync(client, "clusterroles", cancellationToken);
        var bindings = await ListAsync(client, "clusterrolebindings", cancellationToken);
        var controllers = roles.Keys.Concat(bindings.Keys).Where(name => name.StartsWith(OfController, StringComparison.Ordinal));
        List<JsonObject> repairs = [];
        List<string> missing = [];
        foreach (var name in UserOfRole.Keys.Union(controllers, StringComparer.Ordinal))
        {
            // Confirm a missing role with a direct read: the lists come from a cache, and omit objects recreated without their label.
            if (!roles.ContainsKey(name) && await client.TryGetAsync(Manifest("ClusterRole", name), cancellationToken) is null)
            {
                missing.Add(name);
                continue;
            }

            var stored = bindings.GetValueOrDefault(name)
                ?? await client.TryGetAsync(Manifest("ClusterRoleBinding", name), cancellationToken);
            if (Repair(name, stored) is { } repair)
                repairs.Add(repair);
        }

        return new(repairs, missing);
    }

    /// <summary>Reports missing default ClusterRoles in the node's status, or clears that report. It stays until the next call.</summary>
    public void Report(string node)
    {
        if (MissingRoles.Count == 0)
        {
            FailureTracker.Current?.Succeeded(Activity);
            return;
        }

        FailureTracker.Current?.Failed(
            Activity,
            $"Kubernetes' default ClusterRole {NameList.Of(MissingRoles)} is missing, so its component's requests are forbidden",
            $"Run `cpctl node restart {node} kube-apiserver`: an API server restores the default roles when it starts."
        );
    }

    /// <summary>
    /// Returns the ClusterRoleBinding with its component added to the existing subjects; null if the component is there already, or the
    /// binding has opted out of the API server's auto-reconciliation.
    /// </summary>
    private static JsonObject? Repair(string name, JsonNode? stored)
    {
        JsonObject subject = UserOfRole.TryGetValue(name, out var user)
            ? new()
            {
                ["apiGroup"] = Group,
                ["kind"] = "User",
                ["name"] = user,
            }
            : new()
            {
                ["kind"] = "ServiceAccount",
                ["name"] = name[OfController.Length..],
                ["namespace"] = "kube-system",
            };
        var subjects = stored?["subjects"]?.DeepClone().AsArray() ?? [];
        if (
            subjects.Any(one => CpctlObjectsDriftCheck.Holds(one, subject))
            || (string?)stored?["metadata"]?["annotations"]?[AutoUpdate] == "false"
            || (stored is not null && (string?)stored["roleRef"]?["name"] != name)
        )
        {
            return null;
        }

        subjects.Add((JsonNode)subject);
        var binding = Manifest("ClusterRoleBinding", name);
        binding["metadata"]!["labels"] = new JsonObject { [Label] = Defaults };
        binding["metadata"]!["annotations"] = new JsonObject { [AutoUpdate] = "true" };
        binding["roleRef"] = new JsonObject
        {
            ["apiGroup"] = Group,
            ["kind"] = "ClusterRole",
            ["name"] = name,
        };
        binding["subjects"] = subjects;
        return binding;
    }

    /// <summary>The path that lists the default objects of a kind from the API server's cache.</summary>
    internal static string ListPath(string plural) =>
        $"/apis/{Group}/v1/{plural}?resourceVersion=0&labelSelector={Uri.EscapeDataString($"{Label}={Defaults}")}";

    private static async Task<Dictionary<string, JsonNode>> ListAsync(
        IKubernetesClient client,
        string plural,
        CancellationToken cancellationToken
    ) =>
        ((await client.GetObjectAsync(ListPath(plural), cancellationToken))["items"]?.AsArray() ?? [])
            .OfType<JsonNode>()
            .ToDictionary(item => (string)item["metadata"]!["name"]!, StringComparer.Ordinal);

    private static JsonObject Manifest(string kind, string name) => ObjectManifestBuilder.Of($"{Group}/v1", kind, name);
}
