using Cpctl.Api.Contract.Resources;
using Cpctl.Api.Node;
using Cpctl.Etcd.Client;
using Cpctl.Etcd.Membership;
using Cpctl.Pki.Signers;
using Cpctl.Recovery.Age;
using Cpctl.Recovery.Creation;
using Cpctl.Recovery.Destinations;

namespace Cpctl.Recovery.Agents;

/// <summary>
/// Makes one backup on this node: here first, where it is read back and verified, then at the destination, where it is read back again.
/// </summary>
internal sealed class NodeBackup(NodePaths paths, NodeIdentity node, EtcdMemberPool pool, TimeProvider time, string cpctlVersion)
{
    private string Outgoing => Path.Combine(paths.BackupDirectory, "outgoing");

    /// <returns>None for backups that are not encrypted.</returns>
    /// <exception cref="InvalidDataException">One is invalid, or there are none and plaintext is not set.</exception>
    public static IReadOnlyList<AgeRecipient> RecipientsOf(BackupSpec spec)
    {
        if (spec.Recipients.Count == 0 && !spec.Plaintext)
            throw new InvalidDataException("spec.backup has no recipients, and plaintext is not set");
        return
        [
            .. spec.Recipients.Select(text =>
                AgeRecipient.TryParse(text) ?? throw new InvalidDataException($"{text} is not a valid recipient: it has a wrong character")
            ),
        ];
    }

    /// <param name="store">Where it goes.</param>
    /// <param name="recipients">Whose keys open it.</param>
    /// <param name="endpoints">Where members may answer.</param>
    /// <param name="began">When it was given to this node, by the operator's clock: what is made bears this time.</param>
    /// <param name="cancellationToken">Ends it; nothing of it is left here, and no record there.</param>
    /// <exception cref="Api.Contract.CpctlException">It can't be made now, or is not good.</exception>
    /// <exception cref="EtcdException">No member sent its data.</exception>
    /// <exception cref="IOException">It can't be written here or there.</exception>
    public async Task<MadeBundle> MakeAsync(
        BundleStore store,
        IReadOnlyList<AgeRecipient> recipients,
        IReadOnlyCollection<string> endpoints,
        DateTimeOffset began,
        CancellationToken cancellationToken
    )
    {
        Clear();
        try
        {
            var view = await new ClusterObserver(pool).ObserveAsync(endpoints, cancellationToken);
            var source = SnapshotSource.Choose(view, node.Name)
                ?? throw new IOException($"no etcd voter answers: {view.Problem ?? "none could be reached"}");
            var isEncrypted = recipients.Count > 0;
            var name = await FreeNameAsync(store, began, isEncrypted, cancellationToken);
            var file = Path.Combine(Outgoing, name);
            NodeDirectory.Ensure(Outgoing, FileModes.SecretDirectory);
            var request = new BackupRequest(file, recipients, view, source, pool.At(source.Info.ClientUrl!).SnapshotAsync)
            {
                Began = began,
                CopiedTo = store.LocalDirectory,
            };
            var made = await new BackupMaker(paths, time, cpctlVersion).MakeAsync(request, cancellationToken);
            var signers = SignerSet.TryLoad(paths)
                ?? throw new IOException($"{paths.SignersFile} is missing: the backup's record can't be signed");
            var watch = store.LocalDirectory is { } directory ? BackupDiskSpace.Watch(directory, paths, FileSystemSpace.Of) : null;
            return new MadeBundle(
                await store.AddAsync(file, name, made.Manifest, isEncrypted, signers, time, cancellationToken, watch),
                request.FileKey
            );
        }
        finally
        {
            Clear();
        }
    }

    /// <summary>
    /// Removes this cluster's bundles that the rules no longer ask for: those of its etcd. A cluster that was restored from one of its
    /// bundles has the same id and another etcd, and may share the place.
    /// </summary>
    /// <param name="made">The record of the one that was just made.</param>
    /// <param name="signers">This node's: what their authority did not sign takes no signed one's place.</param>
    /// <returns>Their names, by what became of them.</returns>
    /// <exception cref="IOException">The destination can't be read or written.</exception>
    public static async Task<ILookup<Deletion, string>> PruneAsync(
        BundleStore store,
        BackupRetention retention,
        BundleRecord made,
        SignerSet signers,
        CancellationToken cancellationToken
    )
    {
        var own = (await store.ListAsync(cancellationToken)).Where(bundle => bundle.Record is { } record && record.IsOfTheSameEtcd(made));
        var outcomes = new List<(Deletion Outcome, string Name)>();
        foreach (var bundle in RetentionPlan.Remove(own, signers, retention, made.CreatedAt))
            outcomes.Add((await store.RemoveAsync(bundle, cancellationToken), bundle.Name));
        return outcomes.ToLookup(one => one.Outcome, one => one.Name);
    }

    /// <summary>
    /// Never that of a bundle that is there: a node of another cluster may have the same name, and one's own attempt that was interrupted
    /// the same time.
    /// </summary>
    private async Task<string> FreeNameAsync(BundleStore store, DateTimeOffset began, bool isEncrypted, CancellationToken cancellationToken)
    {
        var name = BundleRecord.NameOf(began, node.Name, isEncrypted);
        for (var second = 1; await store.HasAsync(name, cancellationToken); second++)
            name = BundleRecord.NameOf(began.AddSeconds(second), node.Name, isEncrypted);
        return name;
    }

    private void Clear()
    {
        if (Directory.Exists(Outgoing))
            Directory.Delete(Outgoing, recursive: true);
    }
}

/// <summary>A bundle that this process has just made.</summary>
/// <param name="Record">What lies beside it at its destination.</param>
/// <param name="FileKey">Its own key, known only here and to its recipients: what a drill opens it with.</param>
internal sealed record MadeBundle(BundleRecord Record, byte[] FileKey);
