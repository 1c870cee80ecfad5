using System.Text.Json;
using System.Text.Json.Nodes;
using Cpctl.Api.Contract.Configuration;
using Cpctl.Api.Contract.Resources;
using Cpctl.Api.Kubernetes;
using Cpctl.Api.Node;
using Cpctl.Bootstrap.OwnObjects;
using Cpctl.Pki.Joining;
using Cpctl.Pki.Rbac;
using Cpctl.Pki.Sealing;
using Cpctl.StaticPods.Agent.Registries;
using Cpctl.StaticPods.Revisions;

namespace Cpctl.Bootstrap.Install;

/// <summary>
/// The objects a new cluster begins with, each made unless it is there. What a user or the operator may have changed since (the control
/// plane, a node's target) is never written over; definitions and roles are.
/// </summary>
internal sealed class ClusterObjects(Installation installation, ApiStartupRetry persistence)
{
    private IKubernetesClient Api => installation.Api;

    /// <summary>Applies the resource definitions and waits until the API server serves them.</summary>
    public Task EnsureDefinitionsAsync(CancellationToken cancellationToken) =>
        Task.WhenAll(
            CrdCatalog
                .For(ReleaseVersion.Parse(installation.Spec.Version))
                .Select(async definition =>
                {
                    await ApplyAsync(definition, cancellationToken);
                    await persistence.TryAsync(() => Api.GetRawAsync(ServedPath(definition), cancellationToken), cancellationToken);
                })
        );

    public async Task EnsureFoundationAsync(CancellationToken cancellationToken)
    {
        await Task.WhenAll(
            EnsureNamespaceAsync(ClusterNames.SystemNamespace, cancellationToken),
            EnsureNamespaceAsync(ClusterInfo.Namespace, cancellationToken)
        );
        await Task.WhenAll(ClusterRbac.Manifests().Select(manifest => ApplyAsync(manifest, cancellationToken)));
    }

    /// <summary>What components get files from. The operator looks for it as soon as there is a ControlPlane.</summary>
    public Task EnsureFileObjectsAsync(CancellationToken cancellationToken)
    {
        var (secrets, maps) = (installation.Record.Objects.Secrets, installation.Record.Objects.ConfigMaps);
        return Task.WhenAll(
            secrets
                .Select(one =>
                    persistence.TryAsync(() => Api.TryCreateAsync(ResourceTypes.Secrets, one, cancellationToken), cancellationToken)
                )
                .Concat(
                    maps.Select(one =>
                        persistence.TryAsync(() => Api.TryCreateAsync(ResourceTypes.ConfigMaps, one, cancellationToken), cancellationToken)
                    )
                )
        );
    }

    /// <summary>For the nodes that join, and for whoever changes them later.</summary>
    public Task EnsureRegistryCredentialsAsync(CancellationToken cancellationToken) =>
        installation.RegistryCredentials is { } credentials
            ? ApplyAsync(RegistryCredentialsSecret.Of(credentials), cancellationToken)
            : Task.CompletedTask;

    public Task EnsureSignersAsync(CancellationToken cancellationToken) =>
        persistence.TryAsync(
            async () =>
            {
                using var key = SealingKey.LoadOrCreate(installation.Paths);
                await new SealedSigners(Api).PutAsync(installation.Signers, installation.Record.NodeName, key.PublicKey, cancellationToken);
                return true;
            },
            cancellationToken
        );

    public Task EnsureRevisionAsync(CancellationToken cancellationToken) =>
        persistence.TryAsync(
            () =>
                Api.TryCreateAsync(
                    ResourceTypes.Secrets,
                    RevisionSecret.Of(installation.Revision, installation.Signers),
                    cancellationToken
                ),
            cancellationToken
        );

    public Task EnsureControlPlaneAsync(CancellationToken cancellationToken) =>
        EnsureOwnAsync(ResourceTypes.ControlPlanes, installation.Record.ControlPlane with { Status = null }, cancellationToken);

    /// <summary>What spec.manifests refers to; the operator applies it.</summary>
    public Task EnsureManifestsAsync(CancellationToken cancellationToken) =>
        Task.WhenAll(
            installation.Record.Manifests.Select(map =>
                persistence.TryAsync(() => Api.TryCreateAsync(ResourceTypes.ConfigMaps, map, cancellationToken), cancellationToken)
            )
        );

    /// <summary>Where the cluster is and by what authority it is known; for people and tools, no part of joining.</summary>
    public Task EnsureClusterInfoAsync(CancellationToken cancellationToken) =>
        ApplyAsync(
            ClusterInfo.Of(
                installation.Spec.ClusterName,
                installation.Endpoint,
                installation.Signers.Cluster.Bundle,
                installation.Signers.ClusterId
            ),
            cancellationToken
        );

    public async Task EnsureNodeAsync(CancellationToken cancellationToken)
    {
        var node = new ControlPlaneNode
        {
            Metadata = new ObjectMeta { Name = installation.Record.NodeName },
            Spec = new ControlPlaneNodeSpec
            {
                TargetRevision = installation.Revision.Number,
                Role = NodeRoles.ControlPlane,
                Ip = installation.Record.NodeIp,
            },
        };
        await EnsureOwnAsync(ResourceTypes.ControlPlaneNodes, node, cancellationToken);
        var stored = await persistence.TryAsync(
            () => Api.GetAsync(ResourceTypes.ControlPlaneNodes, null, installation.Record.NodeName, cancellationToken),
            cancellationToken
        );
        await Task.WhenAll(ClusterRbac.ForAgent(stored).Select(manifest => ApplyAsync(manifest, cancellationToken)));
    }

    public Task<string> CreateTokenAsync(CancellationToken cancellationToken) =>
        persistence.TryAsync(
            async () =>
                (
                    await new BootstrapTokens(Api, installation.Time).CreateAsync(
                        NodeRole.ControlPlane,
                        null,
                        "printed by cpctl bootstrap",
                        cancellationToken
                    )
                ).Value,
            cancellationToken
        );

    private Task<JsonObject> ApplyAsync(JsonObject manifest, CancellationToken cancellationToken) =>
        persistence.TryAsync(() => Api.ApplyAsync(manifest, OwnManifests.FieldManager, cancellationToken), cancellationToken);

    /// <summary>
    /// Makes an object of one of cpctl's own kinds unless it is there. Applied, not created: who creates an object of a kind that was
    /// defined less than two seconds ago has to wait for two seconds, so that other API servers know the kind, too. There are none yet.
    /// </summary>
    private Task<bool> EnsureOwnAsync<T>(ResourceType<T> type, T own, CancellationToken cancellationToken)
        where T : class, IKubeObject =>
        persistence.TryAsync(
            async () =>
            {
                if (await Api.TryGetAsync(type, null, own.Metadata.Name!, cancellationToken) is null)
                {
                    var manifest = JsonSerializer.SerializeToNode(own, type.Json)!.AsObject();
                    await Api.ApplyAsync(manifest, OwnManifests.FieldManager, cancellationToken);
                }

                return true;
            },
            cancellationToken
        );

    /// <summary>
    /// Not applied: applying an object without a field of its own writes it anew each time, and a restored one is to stay as it is.
    /// </summary>
    private Task<bool> EnsureNamespaceAsync(string name, CancellationToken cancellationToken) =>
        persistence.TryAsync(
            () =>
                Api.TryCreateAsync(
                    ResourceTypes.Namespaces,
                    new Namespace { Metadata = new ObjectMeta { Name = name } },
                    cancellationToken
                ),
            cancellationToken
        );

    private static string ServedPath(JsonObject definition)
    {
        var spec = definition["spec"]!;
        return $"/apis/{spec["group"]}/{spec["versions"]![0]!["name"]}/{spec["names"]!["plural"]}?limit=1";
    }
}
