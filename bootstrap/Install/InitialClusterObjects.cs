using System.Text.Json;
using System.Text.Json.Nodes;
using Cpctl.Api.Contract.Configuration;
using Cpctl.Api.Contract.Resources;
using Cpctl.Cluster.Manifests;
using Cpctl.Cluster.OwnObjects;
using Cpctl.Cluster.Registries;
using Cpctl.KubeClient;
using Cpctl.KubeClient.Resilience;
using Cpctl.NodeLocal;
using Cpctl.Pki.Joining;
using Cpctl.Pki.Rbac;
using Cpctl.Pki.Sealing;
using Cpctl.StaticPods.RevisionStorage;

namespace Cpctl.Bootstrap.Install;

/// <summary>
/// Creates the initial API objects of a new cluster. A rerun overwrites CRDs and roles. It never overwrites what a user or the operator may
/// have changed: the ControlPlane and a node's target revision.
/// </summary>
internal sealed class InitialClusterObjects(InstallContext installation, ApiStartupRetry persistence)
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
            EnsureNamespaceAsync(WellKnownNames.SystemNamespace, cancellationToken),
            EnsureNamespaceAsync(ClusterInfo.Namespace, cancellationToken),
            // Create the default namespace here: on a busy machine the API server creates it so late that creating roles in it times out.
            EnsureNamespaceAsync("default", cancellationToken)
        );
        await Task.WhenAll(ClusterRbac.Manifests().Select(manifest => ApplyAsync(manifest, cancellationToken)));
    }

    /// <summary>Records which CRDs and roles were applied, so that the operator skips them. Does nothing in a restore.</summary>
    public Task RecordDefinitionsAsync(CancellationToken cancellationToken) =>
        installation.Record.Restored is null
            ? ApplyAsync(CrdRbacManifests.BootstrapRecord(ReleaseVersion.Parse(installation.Spec.Version)), cancellationToken)
            : Task.CompletedTask;

    /// <summary>
    /// Creates the Secrets and ConfigMaps that supply extra files to components. The operator reads them once the ControlPlane exists.
    /// </summary>
    public Task EnsureFileObjectsAsync(CancellationToken cancellationToken)
    {
        var (secrets, maps) = (installation.Record.Objects.Secrets, installation.Record.Objects.ConfigMaps);
        return Task.WhenAll(
            secrets
                .Select(one => CreateAsync(ResourceTypes.Secrets, one, cancellationToken))
                .Concat(maps.Select(one => CreateAsync(ResourceTypes.ConfigMaps, one, cancellationToken)))
        );
    }

    /// <summary>
    /// Stores the registry credentials in a Secret, from which joining nodes get them and in which users can change them.
    /// </summary>
    public Task EnsureRegistryCredentialsAsync(CancellationToken cancellationToken) =>
        installation.RegistryCredentials is { } credentials
            ? ApplyAsync(RegistryCredentialsSecret.Of(credentials), cancellationToken)
            : Task.CompletedTask;

    public Task EnsureSignersAsync(CancellationToken cancellationToken) =>
        persistence.TryAsync(
            async () =>
            {
                using var key = SealingKey.LoadOrCreate(installation.Paths);
                await new SignersSecretStore(Api).PutAsync(
                    installation.Signers,
                    installation.Record.NodeName,
                    key.PublicKey,
                    cancellationToken
                );
                return true;
            },
            cancellationToken
        );

    public Task EnsureRevisionAsync(CancellationToken cancellationToken) =>
        CreateAsync(ResourceTypes.Secrets, RevisionSecret.Of(installation.Revision, installation.Signers), cancellationToken);

    public Task EnsureControlPlaneAsync(CancellationToken cancellationToken) =>
        EnsureOwnAsync(ResourceTypes.ControlPlanes, installation.Record.ControlPlane with { Status = null }, cancellationToken);

    /// <summary>Creates the ConfigMaps that spec.manifests refers to. The operator applies their content.</summary>
    public Task EnsureManifestsAsync(CancellationToken cancellationToken) =>
        Task.WhenAll(
            installation.Record.Manifests.Select(map =>
                persistence.TryAsync(
                    () =>
                        ManifestStorage.WriteAsync(
                            Api,
                            JsonSerializer.SerializeToNode(map, ApiJson.Default.ConfigMap)!.AsObject(),
                            cancellationToken
                        ),
                    cancellationToken
                )
            )
        );

    /// <summary>Publishes the cluster's endpoint and CA in cluster-info, for users and tools. Joining does not use it.</summary>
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
                    await new BootstrapTokenStore(Api, installation.Time).CreateAsync(
                        NodeRole.ControlPlane,
                        null,
                        "printed by cpctl bootstrap",
                        cancellationToken
                    )
                ).Value,
            cancellationToken
        );

    private Task<JsonObject> ApplyAsync(JsonObject manifest, CancellationToken cancellationToken) =>
        persistence.TryAsync(() => Api.ApplyAsync(manifest, CrdRbacManifests.FieldManager, cancellationToken), cancellationToken);

    /// <summary>
    /// Creates a cpctl custom resource unless it exists. It uses server-side apply, because the API server delays a create request by two
    /// seconds while the CRD is new. That delay is meant for other API servers to catch up, but a new cluster has only one.
    /// </summary>
    private Task<bool> EnsureOwnAsync<T>(ResourceType<T> type, T own, CancellationToken cancellationToken)
        where T : class, IKubeObject =>
        persistence.TryAsync(
            async () =>
            {
                if (await Api.TryGetAsync(type, null, own.Metadata.Name!, cancellationToken) is null)
                {
                    var manifest = JsonSerializer.SerializeToNode(own, type.Json)!.AsObject();
                    await Api.ApplyAsync(manifest, CrdRbacManifests.FieldManager, cancellationToken);
                }

                return true;
            },
            cancellationToken
        );

    /// <summary>
    /// Creates the namespace unless it exists. Server-side apply is avoided because it would rewrite the namespace on every run, and a
    /// namespace restored from a backup must stay unchanged.
    /// </summary>
    private Task<bool> EnsureNamespaceAsync(string name, CancellationToken cancellationToken) =>
        CreateAsync(ResourceTypes.Namespaces, new Namespace { Metadata = new ObjectMeta { Name = name } }, cancellationToken);

    private Task<bool> CreateAsync<T>(ResourceType<T> type, T wanted, CancellationToken cancellationToken)
        where T : class, IKubeObject => persistence.TryAsync(() => Api.TryCreateAsync(type, wanted, cancellationToken), cancellationToken);

    private static string ServedPath(JsonObject definition)
    {
        var spec = definition["spec"]!;
        return $"/apis/{spec["group"]}/{spec["versions"]![0]!["name"]}/{spec["names"]!["plural"]}?limit=1";
    }
}
