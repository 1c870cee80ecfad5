using System.Text.Json;
using System.Text.Json.Nodes;
using Cpctl.Api.Contract.Resources;
using Cpctl.Cluster.Registries;
using Cpctl.KubeClient;
using Cpctl.KubeClient.Http;
using Cpctl.NodeLocal.Registries;
using Cpctl.StaticPods.RevisionStorage;

namespace Cpctl.Workstation.OnNode;

/// <summary>Keeps the cluster's registry credentials equal to the cluster file's. The operator rolls out a change.</summary>
internal sealed class RegistryCredentialsApplier(KubernetesClient api, string file)
{
    /// <summary>
    /// Marks a cluster whose credentials have been equal to the file's. Earlier releases read the file only for a new cluster, so an older
    /// file may name a revoked password. The mark is on the ControlPlane, because each write of the Secret starts a rollout.
    /// </summary>
    private const string FollowsAnnotation = "cpctl.dev/follows-credentials";

    private const string Differs =
        "The cluster keeps its registry credentials: the file's differ, and may be outdated. Apply the current ones once, or delete the "
        + $"Secret {RevisionSecret.Namespace}/{RegistryCredentialsSecret.Name} and apply again. Then the cluster follows the file.";

    /// <returns>Whether the credentials change, and a note for the user if they are left different.</returns>
    public async Task<(bool Changes, string? Note)> RunAsync(ControlPlane cluster, bool isDryRun, CancellationToken cancellationToken)
    {
        var wanted = DockerConfigCredentials.Parse(file);
        var stored = await api.TryGetAsync(
            ResourceTypes.Secrets,
            RevisionSecret.Namespace,
            RegistryCredentialsSecret.Name,
            cancellationToken
        );
        var follows = cluster.Metadata.Annotations?.ContainsKey(FollowsAnnotation) == true;
        var current = stored is null ? null : TryRead(stored);
        var isEqual = current is not null && JsonNode.DeepEquals(StrictJson.Parse(current.Text), StrictJson.Parse(wanted.Text));
        if (current is not null && !follows && !isEqual)
            return (false, Differs);
        if (!isDryRun && !isEqual)
            await api.ApplyAsync(RegistryCredentialsSecret.Of(wanted), "cpctl-apply", cancellationToken);
        if (!isDryRun && !follows)
        {
            var mark = MetadataPatch.Annotation(FollowsAnnotation, "true");
            await api.MergePatchAsync(ResourceTypes.ControlPlanes, null, ControlPlane.OnlyName, mark, cancellationToken);
        }

        return (!isEqual, null);
    }

    private static DockerConfigCredentials? TryRead(Secret stored)
    {
        try
        {
            return RegistryCredentialsSecret.Read(stored);
        }
        catch (Exception e) when (e is JsonException or InvalidDataException)
        {
            return null;
        }
    }
}
