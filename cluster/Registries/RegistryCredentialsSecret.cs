using System.Text;
using System.Text.Json;
using System.Text.Json.Nodes;
using Cpctl.Api.Contract.Resources;
using Cpctl.NodeLocal.Registries;
using Cpctl.StaticPods.RevisionStorage;
using Cpctl.StaticPods.Rollouts;

namespace Cpctl.Cluster.Registries;

/// <summary>Secret cpctl-system/registry-credentials: credentials for registries, for every node of the cluster.</summary>
public static class RegistryCredentialsSecret
{
    /// <summary>The Secret's name. The workers' RBAC role names it too, because it is the only Secret that they may read.</summary>
    public const string Name = RegistryRollout.CredentialsSecret;

    /// <summary>The key that kubectl create secret docker-registry uses.</summary>
    private const string Key = ".dockerconfigjson";

    public static JsonObject Of(DockerConfigCredentials credentials) =>
        new()
        {
            ["apiVersion"] = "v1",
            ["kind"] = "Secret",
            ["metadata"] = new JsonObject { ["name"] = Name, ["namespace"] = RevisionSecret.Namespace },
            ["type"] = "kubernetes.io/dockerconfigjson",
            ["data"] = new JsonObject { [Key] = Convert.ToBase64String(Encoding.UTF8.GetBytes(credentials.Text)) },
        };

    /// <exception cref="JsonException">The Secret's .dockerconfigjson is not valid JSON.</exception>
    /// <exception cref="InvalidDataException">The Secret holds no credentials.</exception>
    public static DockerConfigCredentials Read(Secret secret) =>
        DockerConfigCredentials.Parse(
            Encoding.UTF8.GetString(secret.Data?.GetValueOrDefault(Key) ?? throw new InvalidDataException($"it has no key {Key}"))
        );
}
