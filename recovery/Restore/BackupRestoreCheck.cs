using Cpctl.Api.Contract;
using Cpctl.Api.Contract.Text;
using Cpctl.NodeLocal.Host;
using Cpctl.NodeLocal.Phases;
using Cpctl.Pki.Signers;
using Cpctl.Recovery.Bundles;
using Cpctl.Recovery.Destinations;
using Cpctl.Recovery.Planning;
using Cpctl.Recovery.PointsInTime;
using Cpctl.Recovery.Reading;

namespace Cpctl.Recovery.Restore;

/// <summary>Opens and verifies a backup, and describes it as input for <see cref="RecoveryPlanner"/>.</summary>
public static class BackupRestoreCheck
{
    /// <summary>Opens a backup as a restore does, and changes nothing.</summary>
    /// <param name="access">The services that reach the backup; null for a bundle on this machine.</param>
    /// <param name="pin">The CA that must have signed the backup; null for any.</param>
    /// <param name="cluster">The cluster whose backup it must be; null for any.</param>
    /// <exception cref="CpctlException">A restore would refuse the backup.</exception>
    public static async Task<BackupCandidate> OpenAsync(
        BackupOpenDependencies? access,
        BackupSource source,
        AuthorityPin? pin,
        Guid? cluster,
        CancellationToken cancellationToken
    )
    {
        using var bundle = access is null
            ? await BackupFileOpener.OpenAsync(source.Location, source.Identities, cancellationToken)
            : await OpenedBackup.OpenBundleAsync(access, source, cancellationToken);
        if (BackupOriginRule.Objection(bundle.Origin, pin) is { } objection)
            throw objection;
        var own = bundle.Report.Manifest.Cluster.Id;
        return cluster is null || cluster == own || bundle.IsOfKubeadm
            ? WithFacts(new BackupCandidate(source.Location, source.At, LastWriteOf(bundle)), bundle, cancellationToken)
            : throw new CpctlException(
                ExitCode.Refused,
                $"{source.Location} is a backup of another cluster",
                $"it is of cluster {own}, and the nodes are in {cluster}",
                "Name a backup of this cluster."
            );
    }

    /// <summary>
    /// Opens a listed backup, and replaces the listing's unverified data with the backup's. If it can't be opened, the result has no time
    /// of last write, so that it never ranks above a surviving member's etcd data.
    /// </summary>
    /// <param name="report">Receives why the backup does not open.</param>
    public static async Task<BackupCandidate> VerifyAsync(BackupCandidate listed, Func<Task<BackupCandidate>> open, Action<string> report)
    {
        try
        {
            var opened = await open();
            return new(listed.Location, listed.At, opened.LastWrite)
            {
                Version = opened.Version,
                Nodes = opened.Nodes,
                Warnings = opened.Warnings,
            };
        }
        catch (CpctlException e)
        {
            var why = $"{e.Message}. {e.Remedy}";
            var claim = listed.LastWrite?.Time is { } time ? $" claims writes until {ReadableTime.Seconds(time)}, but" : "";
            report($"{listed.Location}{claim} can't be verified: {why}");
            return new(listed.Location, listed.At, null)
            {
                Damage = listed.Damage is null ? null : why,
                Objection = listed.Objection is null && e.Code != ExitCode.Refused ? null : why,
            };
        }
    }

    /// <summary>Warns if there are newer backups than the one that is restored. The user's choice is not changed.</summary>
    internal static async Task WarnOfNewerAsync(
        BackupOpenDependencies access,
        string location,
        OpenedBackup backup,
        IUserDialog dialog,
        CancellationToken cancellationToken
    )
    {
        var survey = new NewestBackupFinder(null, backup.Bundle.Report.Manifest.Cluster.Id, access.Services.Time);
        var beside =
            location == "-" ? null
            : BackupRepository.IsBundle(location) ? BundleStoreOpener.Split(location).Place
            : location.TrimEnd('/');
        var directories = backup.Facts.ControlPlane.Spec.Backup?.Destinations().Select(one => one.Directory?.TrimEnd('/')) ?? [];
        List<BackupCandidate> found = [new(location, null, LastWriteOf(backup.Bundle)) { IsAsked = true }];
        foreach (var place in directories.Prepend(beside).OfType<string>().Distinct(StringComparer.Ordinal))
        {
            try
            {
                using var store = await new BundleStoreOpener(access).OpenAsync(place, cancellationToken);
                found.AddRange(await survey.OfAsync(store, place, null, cancellationToken));
            }
            catch (CpctlException)
            {
                // Ignore the error, which is expected: a new machine lacks the old backup directories, and an S3 key may not allow listing.
            }
        }

        var decision = RecoveryPlanner.Judge(new RecoveryInventory([new RecoveryHostState("this machine") { MayRestore = true }], found));
        foreach (var rejection in decision.Rejected.Where(one => one.IsNewer))
            dialog.Warn(TerminalLine.Of($"not restored: {RecoveryOptionText.Of(rejection, decision.Chosen)}"));
    }

    private static BackupCandidate WithFacts(BackupCandidate backup, OpenedBundle bundle, CancellationToken cancellationToken)
    {
        try
        {
            var (facts, warnings) = OpenedBackup.ReadFacts(bundle, cancellationToken);
            NodeNaming[] nodes = [.. facts.Nodes.Select(node => new NodeNaming(node.Metadata.Name!, node.Spec.Ip))];
            return backup with { Version = facts.ControlPlane.Spec.Version, Nodes = nodes, Warnings = warnings };
        }
        catch (InvalidDataException)
        {
            return backup; // The snapshot of a kubeadm cluster has no ControlPlane.
        }
    }

    private static LastEtcdWrite LastWriteOf(OpenedBundle bundle) =>
        new(bundle.Time, bundle.Report.Manifest.Cluster.EtcdClusterId, bundle.Revision);
}
