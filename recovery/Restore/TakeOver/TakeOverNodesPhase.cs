using System.Text;
using System.Text.Json.Nodes;
using Cpctl.Api.Contract;
using Cpctl.Api.Contract.Configuration;
using Cpctl.Api.Contract.Resources;
using Cpctl.Bootstrap.Install;
using Cpctl.Etcd.Client;
using Cpctl.Etcd.Database;
using Cpctl.Etcd.Membership;
using Cpctl.KubeClient.Resilience;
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
    private static readonly TimeSpan Limit = TimeSpan.FromSeconds(30);

    public string Name => RestorePhaseNames.TakeOver;

    private string Own => EtcdUrls.Client(installation.Record.NodeIp);

    public async Task RunAsync(IPhaseProgress progress, CancellationToken cancellationToken)
    {
        if (old.Off.Count > 0)
            progress.Warn($"{string.Join(", ", old.Off)} did not answer: they yield and join when they boot.");
        if (installation.Journal.IsDone(Name, SignalStep))
            return;
        var wasTelling = installation.Journal.Last(Name, SignalStep) is not null;
        pool.Refresh();

        // Copy the nodes first: an agent whose node is missing from the API leaves the cluster.
        if (
            await StepAsync(Nodes, TakeNodesAsync, progress, cancellationToken)
            && await StepAsync(SignalStep, SignalAsync, progress, cancellationToken)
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
                + "Keep them off, or run `cpctl reset` on them and join them again."
        );
    }

    /// <returns>False if no etcd member of the old cluster completed the step within the time limit.</returns>
    private async Task<bool> StepAsync(
        string step,
        Func<EtcdMemberClient, CancellationToken, Task<bool>> attempt,
        IPhaseProgress progress,
        CancellationToken cancellationToken
    )
    {
        if (installation.Journal.IsDone(Name, step))
            return true;
        var started = installation.Time.GetTimestamp();
        while (installation.Time.GetElapsedTime(started) < Limit)
        {
            foreach (var url in old.Members)
            {
                try
                {
                    if (!await IsOldAsync(pool.At(url), cancellationToken))
                        continue;
                    if (installation.Journal.Last(Name, step) is null)
                        installation.Journal.Append(Name, step, PhaseJournalState.Started, url);
                    if (!await attempt(pool.At(url), cancellationToken))
                        continue;
                    installation.Journal.Append(Name, step, PhaseJournalState.Done, url);
                    return true;
                }
                catch (EtcdException e)
                {
                    progress.Report($"{step}: {e.Message}");
                }
            }

            await Task.Delay(Polling.Interval, installation.Time, cancellationToken);
        }

        return false;
    }

    /// <summary>
    /// Whether an etcd member still belongs to the old cluster. Compares cluster ids, because a node that has joined the restored cluster
    /// responds at the same address.
    /// </summary>
    private async Task<bool> IsOldAsync(EtcdMemberClient member, CancellationToken cancellationToken) =>
        (await member.StatusAsync(cancellationToken)).ClusterId != (await pool.At(Own).StatusAsync(cancellationToken)).ClusterId;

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
        var machine = (installation.Record.NodeName, installation.Record.NodeIp);
        foreach (var (key, value, overwrites) in TakeOverEtcdKeys.Writes(backup.Facts.Workers, backupKeys, values, machine))
        {
            if (value is null)
                await own.DeleteAsync(key, cancellationToken);
            else if (overwrites)
                await own.PutAsync(key, value, cancellationToken);
            else
                await own.PutIfUnchangedAsync(key, value, 0, cancellationToken);
        }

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
    private async Task<bool> SignalAsync(EtcdMemberClient member, CancellationToken cancellationToken)
    {
        var successor = new ReplacementClusterInfo(
            installation.Record.Restored!.Epoch,
            Own,
            installation.Node.Endpoint(ComponentPorts.ApiServer)
        );
        if (
            await member.GetAsync(WellKnownEtcdKeys.ControlPlane, cancellationToken) is not { } stored
            || StrictJson.Parse(stored.Value.Span) is not JsonObject controlPlane
        )
        {
            return false;
        }
        var metadata = controlPlane["metadata"]!.AsObject();
        if (metadata["annotations"] is not JsonObject annotations)
            metadata["annotations"] = annotations = [];
        annotations[ReplacementClusterInfo.Annotation] = successor.ToText();
        return (
            await member.PutIfUnchangedAsync(
                WellKnownEtcdKeys.ControlPlane,
                Encoding.UTF8.GetBytes(controlPlane.ToJsonString() + "\n"),
                stored.ModRevision,
                cancellationToken
            )
        ).Succeeded;
    }
}
