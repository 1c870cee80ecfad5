using Cpctl.Api.Contract.Checks;
using Cpctl.Api.Contract.Resources;
using Cpctl.Bootstrap.Preflight.Checks;
using Cpctl.Etcd.Maintenance;
using Cpctl.Etcd.Observation;
using Cpctl.Etcd.Versions;

namespace Cpctl.Adoption.Doctor;

/// <summary>Checks each etcd member's database, disk and version, with the same limits as the operator and preflight. Pure.</summary>
internal static class EtcdStorageRules
{
    private static readonly MaintenanceRules Defaults = MaintenanceRules.Of(new EtcdSpec());

    public static DoctorCheck EtcdSize { get; } = new("etcd-size", "A database above 90 % of its quota", facts => EachMember(facts, Size));

    public static DoctorCheck EtcdFragmentation { get; } =
        new("etcd-fragmentation", "A database of at least 100 MiB that is 45 % unused", facts => EachMember(facts, Fragmentation));

    public static DoctorCheck EtcdDisk { get; } =
        new("etcd-disk", "A mean WAL sync above 10 ms (notice) or from 100 ms (warning)", facts => EachMember(facts, Disk));

    public static DoctorCheck EtcdRelease { get; } =
        new("etcd-release", "A release with a known fault", facts => EachMember(facts, Release));

    private static IEnumerable<Finding> EachMember(
        DoctorObservations facts,
        Func<ObservedMember, DoctorObservations, IEnumerable<Finding>> rule
    ) =>
        facts.Etcd.View.Judge(view =>
            view.Members.Count == 0
                ? [DoctorCheck.Unchecked("no etcd member answers")]
                : view.Members.SelectMany(member =>
                    member.Status is null
                        ? [DoctorCheck.Unchecked($"etcd member {member.Info.Display} does not answer")]
                        : rule(member, facts)
                )
        );

    private static IEnumerable<Finding> Size(ObservedMember member, DoctorObservations facts)
    {
        var metrics = facts.Etcd.Metrics[member.Id];
        if (metrics.Value is null || !metrics.Value.TryGetValue(EtcdObserver.Quota, out var quota))
        {
            yield return DoctorCheck.Unchecked(metrics.Problem ?? $"etcd member {member.Info.Display} reports no quota");
        }
        else if (quota > 0 && !(Defaults with { QuotaBytes = (long)quota }).HasRoom(member))
        {
            yield return Finding.Error(
                $"the database of etcd member {member.Info.Display} has {Megabytes(member.Status!.DbSize)}, of which "
                    + $"{Megabytes(member.Status.DbSizeInUse)} are in use; writes stop at its quota of {Megabytes((long)quota)}",
                facts.Remedy(
                    "Delete objects and run `etcdctl defrag --cluster`, or raise --quota-backend-bytes of each member.",
                    "Delete objects and run `cpctl etcd defrag`, or raise spec.etcd.quotaBackendBytes."
                )
            );
        }
    }

    private static IEnumerable<Finding> Fragmentation(ObservedMember member, DoctorObservations facts)
    {
        if (Defaults.IsFragmented(member))
        {
            yield return Finding.Warning(
                $"{Defragmentation.Percent(member)} % of the {Megabytes(member.Status!.DbSize)} "
                    + $"of etcd member {member.Info.Display} are unused",
                facts.Remedy("Run `etcdctl defrag` on the member's node; the member pauses meanwhile.", "Run `cpctl etcd defrag`.")
            );
        }
    }

    private static IEnumerable<Finding> Disk(ObservedMember member, DoctorObservations facts)
    {
        var metrics = facts.Etcd.Metrics[member.Id];
        if (metrics.Value is null || LatencyMeter.DiskMillisecondsSinceStart(metrics.Value) is not { } mean)
        {
            yield return DoctorCheck.Unchecked(metrics.Problem ?? $"etcd member {member.Info.Display} reports no disk syncs");
        }
        else if (mean > FsyncCheck.Advised.TotalMilliseconds)
        {
            yield return new(
                mean >= LatencyMeter.SlowMilliseconds ? Severity.Warning : Severity.Notice,
                null,
                $"etcd member {member.Info.Display} has needed {mean} ms for a disk sync on average since it started; "
                    + $"etcd recommends less than {FsyncCheck.Advised.TotalMilliseconds:0} ms",
                "Put etcd's data directory on a local SSD that nothing else keeps busy."
            );
        }
    }

    private static IEnumerable<Finding> Release(ObservedMember member, DoctorObservations facts) =>
        ReleaseVersion.TryParse(member.Status!.Version) is not { } version
            ? [DoctorCheck.Unchecked($"\"{member.Status.Version}\" is not a release of etcd")]
            : EtcdVersionTable
                .KnownProblems(version)
                .Select(problem => new Finding(
                    problem.MustRefuse ? Severity.Error : Severity.Warning,
                    null,
                    $"etcd {version} is in use: {problem.Text}",
                    facts.Remedy(
                        facts.Node.HasEtcdPod
                            ? "Take a snapshot. Set etcd.local.imageTag in the ConfigMap kubeadm-config, "
                                + "and change the image in etcd.yaml on one node at a time."
                            : "Take a snapshot, and upgrade one member at a time with the tool that installed etcd.",
                        "Set spec.etcd.version; `cpctl upgrade plan` checks the step."
                    )
                ));

    private static string Megabytes(long bytes) => $"{bytes / 1e6:0} MB";
}
