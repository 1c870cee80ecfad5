using Cpctl.Api.Contract.Configuration;
using Cpctl.Api.Contract.Resources;
using Cpctl.KubeClient;
using Cpctl.KubeClient.Runtime;
using Microsoft.Extensions.Logging;

namespace Cpctl.Cluster.OwnObjects;

/// <summary>
/// Rewrites all cpctl objects in their CRD's current storage version, then drops the earlier versions from status.storedVersions. A version
/// can't be removed from a CRD while it is listed there.
/// </summary>
/// <param name="client">A client with the operator's permissions, used for reads.</param>
/// <param name="administrate">Runs work with a short-lived client that may change CRDs.</param>
public sealed partial class StorageMigrationController(
    IKubernetesClient client,
    Func<Func<IKubernetesClient, Task>, Task> administrate,
    TimeProvider time,
    ILogger logger
) : IController
{
    private static readonly TimeSpan PollInterval = TimeSpan.FromSeconds(30);
    private static readonly TimeSpan MigrationLimit = TimeSpan.FromMinutes(10);

    /// <summary>
    /// How long to wait until every API server has seen a changed CRD through its watch; until then a server still stores objects in the
    /// earlier version. This is twice the delay that API servers themselves allow for a new CRD to reach their peers.
    /// </summary>
    private static readonly TimeSpan PropagationDelay = TimeSpan.FromSeconds(10);

    /// <summary>
    /// The resourceVersion at which each CRD last needed no migration, by name. CRDs are large and rarely change, so one is fetched in full
    /// only when its resourceVersion differs.
    /// </summary>
    private readonly Dictionary<string, string> _settled = new(StringComparer.Ordinal);

    public static ControllerAccessDeclaration Declaration { get; } =
        new(
            "storage-migration",
            Reads: ["ControlPlane", "ControlPlaneNode", "EtcdBackup", "NodePool"],
            Writes:
            [
                new(
                    ["CustomResourceDefinition"],
                    "<plural>.cpctl.dev",
                    ["status.storedVersions"],
                    "the current version, once every object was stored again unchanged"
                ),
            ]
        );

    public string Name => Declaration.Name;

    public Task RunAsync(CancellationToken cancellationToken) =>
        new PeriodicLoop(Name, time) { Limit = MigrationLimit }.RunAsync(EnsureAsync, PollInterval, cancellationToken);

    internal async Task EnsureAsync(CancellationToken cancellationToken)
    {
        var due = await DueAsync(cancellationToken);
        if (due.Count == 0)
            return;
        await Task.Delay(PropagationDelay, time, cancellationToken);
        foreach (var migration in (await DueAsync(cancellationToken)).Where(due.Contains))
        {
            try
            {
                await administrate(admin => MigrateAsync(admin, migration, cancellationToken));
            }
            catch (KubernetesApiException e)
            {
                // One rejected object must not block the migration of the other CRDs.
                TrackedWorkAttempt.Fail($"{migration.Definition}: {e.Message}");
            }
        }
    }

    private async Task<IReadOnlyList<StorageMigration>> DueAsync(CancellationToken cancellationToken)
    {
        var due = new List<StorageMigration>();
        foreach (var name in CrdCatalog.Names)
        {
            var metadata = (await client.TryGetAsync(ResourceTypes.Definitions, null, name, cancellationToken))?.Metadata;
            if (metadata?.ResourceVersion is not { } version || _settled.GetValueOrDefault(name) == version)
                continue;
            if (StorageMigration.Of(await client.TryGetAsync(CrdRbacManifests.Definition(name), cancellationToken)) is { } migration)
                due.Add(migration);
            else
                _settled[name] = version;
        }

        return due;
    }

    private async Task MigrateAsync(IKubernetesClient admin, StorageMigration migration, CancellationToken cancellationToken)
    {
        var type = ResourceTypes.Any(CpctlApiGroup.Group, migration.Version, migration.Plural, isNamespaced: false);
        var objects = await admin.ListAllAsync(type, null, null, cancellationToken);
        foreach (var one in objects)
            await StoreAgainAsync(admin, type, one.Metadata.Name!, cancellationToken);
        await admin.MergePatchStatusAsync(ResourceTypes.Definitions, null, migration.Definition, migration.Completion(), cancellationToken);
        LogMigrated(logger, objects.Count, migration.Definition, migration.Version, migration.Earlier);
    }

    /// <summary>Sends an empty patch, which makes the API server rewrite an object that is stored in another version.</summary>
    private static async Task StoreAgainAsync(
        IKubernetesClient admin,
        ResourceType<MetadataOnlyObject> type,
        string name,
        CancellationToken cancellationToken
    )
    {
        try
        {
            await admin.MergePatchAsync(type, null, name, [], cancellationToken);
        }
        catch (KubernetesApiException e) when (e.IsNotFound)
        {
            // The object was deleted meanwhile, so it needs no migration.
        }
    }

    [LoggerMessage(6330, LogLevel.Information, "Stored {Count} objects of {Definition} again, in {Version}; none is left in {Earlier}.")]
    private static partial void LogMigrated(ILogger logger, int count, string definition, string version, string earlier);
}
