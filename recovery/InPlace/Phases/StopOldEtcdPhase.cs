using Cpctl.Api.Contract;
using Cpctl.Api.Contract.Configuration;
using Cpctl.Api.Contract.Status;
using Cpctl.Etcd.Client;
using Cpctl.Etcd.Database;
using Cpctl.Etcd.Membership;
using Cpctl.NodeLocal;
using Cpctl.NodeLocal.Phases;
using Cpctl.Recovery.Quorum;
using Cpctl.Recovery.Repair;

namespace Cpctl.Recovery.InPlace.Phases;

/// <summary>
/// The phase of an in-place restore that shuts the old etcd cluster down. It first removes the other members, so that this node's data
/// holds every acknowledged write. It then saves the keys that the restore does not roll back, and stops this node's member.
/// </summary>
/// <param name="recheck">Throws if the restore is no longer safe.</param>
internal sealed class StopOldEtcdPhase(RecoveryContext recovery, EtcdClientPool pool, Func<CancellationToken, Task> recheck) : IPhase
{
    private const string Remedy =
        "Run the same command again, or abort with `cpctl restore --in-place --abort`: "
        + "this node returns to its previous state, and removed nodes join again by themselves.";
    private static readonly TimeSpan Limit = TimeSpan.FromMinutes(5);
    private readonly string _own = EtcdUrls.Client(recovery.Node.Ip);
    private readonly EtcdClusterShrinker _fence = new(pool, EtcdUrls.Client(recovery.Node.Ip), EtcdUrls.Peer(recovery.Node.Ip));

    public string Name => InPlacePhaseNames.Fence;

    public async Task RunAsync(IPhaseProgress progress, CancellationToken cancellationToken)
    {
        if (recovery.Files.IsRebuilt || Directory.Exists(recovery.Files.Leaving) || recovery.HasNewData)
            return;
        var stop = new ComponentStopper(recovery);
        if (!File.Exists(recovery.Files.Present))
        {
            await new DisruptionLockRunner(new EtcdGateStore(pool), [_own], recovery.Time, Report).RunAsync(
                new DisruptionRequest(recovery.Node.Name, DisruptionKinds.Restore, MemberId.ToText(recovery.Member.ClusterId)),
                () => ShrinkAsync(stop, progress, cancellationToken),
                cancellationToken
            );
            var present = await ReadAsync(cancellationToken);
            DirectoryCreator.Ensure(recovery.Paths.RecoveryDirectory, FileModes.SecretDirectory);
            present.Save(recovery.Files.Present);
            recovery.Record(Name, "read", $"{present.Values.Count} keys stay as they are at revision {present.Revision}");
        }

        await stop.RunAsync(StoppedManifests.Order, progress, cancellationToken);

        Task Report(string text)
        {
            progress.Report(text);
            return Task.CompletedTask;
        }
    }

    private async Task ShrinkAsync(ComponentStopper stop, IPhaseProgress progress, CancellationToken cancellationToken)
    {
        await recheck(cancellationToken);

        // Find a missing ControlPlane before anything stops.
        _ = await ReadAsync(cancellationToken);

        // Stop the agent and the operator first, because they would add etcd members and manifests back.
        await stop.RunAsync([ComponentNames.Agent, ComponentNames.Operator], progress, cancellationToken);
        await CloseAsync(progress, cancellationToken);
        await stop.RunAsync([ComponentNames.ApiServer], progress, cancellationToken);

        // Remove the other members again, because another node's operator may have added one in the meantime.
        await CloseAsync(progress, cancellationToken);
    }

    private async Task<RetainedKeyValues> ReadAsync(CancellationToken cancellationToken)
    {
        try
        {
            var present = await RetainedKeyValues.ReadAsync(pool.At(_own), cancellationToken);
            return present.Values.ContainsKey(WellKnownEtcdKeys.ControlPlane)
                ? present
                : throw new CpctlException(
                    ExitCode.Refused,
                    "the ControlPlane object was deleted during the restore",
                    "the restore keeps its versions and keys, and could not be finished without it",
                    "Run `cpctl restore --in-place --abort`, apply your cluster file, and start the restore again."
                );
        }
        catch (EtcdException e)
        {
            throw new CpctlException(ExitCode.Failed, "the objects that stay unchanged could not be read", e.Message, Remedy, e);
        }
    }

    private Task CloseAsync(IPhaseProgress progress, CancellationToken cancellationToken) =>
        recovery.Polling.UntilAsync(
            "this node's member to be the only one of the old etcd cluster",
            Limit,
            async token =>
            {
                try
                {
                    return await AdvanceAsync(token);
                }
                catch (EtcdException e)
                {
                    return e.Message;
                }
            },
            progress.Report,
            Remedy,
            cancellationToken
        );

    /// <returns>Null once this node has the only etcd member; until then, a progress message.</returns>
    private async Task<string?> AdvanceAsync(CancellationToken cancellationToken)
    {
        switch (await _fence.TakeAsync(cancellationToken))
        {
            case ShrinkToSingleMemberStep.ShrinkCompleted:
                return null;
            case ShrinkToSingleMemberStep.LocalMemberNotVoter:
                throw new CpctlException(
                    ExitCode.Failed,
                    "this node's member was removed from etcd",
                    "somebody else removed it in the meantime",
                    "Run `cpctl restore --in-place --abort`, then start the restore on a node that is a member."
                );
            case ShrinkToSingleMemberStep.TakeLeadership lead:
                return $"moving leadership here from {lead.Name}";
            case ShrinkToSingleMemberStep.Remove remove:
                recovery.Record(Name, "removed", $"{remove.Name} ({MemberId.ToText(remove.MemberId)})");
                return $"removing {remove.Name} from etcd";
            case ShrinkToSingleMemberStep.Wait wait:
                return wait.Reason;
            default:
                throw new InvalidOperationException("an unknown step of the fence");
        }
    }
}
