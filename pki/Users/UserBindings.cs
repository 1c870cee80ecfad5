using System.Text.Json.Nodes;
using Cpctl.Api.Contract;
using Cpctl.Api.Contract.Resources;
using Cpctl.Api.Kubernetes;

namespace Cpctl.Pki.Users;

/// <summary>The roles of people: those that cpctl gave, which it can take back, and those of others.</summary>
internal sealed class UserBindings(IKubernetesClient client)
{
    /// <summary>
    /// On every ClusterRoleBinding that is made with a kubeconfig. Its value says nothing: names of users are no values of labels.
    /// </summary>
    internal const string Label = "cpctl.dev/kubeconfig-user";

    private const string Group = "rbac.authorization.k8s.io";
    private const string FieldManager = "cpctl-kubeconfig";

    /// <exception cref="CpctlException">
    /// Bad input (2): there is no such role. The API server would take the binding all the same.
    /// </exception>
    internal async Task RequireRoleAsync(string clusterRole, CancellationToken cancellationToken)
    {
        if (await client.TryGetAsync(Object("ClusterRole", clusterRole), cancellationToken) is null)
        {
            throw new CpctlException(
                ExitCode.BadInput,
                $"there is no ClusterRole {clusterRole}",
                "the cluster would accept the binding, but it would permit nothing",
                "`kubectl get clusterroles` lists them; view, edit, admin and cluster-admin exist in every cluster."
            );
        }
    }

    /// <summary>Gives a role in the whole cluster; once more changes nothing.</summary>
    internal Task GiveAsync(string user, string clusterRole, CancellationToken cancellationToken)
    {
        // No user's name has a colon, so that no two users and roles make the same name.
        var binding = Object("ClusterRoleBinding", $"cpctl:user:{user}:{clusterRole}");
        binding["metadata"]!["labels"] = new JsonObject { [Label] = "" };
        binding["roleRef"] = new JsonObject
        {
            ["apiGroup"] = Group,
            ["kind"] = "ClusterRole",
            ["name"] = clusterRole,
        };
        binding["subjects"] = new JsonArray(
            (JsonNode)
                new JsonObject
                {
                    ["apiGroup"] = Group,
                    ["kind"] = "User",
                    ["name"] = user,
                }
        );
        return client.ApplyAsync(binding, FieldManager, cancellationToken);
    }

    /// <summary>Every binding that names the user or one of the groups.</summary>
    internal async Task<IReadOnlyList<UserBinding>> ListAsync(
        string user,
        IReadOnlyCollection<string> groups,
        CancellationToken cancellationToken
    )
    {
        var cluster = await client.ListAllAsync(ResourceTypes.ClusterRoleBindings, null, null, cancellationToken);
        var namespaced = await client.ListAllAsync(ResourceTypes.RoleBindings, null, null, cancellationToken);
        return [.. cluster.Concat(namespaced).Select(binding => Of(binding, user, groups)).OfType<UserBinding>()];
    }

    internal Task<bool> RemoveAsync(UserBinding binding, CancellationToken cancellationToken) =>
        client.DeleteAsync(ResourceTypes.ClusterRoleBindings, null, binding.Name, cancellationToken);

    private static UserBinding? Of(RoleBinding binding, string user, IReadOnlyCollection<string> groups)
    {
        var subjects = binding.Subjects ?? [];
        var isUser = subjects.Any(subject => subject.Kind == "User" && subject.Name == user);
        var named = subjects
            .Where(subject => subject.Kind == "Group" && groups.Contains(subject.Name, StringComparer.Ordinal))
            .Select(subject => subject.Name);
        string[] through = [.. isUser ? [$"user {user}"] : Array.Empty<string>(), .. named.Select(group => $"group {group}")];
        var role = $"{binding.RoleRef?.Kind} {binding.RoleRef?.Name}";
        return through.Length == 0
            ? null
            : new UserBinding(binding.Metadata.Namespace, binding.Metadata.Name ?? "", role, through)
            {
                // Of one that somebody has given to others as well, not everything is this user's.
                IsOwn =
                    isUser
                    && subjects.Count == 1
                    && binding.Metadata.Namespace is null
                    && binding.Metadata.Labels?.ContainsKey(Label) == true,
            };
    }

    private static JsonObject Object(string kind, string name) =>
        new()
        {
            ["apiVersion"] = $"{Group}/v1",
            ["kind"] = kind,
            ["metadata"] = new JsonObject { ["name"] = name },
        };
}

/// <summary>A binding that gives a user a role.</summary>
/// <param name="Namespace">Null of a ClusterRoleBinding.</param>
/// <param name="Name">Of the binding.</param>
/// <param name="Role">As in "ClusterRole view".</param>
/// <param name="Through">What of the user it names, as in "group developers".</param>
public sealed record UserBinding(string? Namespace, string Name, string Role, IReadOnlyList<string> Through)
{
    /// <summary>cpctl made it, for this user alone.</summary>
    internal bool IsOwn { get; init; }
}
