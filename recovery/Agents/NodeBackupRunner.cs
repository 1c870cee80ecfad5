using Cpctl.Api.Contract.Resources;
using Cpctl.Etcd.Client;
using Cpctl.Etcd.Observation;
using Cpctl.NodeLocal;
using Cpctl.Pki.Signers;
using Cpctl.Recovery.Age;
using Cpctl.Recovery.Bundles;
using Cpctl.Recovery.Creation;
using Cpctl.Recovery.Destinations;
using Cpctl.Recovery.Retention;

namespace Cpctl.Recovery.Agents;

/// <summary>
/// Creates one backup on this node: writes and verifies the bundle locally, then copies it to each destination and verifies it there.
/// </summary>
internal sealed class NodeBackupRunner(NodePaths paths, NodeIdentity node, EtcdClientPool pool, TimeProvider time, string cpctlVersion)
{
    private string Outgoing => Path.Combine(paths.BackupDirectory, "outgoing");

    /// <param name="deliveries">One for each destination, either open or already failed. Each receives the bundle's metadata or an
    /// error.</param>
    /// <param name="endpoints">Client URLs of etcd members to try.</param>
    /// <param name="began">When the operator assigned the backup, by its own clock. This becomes the bundle's timestamp.</param>
    /// <param name="cancellationToken">Cancellation leaves no local files and no metadata file at the destination.</param>
    /// <exception cref="Api.Contract.CpctlException">The backup was refused, or failed verification.</exception>
    /// <exception cref="EtcdException">The snapshot could not be fetched.</exception>
    /// <exception cref="IOException">The bundle can't be written locally.</exception>
    /// <returns>The age file key, known only to this process and the recipients. A test restore decrypts the bundle with it.</returns>
    public async Task<byte[]> MakeAsync(
        IReadOnlyList<BundleDelivery> deliveries,
        BackupSpec spec,
        IReadOnlyCollection<string> endpoints,
        DateTimeOffset began,
        CancellationToken cancellationToken
    )
    {
        Clear();
        try
        {
            var view = await new ClusterObserver(pool).ObserveAsync(endpoints, cancellationToken);
            var source = SnapshotMemberSelector.Choose(view, node.Name)
                ?? throw new IOException($"no etcd voter answers: {view.Problem ?? "none could be reached"}");
            var recipients = AgeKeyReader.Recipients(spec);
            var isEncrypted = recipients.Count > 0;
            var name = await FreeNameAsync(
                deliveries,
                second => BundleMetadata.NameOf(began.AddSeconds(second), node.Name, isEncrypted, spec.Compress),
                cancellationToken
            );
            if (deliveries.All(delivery => delivery.Failure is not null))
                return [];

            var file = Path.Combine(Outgoing, name);
            DirectoryCreator.Ensure(Outgoing, FileModes.SecretDirectory);
            var request = new BundleCreationRequest(file, recipients, view, source, pool.At(source.Info.ClientUrl!).SnapshotAsync)
            {
                Began = began,
                Compress = spec.Compress,
                CopiedTo = deliveries[0].Failure is null ? deliveries[0].Store.LocalDirectory : null,
            };
            var made = await new BackupBundleCreator(paths, time, cpctlVersion).MakeAsync(request, cancellationToken);
            var signers = SignerSet.TryLoad(paths)
                ?? throw new IOException($"{paths.SignersFile} is missing: the backup's record can't be signed");
            await BundleDelivery.EachAsync(deliveries, StoreAsync, cancellationToken);
            return request.FileKey;

            async Task StoreAsync(BundleDelivery delivery)
            {
                var watch = delivery.Store.LocalDirectory is { } directory
                    ? BackupDiskSpaceChecker.Watch(directory, [paths.EtcdDataDirectory, paths.StateDirectory], FileSystemSpace.Of)
                    : null;
                delivery.Record = await delivery.Store.AddAsync(
                    file,
                    name,
                    made.Manifest,
                    isEncrypted,
                    signers,
                    time,
                    cancellationToken,
                    watch,
                    BundleMetadata.DigestOf(recipients)
                );
            }
        }
        finally
        {
            Clear();
        }
    }

    /// <summary>
    /// Deletes this cluster's old backups that the retention rules no longer keep. Backups are matched by etcd cluster id too, because a
    /// restored copy of this cluster has the same cpctl cluster id and may share the destination.
    /// </summary>
    /// <param name="made">The record of the bundle that was just created.</param>
    /// <param name="signers">The cluster's CAs and keys.</param>
    /// <returns>The names of the expired bundles, grouped by the outcome of their deletion.</returns>
    /// <exception cref="IOException">The destination can't be read or written.</exception>
    public static async Task<ILookup<FileDeletionResult, string>> PruneAsync(
        BundleStore store,
        BackupSpec spec,
        BundleMetadata made,
        SignerSet signers,
        CancellationToken cancellationToken
    )
    {
        var own = (await store.ListAsync(cancellationToken)).Where(bundle => bundle.Record is { } record && record.IsOfTheSameEtcd(made));
        var pruning = new BundleStorePruner(store, spec.Retention, BundleStorePruner.WindowOf(spec), signers);
        var (bundles, _) = await pruning.RunAsync([.. own], made.CreatedAt, cancellationToken);
        return bundles.ToLookup(one => one.Outcome, one => one.Name);
    }

    /// <summary>
    /// Picks a file name for the backup that is unused at every destination. The name consists of the start time and the node's name, so an
    /// interrupted attempt or an equally named node of another cluster may already have used it.
    /// </summary>
    private static async Task<string> FreeNameAsync(
        IReadOnlyList<BundleDelivery> deliveries,
        Func<int, string> nameAfter,
        CancellationToken cancellationToken
    )
    {
        for (var second = 0; ; second++)
        {
            var (name, isUsed) = (nameAfter(second), false);
            await BundleDelivery.EachAsync(
                deliveries,
                async delivery =>
                {
                    if (await delivery.Store.HasAsync(name, cancellationToken))
                        isUsed = true;
                },
                cancellationToken
            );
            if (!isUsed)
                return name;
        }
    }

    private void Clear()
    {
        if (Directory.Exists(Outgoing))
            Directory.Delete(Outgoing, recursive: true);
    }
}

/// <summary>A backup bundle that this process has just created, with the key that decrypts it.</summary>
/// <param name="Record">The metadata file stored beside the bundle at its destination.</param>
/// <param name="FileKey">The age file key, known only to this process and the recipients. A test restore decrypts with it.</param>
internal sealed record CreatedBundle(BundleMetadata Record, byte[] FileKey);
