using System.Text.Json.Nodes;
using Cpctl.Api.Contract;
using Cpctl.Api.Contract.Resources;
using Cpctl.KubeClient;

namespace Cpctl.Pki.Users;

/// <summary>Manages users' role bindings: creates and removes cpctl's own, and lists those that others created.</summary>
internal sealed class UserRoleBinder(IKubernetesClient client)
{
    /// <summary>
    /// The label on every ClusterRoleBinding that cpctl creates for a user. Its value is empty, because a user name may not be a valid
    /// label value.
    /// </summary>
    internal const string Label = "cpctl.dev/kubeconfig-user";

    private const string Group = "rbac.authorization.k8s.io";
    private const string FieldManager = "cpctl-kubeconfig";

    /// <exception cref="CpctlException">Exit code 2: the role does not exist. The API server does not check that for a binding.</exception>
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

    /// <summary>Binds a ClusterRole to the user cluster-wide. Idempotent.</summary>
    internal Task GiveAsync(string user, string clusterRole, CancellationToken cancellationToken)
    {
        // User names contain no colon, so the binding's name is unique for each user and role.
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
    internal async Task<IReadOnlyList<UserRoleBinding>> ListAsync(
        string user,
        IReadOnlyCollection<string> groups,
        CancellationToken cancellationToken
    )
    {
        var cluster = await client.ListAllAsync(ResourceTypes.ClusterRoleBindings, null, null, cancellationToken);
        var namespaced = await client.ListAllAsync(ResourceTypes.RoleBindings, null, null, cancellationToken);
        return [.. cluster.Concat(namespaced).Select(binding => Of(binding, user, groups)).OfType<UserRoleBinding>()];
    }

    internal Task<bool> RemoveAsync(UserRoleBinding binding, CancellationToken cancellationToken) =>
        client.DeleteAsync(ResourceTypes.ClusterRoleBindings, null, binding.Name, cancellationToken);

    private static UserRoleBinding? Of(RoleBinding binding, string user, IReadOnlyCollection<string> groups)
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
            : new UserRoleBinding(binding.Metadata.Namespace, binding.Metadata.Name ?? "", role, through)
            {
                // Treat a binding as cpctl's only if nobody added other subjects, because revoking this user deletes it.
                IsOwn =
                    isUser
                    && subjects.Count == 1
                    && binding.Metadata.Namespace is null
                    && binding.Metadata.Labels?.ContainsKey(Label) == true,
            };
    }

    private static JsonObject Object(string kind, string name) => ObjectManifestBuilder.Of($"{Group}/v1", kind, name);
}

/// <summary>A binding that gives a user a role.</summary>
/// <param name="Namespace">Null for a ClusterRoleBinding.</param>
/// <param name="Role">The role's kind and name, such as "ClusterRole view".</param>
/// <param name="Through">The subjects through which the binding applies to the user, such as "group developers".</param>
public sealed record UserRoleBinding(string? Namespace, string Name, string Role, IReadOnlyList<string> Through)
{
    /// <summary>Whether cpctl created the binding and it names only this user.</summary>
    internal bool IsOwn { get; init; }
}
