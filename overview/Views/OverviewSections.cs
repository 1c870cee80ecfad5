using Cpctl.Api.Contract.Resources;
using Cpctl.Cluster.Redacting;
using Cpctl.StaticPods.Rendering;
using Cpctl.StaticPods.Revisions.History;
using Cpctl.StaticPods.RevisionStorage;

namespace Cpctl.Overview.Views;

/// <summary>
/// Extracts from the cluster's objects the details that the view shows next to the status. It does not assess health. Pure.
/// </summary>
internal static class OverviewSections
{
    /// <param name="kubeNodes">Looks up a Node by name; null if the user may not read Nodes.</param>
    public static IReadOnlyList<NodePoolView> Pools(
        IEnumerable<ControlPlaneNode> nodes,
        IReadOnlyList<NodePool> pools,
        Func<string, KubeNode?>? kubeNodes
    )
    {
        var workers = nodes.Where(node => node.Spec.Role == NodeRoles.Worker).ToLookup(node => node.Spec.Pool, StringComparer.Ordinal);
        return
        [
            .. from name in pools.Select(pool => pool.Metadata.Name).Union(workers.Select(pool => pool.Key), StringComparer.Ordinal)
            let applied = pools.FirstOrDefault(pool => pool.Metadata.Name == name)?.Status?.Conditions is [var first, ..] ? first : null
            select new NodePoolView(name, applied, [.. workers[name].Select(Worker)]),
        ];

        WorkerView Worker(ControlPlaneNode node)
        {
            var registered = kubeNodes?.Invoke(node.Metadata.Name!);
            var note =
                node.Spec.Drain is { } drain ? $"drained for {drain.Reason}"
                : node.Spec.DesiredRole is { } role ? $"becomes a {role} node"
                : registered?.Spec?.Unschedulable == true ? "cordoned"
                : node.Status?.FailureReason;
            var isReady = kubeNodes is null ? (bool?)null : registered?.IsReady() == true;
            return new(node.Metadata.Name!, isReady, registered?.Status?.NodeInfo?.KubeletVersion, note);
        }
    }

    public static IReadOnlyList<CertificateView> Certificates(IEnumerable<ControlPlaneNode> nodes) =>
        [
            .. nodes
                .SelectMany(node =>
                    (node.Status?.Certificates ?? []).Select(one => new CertificateView(
                        one.Name,
                        node.Metadata.Name!,
                        one.NotBefore,
                        one.NotAfter,
                        one.RenewAt
                    ))
                )
                .OrderBy(one => one.NotAfter)
                .DistinctBy(one => one.Name, StringComparer.Ordinal),
        ];

    /// <summary>
    /// Lists the revisions. A Secret that is not a readable revision is skipped; <c>cpctl rollout history</c> explains why.
    /// </summary>
    public static IReadOnlyList<RevisionView> Revisions(IEnumerable<Secret> secrets)
    {
        var kept = secrets.Select(TryRead).OfType<Revision>().OrderBy(revision => revision.Number).ToList();
        var history = RevisionHistory.Of([.. kept.Select(revision => new TimestampedRevision(revision, MadeAt: null))], []);
        return
        [
            .. history.Items.Select((entry, index) => new RevisionView(entry.Revision, entry.Changes, index == 0 ? null : Diff(index))),
        ];

        string Diff(int index) =>
            string.Join('\n', RevisionDiff.Between(kept[index - 1], kept[index]).Files.Select(file => file.Diff.TrimEnd('\n')));
    }

    public static BackupsView? Backups(ControlPlane cluster, IEnumerable<EtcdBackup> backups)
    {
        if (cluster.Spec.Backup is not { } spec)
            return null;

        var (status, continuous) = (cluster.Status?.Backup, cluster.Status?.ContinuousBackup);
        return new BackupsView(
            status?.LastVerifiedAt,
            status?.NextAt,
            continuous?.Destinations.Select(destination => destination.StoredAt).Order().FirstOrDefault(),
            spec.Plaintext != true,
            [
                .. from backup in backups
                let made = backup.Status
                where made is { StartedAt: not null, Phase: not BackupPhases.Pruned }
                orderby made.StartedAt
                select new BackupBundleView(
                    backup.Metadata.Name!,
                    made.StartedAt!.Value,
                    made.Phase,
                    made.Message,
                    made is { Verified: true, Location: { } location, File: { } file } ? $"{location.TrimEnd('/')}/{file}" : null,
                    made.Node,
                    made.Drill
                ),
            ],
            [
                .. from destination in continuous?.Destinations ?? []
                from span in destination.Spans ?? []
                select new RestorableRangeView(destination.Location, span.Node, span.From, span.Until),
            ]
        );
    }

    private static Revision? TryRead(Secret secret)
    {
        try
        {
            if (RevisionSecret.NumberOf(secret) is null)
                return null;

            // Redact the revision's manifests, because any environment variable in them may hold a secret, whatever its name.
            var revision = RevisionSecret.Read(secret);
            var files = revision.Content.Files.Select(file =>
                file.IsManifest ? file with { Text = ObjectRedactor.OfYaml(file.Text) } : file
            );
            return revision with { Content = RevisionContent.Of([.. files]) };
        }
        catch (InvalidDataException)
        {
            return null;
        }
    }
}
