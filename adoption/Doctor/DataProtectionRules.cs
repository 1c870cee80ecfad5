using Cpctl.Api.Contract.Checks;
using Cpctl.Api.Contract.Resources;
using Cpctl.Api.Contract.Status;
using Cpctl.Bootstrap.Kubeadm;
using Cpctl.Cluster.Status;
using Cpctl.Etcd.Observation;
using Cpctl.Pki.Import;
using Cpctl.Recovery.Status;

namespace Cpctl.Adoption.Doctor;

/// <summary>Checks whether Secrets are encrypted, and whether backups are made. Pure.</summary>
internal static class DataProtectionRules
{
    private const string Rewrite = "`kubectl get secrets -A -o json | kubectl replace -f -`";

    /// <summary>If etcd snapshots are on average more days apart than this, doctor does not count them as scheduled backups.</summary>
    private const int MostDaysBetweenSnapshots = 7;

    public static DoctorCheck Encryption { get; } =
        new("encryption", "An API server that does not encrypt, and unencrypted Secrets among the first 500", facts =>
            facts.SecretProvider.Judge(provider => OfProvider(provider, facts))
        );

    public static DoctorCheck Backup { get; } =
        new("backup", "With kubeadm, fewer than one etcd snapshot a week. With cpctl, no current backup", OfBackups);

    private static IEnumerable<Finding> OfBackups(DoctorObservations facts) =>
        facts.Api.Own is { } own
            ? own.Judge(objects => Backups(objects.ControlPlane, facts.Now))
            : facts.Etcd.View.Judge(view => Snapshots(view, facts));

    private static IEnumerable<Finding> OfProvider(string provider, DoctorObservations facts)
    {
        const string Rotate = "Run `cpctl certs rotate encryption`.";
        if (provider == EncryptionProviderEntry.NoEncryption)
        {
            yield return Finding.Warning(
                "this node's API server stores Secrets unencrypted, so etcd's disks and every snapshot reveal them",
                facts.Remedy(
                    "Give every API server the same --encryption-provider-config, whose first provider for secrets is not identity. "
                        + $"Then run {Rewrite}.",
                    Rotate
                )
            );
        }
        else if (facts.Etcd.Secrets.Value is not { } count)
        {
            yield return DoctorCheck.Unchecked(facts.Etcd.Secrets.Problem);
        }
        else if (count.Plain > 0)
        {
            yield return Finding.Warning(
                $"encryption is configured, but etcd holds unencrypted Secrets: {count.Plain} of the {count.Read} that were read",
                facts.Remedy($"Store them again: {Rewrite}.", Rotate)
            );
        }
        else if (!count.IsComplete)
        {
            yield return new(
                Severity.Notice,
                null,
                $"only the first {count.Read} Secrets were read; they are encrypted",
                facts.Remedy($"If some are older than the encryption, store them again: {Rewrite}.", "Nothing: cpctl encrypts all Secrets.")
            );
        }
    }

    private static IEnumerable<Finding> Backups(ControlPlane controlPlane, DateTimeOffset now) =>
        new ConfigurationRiskNoticeRule(() => [])
            .Notices(controlPlane, now)
            .Where(notice => notice.Reason == NoticeReasons.NoBackups)
            .Select(notice => notice.Message)
            .Concat(
                from condition in controlPlane.Status?.Conditions ?? []
                where condition is { Type: BackupConditionTypes.BackupCurrent, Status: not ConditionStatus.True }
                select condition.Message ?? "there is no current backup"
            )
            .Take(1)
            .Select(message => Finding.Warning(message, "Run `cpctl backup create` now, and check spec.backup."));

    /// <summary>Infers from etcd's count of snapshots served whether any tool takes backups, because kubeadm records no backups.</summary>
    private static IEnumerable<Finding> Snapshots(ClusterView view, DoctorObservations facts)
    {
        var members = (
            from metrics in facts.Etcd.Metrics.Values
            let series = metrics.Value
            where series?.ContainsKey(EtcdObserver.Started) == true
            select (
                Days: (facts.Now.ToUnixTimeSeconds() - series![EtcdObserver.Started]) / TimeSpan.SecondsPerDay,
                Sent: series.Where(one => one.Key.StartsWith(EtcdObserver.Snapshots, StringComparison.Ordinal)).Sum(one => one.Value)
            )
        ).ToList();
        if (members.Exists(member => member.Sent > 0 && member.Days / (member.Sent + 1) <= MostDaysBetweenSnapshots))
            yield break;

        if (members.Count == 0 || members.Count < view.Members.Count)
        {
            yield return DoctorCheck.Unchecked("not every etcd member reports how many snapshots it has sent");
            yield break;
        }

        var (sent, days) = (members.Sum(member => member.Sent), members.Max(member => member.Days));
        yield return Finding.Warning(
            $"there is no sign of regular backups: etcd's members have sent {(sent == 1 ? "1 snapshot" : $"{sent} snapshots")} "
                + $"since they started, {(days < 2 ? "less than two" : $"up to {days:0}")} days ago",
            "Schedule `cpctl backup create`, and keep the bundles on another machine. "
                + "If you back up in another way, add --ignore backup."
        );
    }
}
