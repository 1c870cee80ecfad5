using Cpctl.Api.Contract;
using Cpctl.Api.Contract.Configuration;
using Cpctl.Api.Contract.Resources;
using Cpctl.Bootstrap.Install;
using Cpctl.Etcd.Client;
using Cpctl.Etcd.Database;
using Cpctl.Etcd.Membership;
using Cpctl.NodeLocal;
using Cpctl.NodeLocal.Phases;
using Cpctl.Pki.Joining;
using Cpctl.Pki.Sealing;
using Cpctl.Recovery.Restore.Present;

namespace Cpctl.Recovery.Restore.TakeOver;

/// <summary>
/// The phase of a restore that moves the nodes of the still-running old cluster to the restored cluster. It copies the nodes' API objects,
/// then signals the nodes to switch. The old cluster serves until that signal, so an earlier interruption does not harm it.
/// </summary>
internal sealed class TakeOverNodesPhase(InstallContext installation, OpenedBackup backup, ReplacedCluster old, EtcdClientPool pool)
    : IPhase
{
    private const string Nodes = "nodes";
    private const string SignalStep = "told";

    public string Name => RestorePhaseNames.TakeOver;

    private string Own => EtcdUrls.Client(installation.Record.NodeIp);

    public async Task RunAsync(IPhaseProgress progress, CancellationToken cancellationToken)
    {
        if (old.Off.Count > 0)
            progress.Warn($"{string.Join(", ", old.Off)} did not answer: they yield and join when they boot.");
        if (installation.Journal.IsDone(Name, SignalStep))
            return;
        var wasTelling = installation.Journal.Last(Name, SignalStep) is not null;
        var steps = new OldEtcdStepRunner(installation, old, pool, Name, Own);

        // Copy the nodes first: an agent whose node is missing from the API leaves the cluster.
        if (
            await steps.RunAsync(Nodes, TakeNodesAsync, progress, cancellationToken)
            && await steps.RunAsync(SignalStep, SignalAsync, progress, cancellationToken)
        )
        {
            return;
        }
        if (wasTelling)
        {
            // This is no error: nodes stop the old etcd when they switch clusters. The rejoin phase reports nodes that have not switched.
            progress.Report(
                "the old cluster's etcd no longer answers: an earlier run was interrupted while its nodes were being told to yield"
            );
            return;
        }

        progress.Warn(
            $"The old cluster's etcd no longer answers, so {string.Join(", ", old.Running)} could not be told to yield. "
                + "Keep them off, or run `cpctl reset` on them and join them again. Delete the Nodes of machines that do not return."
        );
    }

    /// <summary>
    /// Copies the Nodes, and the objects and settings that grant access, from the old cluster's etcd to the restored etcd.
    /// </summary>
    private async Task<bool> TakeNodesAsync(EtcdMemberClient from, CancellationToken cancellationToken)
    {
        string[] folders =
        [
            .. TakeOverEtcdKeys.Folders,
            .. ObjectsKeptOnRestore.Revocable,
            .. ObjectsKeptOnRestore.Overlaid,
            WellKnownEtcdKeys.ControlPlane,
        ];
        var values = (await EtcdKeyValues.ReadAsync(from, folders, cancellationToken)).Values;
        var own = pool.At(Own);
        if (values.GetValueOrDefault(WellKnownEtcdKeys.Signers) is { } signers)
        {
            await own.PutAsync(WellKnownEtcdKeys.Signers, signers, cancellationToken);
            using var key = SealingKey.LoadOrCreate(installation.Paths);
            if (
                !await new SignersSecretStore(installation.Api).PutAsync(
                    installation.Signers,
                    installation.Record.NodeName,
                    key.PublicKey,
                    cancellationToken
                )
            )
            {
                throw new CpctlException(
                    ExitCode.Failed,
                    "the cluster's keys are being rotated",
                    "the nodes that must yield have received new keys in the meantime",
                    "Run the same command again."
                );
            }
        }

        var backupKeys = SecurityObjectHashes.Read(backup.Bundle.Snapshot, cancellationToken).Hashes.Keys;
        var created = new Dictionary<string, long>(StringComparer.Ordinal);
        await EtcdKeyValues.VisitAsync(
            own,
            [WellKnownEtcdKeys.Nodes, WellKnownEtcdKeys.ControlPlaneNodes],
            EtcdKeyValues.Page,
            value => created[value.Key] = value.CreateRevision,
            cancellationToken
        );
        var machine = (installation.Record.NodeName, installation.Record.NodeIp);
        foreach (var write in TakeOverEtcdKeys.Writes(backup.Facts.Workers, backupKeys, created, values, machine))
            await write.ApplyAsync(own, cancellationToken);

        // Copy the old cluster's access settings into the restored ControlPlane; retry if the operator changes its status meanwhile.
        var (present, patch) = (values[WellKnownEtcdKeys.ControlPlane], installation.Record.Restored!.Patch);
        while (
            await own.GetAsync(WellKnownEtcdKeys.ControlPlane, cancellationToken) is { } stored
            && TakeOverSettingsMerger.Merge(stored.Value.Span, present, patch) is { } merged
        )
        {
            await own.PutIfUnchangedAsync(WellKnownEtcdKeys.ControlPlane, merged, stored.ModRevision, cancellationToken);
        }

        return true;
    }

    /// <returns>Whether the signal to switch clusters was written to the old ControlPlane; false after a conflicting write.</returns>
    private Task<bool> SignalAsync(EtcdMemberClient member, CancellationToken cancellationToken)
    {
        var successor = new ReplacementClusterInfo(
            installation.Record.Restored!.Epoch,
            Own,
            installation.Node.Endpoint(ComponentPorts.ApiServer)
        );
        return ControlPlaneAnnotator.TrySetAsync(member, ReplacementClusterInfo.Annotation, successor.ToText(), cancellationToken);
    }
}
