using Cpctl.Api.Contract.Configuration;
using Cpctl.Api.Contract.Resources;
using Cpctl.Api.Kubernetes;
using Cpctl.Api.Kubernetes.Runtime;
using Microsoft.Extensions.Logging;

namespace Cpctl.Bootstrap.OwnObjects;

/// <summary>
/// Has every object of cpctl stored in the version that its definition names now, and then takes the earlier ones off the definition's
/// status.storedVersions. A version that stands there can never leave the definition.
/// </summary>
/// <param name="client">With the operator's rights: looks.</param>
/// <param name="administrate">Runs work with a client that may change definitions, for that moment.</param>
/// <param name="time">Clock.</param>
/// <param name="logger">Says what was migrated.</param>
public sealed partial class StorageMigrationController(
    IKubernetesClient client,
    Func<Func<IKubernetesClient, Task>, Task> administrate,
    TimeProvider time,
    ILogger logger
) : IController
{
    private static readonly TimeSpan LookAgain = TimeSpan.FromSeconds(30);

    /// <summary>
    /// API servers learn of a changed definition by a watch, and write in the earlier version until then. They wait half as long themselves
    /// before they serve a new definition.
    /// </summary>
    private static readonly TimeSpan KnownEverywhere = TimeSpan.FromSeconds(10);

    /// <summary>
    /// Resource versions of definitions in which nothing was to be done, by name. A definition is large and seldom changes: it is read when
    /// its metadata tells of another version.
    /// </summary>
    private readonly Dictionary<string, string> _settled = new(StringComparer.Ordinal);

    public string Name => "storage-migration";

    public async Task RunAsync(CancellationToken cancellationToken)
    {
        while (true)
        {
            try
            {
                await EnsureAsync(cancellationToken);
            }
            catch (Exception e) when (e is KubernetesApiException or KubernetesTransportException)
            {
                // What was written already may be written again.
                LogPostponed(logger, e.Message);
            }

            await Task.Delay(LookAgain, time, cancellationToken);
        }
    }

    internal async Task EnsureAsync(CancellationToken cancellationToken)
    {
        var due = await DueAsync(cancellationToken);
        if (due.Count == 0)
            return;
        await Task.Delay(KnownEverywhere, time, cancellationToken);
        foreach (var migration in (await DueAsync(cancellationToken)).Where(due.Contains))
        {
            try
            {
                await administrate(admin => MigrateAsync(admin, migration, cancellationToken));
            }
            catch (KubernetesApiException e)
            {
                // One object that is refused must not keep the other definitions waiting.
                LogPostponed(logger, $"{migration.Definition}: {e.Message}");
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
            if (StorageMigration.Of(await client.TryGetAsync(OwnManifests.Definition(name), cancellationToken)) is { } migration)
                due.Add(migration);
            else
                _settled[name] = version;
        }

        return due;
    }

    private async Task MigrateAsync(IKubernetesClient admin, StorageMigration migration, CancellationToken cancellationToken)
    {
        var type = ResourceTypes.Any(OwnApi.Group, migration.Version, migration.Plural, isNamespaced: false);
        var objects = await admin.ListAllAsync(type, null, null, cancellationToken);
        foreach (var one in objects)
            await StoreAgainAsync(admin, type, one.Metadata.Name!, cancellationToken);
        await admin.MergePatchStatusAsync(ResourceTypes.Definitions, null, migration.Definition, migration.Completion(), cancellationToken);
        LogMigrated(logger, objects.Count, migration.Definition, migration.Version, migration.Earlier);
    }

    /// <summary>
    /// By a patch that changes nothing: the API server writes the object because it has another version in etcd. One that is gone is done.
    /// </summary>
    private static async Task StoreAgainAsync(
        IKubernetesClient admin,
        ResourceType<PartialObject> type,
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
            // Deleted meanwhile.
        }
    }

    [LoggerMessage(6330, LogLevel.Information, "Stored {Count} objects of {Definition} again, in {Version}; none is left in {Earlier}.")]
    private static partial void LogMigrated(ILogger logger, int count, string definition, string version, string earlier);

    [LoggerMessage(6331, LogLevel.Warning, "Could not bring all stored objects to the version of their definition; trying again. {Reason}")]
    private static partial void LogPostponed(ILogger logger, string reason);
}
