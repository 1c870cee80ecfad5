using Cpctl.Api.Contract.Resources;
using Cpctl.Api.Contract.Text;
using Cpctl.Bootstrap.Install;
using Cpctl.Bootstrap.Members;
using Cpctl.Etcd.Restoration;
using Cpctl.Recovery.Bundles;
using Cpctl.Recovery.Restore.Foreign;

namespace Cpctl.Recovery.Restore;

/// <summary>Formats the plan of <c>cpctl restore</c> for the user.</summary>
internal static class RestorePlanText
{
    public static string Of(BootstrapRequestResolver.BootstrapInput request, OpenedBackup backup)
    {
        var (record, facts) = (request.Record, backup.Facts);
        var spec = record.ControlPlane.Spec;
        var old = facts.ControlPlane.Spec.ControlPlaneEndpoint;
        var revision = backup.Bundle.Revision;
        var workers = facts.Workers.ToLookup(worker => RestoredSpec.Replaces((record.NodeName, record.NodeIp), worker));
        var highest = Math.Max(revision, record.Restored!.HighestEtcdRevision);
        return TerminalLine.Of(
            $"""
            restore would {(request.IsResumed ? "go on to make" : "make")} this machine node {record.NodeName} ({record.Addresses}), {(
                record.Restored!.TakenOver is null ? "the only" : "the first"
            )} control-plane node of the cluster again, from
            {backup.Display}:{PointInTimeOf(backup)}
              authority   {BundleSignerDescription.Of(backup.Bundle.Origin)}
              Kubernetes  {spec.Version}{Trial(spec)}, etcd {spec.EtcdVersion}
              endpoint    {spec.ControlPlaneEndpoint}{(
                old == spec.ControlPlaneEndpoint ? ", as it was: it must lead to this machine" : $", before {old}"
            )}
              etcd        epoch {record.Restored.Epoch}; revision {revision} becomes {highest
                + RestoredDirBuilder.Bump}, and earlier revisions count as compacted
              revision    {record.Restored.LastRevision + 1} of the control plane
              image       {spec.Images.Cpctl}
              {TakenOut(record.Restored.TakenOver, facts)}{Off(record.Restored.TakenOver)}
              workers     {Names([.. workers[false]])}{Replaced([.. workers[true]])}{Backups(spec.Backup)}{Patched(record)}
            Not restored: addresses of API servers, leases and objects with a lease (Events), unfinished requests to nodes, alarms.{new IndentedText(
                ExternalClusterRestorePlanText.LeftOut(backup.Bundle.Report.Snapshot?.Database.Modes ?? []),
                0
            )}
            """
        );
    }

    /// <summary>The restore plan's lines with the requested point in time, and the warnings about that time.</summary>
    public static IndentedText PointInTimeOf(OpenedBackup backup) =>
        new(
            (backup.Bundle.Moment is { } pointInTime ? $"\nmoment      {pointInTime.Derivation}" : "")
                + string.Concat(backup.Warnings.Select(warning => $"\nWARNING     {warning}")),
            2
        );

    /// <summary>Says until when and why the restore pauses backups; null if none run by themselves.</summary>
    public static string? Pause(BackupSpec? backup) =>
        backup is { Schedule: not null } or { Drill: not null } or { Continuous: not null }
            ? "paused until `cpctl backup resume`: the old cluster may still write to the same destination"
            : null;

    private static string Trial(ControlPlaneSpec spec) =>
        spec.TrialVersion() is { } version ? $", emulated by {version} until `cpctl upgrade commit` or `cpctl upgrade undo`" : "";

    private static string TakenOut(ReplacedCluster? old, ControlPlaneInSnapshot facts) =>
        old is null
            ? $"taken out   {Names(facts.ControlPlaneNodes)}: to add a node again, run `cpctl reset` and `cpctl join` on it"
            : $"taken over  {string.Join(", ", old.Running)}: they serve until this machine does, then archive their etcd data and join; "
                + $"writes since the backup are lost to the cluster";

    private static IndentedText Replaced(IReadOnlyList<ControlPlaneNode> workers) =>
        new(
            workers.Count == 0
                ? ""
                : TerminalLine.Of(
                    $"\nreplaced    the worker {Names(workers)}, which has this name or address. If it is another machine, reset it"
                ),
            2
        );

    private static IndentedText Off(ReplacedCluster? old) =>
        new(
            old is null or { Off.Count: 0 }
                ? ""
                : TerminalLine.Of($"\noff         {string.Join(", ", old.Off)}: they do the same when they boot"),
            2
        );

    private static IndentedText Backups(BackupSpec? backup) => new(Pause(backup) is { } pause ? $"\nbackups     {pause}" : "", 2);

    private static IndentedText Patched(SavedBootstrapSettings record)
    {
        if (record.Restored!.Patch is null)
            return new("", 0);
        var lines = RestorePatch.Differences(record.Given.Spec, record.ControlPlane.Spec).DefaultIfEmpty("nothing differs from the backup");
        return new($"\npatched     {string.Join("\n            ", lines)}", 2);
    }

    private static string Names(IReadOnlyList<ControlPlaneNode> nodes) =>
        nodes.Count == 0 ? "none" : string.Join(", ", nodes.Select(node => node.Metadata.Name));
}
