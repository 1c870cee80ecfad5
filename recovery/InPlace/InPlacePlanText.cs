using Cpctl.Api.Contract.Text;
using Cpctl.Etcd.Restoration;
using Cpctl.Recovery.Bundles;
using Cpctl.Recovery.Restore;
using Cpctl.Recovery.Restore.Present;

namespace Cpctl.Recovery.InPlace;

/// <summary>Formats the plan of <c>cpctl restore --in-place</c> for the user.</summary>
internal static class InPlacePlanText
{
    public static string Of(OpenedBackup backup, string node, InPlaceObservations situation, InPlacePlan plan, DateTimeOffset now)
    {
        var made = backup.Bundle;
        return TerminalLine.Of(
            $"""
            restore --in-place would return this cluster to
            {backup.Display}:{RestorePlanText.PointInTimeOf(backup)}
              authority   {BundleSignerDescription.Of(backup.Bundle.Origin)}
              lost        whatever was created, changed or deleted in the {Age(
                now - made.Time
            )} since: revision {situation.Revision} now, {made.Revision} in the backup
              etcd        epoch {plan.Epoch}; the revision goes up to {plan.Above
                + RestoredDirBuilder.Bump}, and earlier revisions count as compacted: clients that watch list again
              stays       nodes and their pools, certificates and keys, revisions of the control plane, join tokens, EtcdBackups{StayingVersions(situation, plan)}
                          Secrets of cpctl-system, pauses, and the settings of backups, updates, registries, authentication and encryption
              goes back   every other object, and the other settings of the control plane; changed settings are rolled out
              this node   {node}: serves the objects of the backup, at first alone
              others      {Names(situation.Others)}{(
                situation.Others.Count == 0 ? "" : ": taken out of etcd, put their data aside and join anew by themselves"
            )}
              workers     {Names(plan.Workers)}{(
                plan.Workers.Count == 0 ? "" : ": stay; pods that were created since end, those of the backup start"
            )}
              archived    the current etcd data: `cpctl archive list` shows where
            The API does not serve for about half a minute.{new IndentedText(plan.VersionNote is { } note ? $"\n{note}" : "", 0)}
            {FailOpenWebhooksPhase.Plan}
            {new IndentedText(plan.RevivedAccess, 0)}
            """
        );
    }

    /// <param name="present">The hashes of the running cluster's objects; null if they could not be read.</param>
    public static string RevivedAccess(SecurityObjectHashes backup, SecurityObjectHashes? present) =>
        (present?.ControlPlane, backup.ControlPlane) is ({ } now, { } then)
            ? RestoredAccessWarning.Of(backup, present!, (now["spec"], InPlaceControlPlaneMerger.Spec(now, then)), RetainedEtcdKeys.Has)
            : "etcd did not answer in time, so the backup was not compared with the cluster. Deleted role bindings, service accounts and "
                + "Secrets come back, and Jobs and CronJobs may run again.";

    private static string StayingVersions(InPlaceObservations situation, InPlacePlan plan) =>
        plan.Versions is not null
            ? ""
            : $", Kubernetes {situation.Version}{(plan.OtherVersion is { } other ? $" (the backup has {other})" : "")}, "
                + $"etcd {situation.EtcdVersion}";

    private static string Names(IReadOnlyList<string> names) => names.Count == 0 ? "none" : string.Join(", ", names);

    public static string Age(TimeSpan age) =>
        age.TotalDays >= 2 ? $"{(int)age.TotalDays} days"
        : age.TotalHours >= 2 ? $"{(int)age.TotalHours} hours"
        : age.TotalMinutes >= 2 ? $"{(int)age.TotalMinutes} minutes"
        : $"{Math.Max(0, (int)age.TotalSeconds)} s";
}
