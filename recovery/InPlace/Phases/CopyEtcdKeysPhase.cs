using Cpctl.Api.Contract;
using Cpctl.Api.Contract.Configuration;
using Cpctl.Bootstrap.Install;
using Cpctl.Etcd.Client;
using Cpctl.Etcd.Database;
using Cpctl.NodeLocal;
using Cpctl.NodeLocal.Phases;
using Cpctl.Recovery.Quorum;
using Cpctl.Recovery.Restore.Present;

namespace Cpctl.Recovery.InPlace.Phases;

/// <summary>
/// The phase of an in-place restore that starts the new etcd and copies in the saved keys that are not rolled back, such as Nodes. No API
/// server runs yet. The ControlPlane object is written last, because other nodes recognize the cluster by it.
/// </summary>
internal sealed class CopyEtcdKeysPhase(RecoveryContext recovery, InPlaceRestoreRequest order) : IPhase
{
    private const int Parallel = 8;
    private static readonly TimeSpan Limit = TimeSpan.FromMinutes(5);

    public string Name => InPlacePhaseNames.Objects;

    public async Task RunAsync(IPhaseProgress progress, CancellationToken cancellationToken)
    {
        // Skip this phase if the keys were already copied, because API servers may have changed them since then.
        if (File.Exists(recovery.Files.Filled))
            return;
        new StoppedManifests(recovery.Paths, recovery.Files).PutBack(ComponentNames.Etcd);
        using var etcd = EtcdConnection.Connect(EtcdConnection.LocalUrl, recovery.Paths);
        await recovery
            .Wait(ComponentNames.Etcd)
            .UntilAsync(
                "the new etcd to serve",
                Limit,
                async token =>
                    await EtcdConnection.FaultAsync(etcd.Member, token) is null
                        ? null
                        : await recovery.DescribeAsync(ComponentNames.Etcd, token),
                progress.Report,
                "Correct the problem that its log shows, then run the same command again.",
                cancellationToken
            );
        try
        {
            await FillAsync(etcd.Member, RetainedKeyValues.Load(recovery.Files.Present), cancellationToken);
        }
        catch (EtcdException e)
        {
            throw new CpctlException(
                ExitCode.Failed,
                "the unchanged objects could not be written to the new etcd",
                e.Message,
                "Run the same command again.",
                e
            );
        }

        AtomicFile.Write(recovery.Files.Filled, "", FileModes.Secret);
    }

    private async Task FillAsync(EtcdMemberClient etcd, RetainedKeyValues present, CancellationToken cancellationToken)
    {
        var status = await etcd.StatusAsync(cancellationToken);
        if (status.ClusterId != recovery.Member.ClusterId)
        {
            throw new CpctlException(
                ExitCode.Failed,
                "another etcd answers on this node",
                $"it is of cluster {MemberId.ToText(status.ClusterId)}",
                "Stop it, then run the same command again."
            );
        }
        var options = new ParallelOptions { MaxDegreeOfParallelism = Parallel, CancellationToken = cancellationToken };
        foreach (var folder in RetainedEtcdKeys.Folders.Concat(ObjectsKeptOnRestore.Overlaid))
        {
            await System.Threading.Tasks.Parallel.ForEachAsync(
                present.Values.Where(value => value.Key.StartsWith(folder, StringComparison.Ordinal)),
                options,
                async (value, token) => await etcd.PutAsync(value.Key, value.Value, token)
            );
        }

        foreach (var component in ForcedRestartLease.Components)
        {
            await etcd.PutAsync(
                ForcedRestartLease.Key(component),
                ForcedRestartLease.Value(component, Guid.NewGuid(), recovery.Time.GetUtcNow()),
                cancellationToken
            );
        }

        await etcd.PutAsync(
            WellKnownEtcdKeys.ControlPlane,
            InPlaceControlPlaneMerger.Merge(
                present.Values[WellKnownEtcdKeys.ControlPlane],
                order.ControlPlane,
                recovery.Member,
                order.Record.Epoch,
                order.Record.Versions is var (kubernetes, version) ? new RestoreVersionRollback(kubernetes, version) : null
            ),
            cancellationToken
        );
        recovery.Record(Name, "filled", $"{present.Values.Count} keys");
    }
}
