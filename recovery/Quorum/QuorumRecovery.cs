using System.Security.Cryptography;
using Cpctl.Api.Contract;
using Cpctl.Api.Contract.Text;
using Cpctl.Api.Node;
using Cpctl.Api.Node.Cri;
using Cpctl.Bootstrap.Host;
using Cpctl.Bootstrap.Members;
using Cpctl.Bootstrap.Sequence;
using Cpctl.Etcd.Launch;
using Cpctl.Pki.Signers;
using Cpctl.Recovery.Restore;

namespace Cpctl.Recovery.Quorum;

/// <summary>
/// <c>cpctl recover quorum</c>: reports the situation and, when confirmed, recovers. Resumes or aborts an unfinished recovery.
/// </summary>
public sealed class QuorumRecovery(NodeServices services, IUserDialog dialog)
{
    /// <returns>The message for the user.</returns>
    /// <exception cref="CpctlException">Bad input (2), refused (3), or a phase failed (1).</exception>
    public async Task<string> RunAsync(RecoverArguments arguments, CancellationToken cancellationToken)
    {
        using var etcd = NodeEtcdAccess.Open(services);
        var node = NodeIdentity.TryLoad(services.Paths)!;
        using var only = NodeWorkLock.Take(services.Paths);
        var record = RecoveryRecord.TryLoad(services.Paths);
        if (InPlaceRecord.TryLoad(services.Paths) is { } begun)
            throw begun.UnfinishedError();
        if (arguments.Abort)
            return await AbortAsync(record, node, cancellationToken);
        if (AbortMarker.Objection(new RecoveryFiles(services.Paths), "the recovery", "cpctl recover quorum --abort") is { } givenUp)
            throw givenUp;
        var reader = new SituationReader(services.Paths, node, etcd.Pool, services.Time);
        var acts = arguments is { Yes: true, DryRun: false };
        if (record is not null && !acts)
            return Unfinished(record);
        await WarnOfKmsAsync(cancellationToken);
        if (record is null)
        {
            var situation = await reader.ReadAsync(cancellationToken);
            if (QuorumRule.Objection(situation, arguments.Order) is { } refusal)
                throw refusal;
            if (!acts)
                return RecoverPlanText.Of(situation, services.Paths.EtcdDataDirectory) + "\n";
            record = Begin(situation);
        }

        using var cri = new CriClient(services.Paths.RuntimeSocket, services.Time);
        var sequence = new RecoverSequence(services, cri, reader);
        return await dialog.ShowAsync(
            RecoverPhaseNames.All,
            progress => sequence.RunAsync(record, node, progress, cancellationToken),
            cancellationToken
        );
    }

    /// <summary>Reports whether this node could recover the cluster, and how new its data is. Changes nothing.</summary>
    public async Task<Survivor> AssessAsync(CancellationToken cancellationToken)
    {
        var none = new Survivor(0, 0, [], Objection: null, IsResumed: false)
        {
            Epoch = MemberIdentity.TryLoad(services.Paths.MembershipFile)?.Epoch ?? 1,
        };
        if (RecoveryRecord.TryLoad(services.Paths) is not null)
            return none with { IsResumed = true };
        using var etcd = NodeEtcdAccess.Open(services);
        var reader = new SituationReader(services.Paths, NodeIdentity.TryLoad(services.Paths)!, etcd.Pool, services.Time);
        try
        {
            var situation = await reader.ReadAsync(cancellationToken);
            var objection = QuorumRule.Objection(situation, new RecoverArguments(false, [], true, false).Order);
            return none with
            {
                Term = situation.Log.LastTerm,
                Index = situation.Log.LastIndex,
                Absent = situation.Absent,
                Objection = objection?.Message,
            };
        }
        catch (CpctlException e) when (e.InnerException is IOException or InvalidDataException)
        {
            return none with { Damage = e.Message };
        }
    }

    /// <summary>
    /// Warns of a missing KMS plugin. It is not an error, because the plugin may be a pod that starts only once the API is back.
    /// </summary>
    private async Task WarnOfKmsAsync(CancellationToken cancellationToken)
    {
        try
        {
            if (
                SignerSet.TryLoad(services.Paths) is { } signers
                && await KmsAvailability.MissingAsync(signers.Encryption, services.Time, cancellationToken) is { } missing
            )
            {
                dialog.Warn($"{missing}. Until it answers, the API server is not ready and reads no Secrets.");
            }
        }
        catch (CryptographicException)
        {
            // The agent repairs damaged signers once the API is back.
        }
    }

    private async Task<string> AbortAsync(RecoveryRecord? record, NodeIdentity node, CancellationToken cancellationToken) =>
        record is null
            ? "Nothing to do: there is no unfinished recovery on this node.\n"
            : await new AbortSequence(services, node, dialog).RunAsync(
                record.Token,
                (recovery, progress, token) => new RecoverAbort(recovery).RunAsync(progress, token),
                "The recovery is aborted. The node's etcd, API server, operator and agent start again with their previous state.",
                cancellationToken
            );

    private string Unfinished(RecoveryRecord record) =>
        TerminalLine.Of(
            $"""
            A recovery was started at {Rfc3339.Seconds(
                record.BegunAt
            )} and is not finished. Its journal is {services.Paths.RecoveryJournal}.
            Nothing was changed. To continue: cpctl recover quorum --yes. To abort: cpctl recover quorum --abort

            """
        );

    private RecoveryRecord Begin(QuorumSituation situation) =>
        new(
            InitialClusterToken.Create(),
            MemberIdentity.TryLoad(services.Paths.MembershipFile)?.Epoch ?? 1,
            situation.Absent,
            [.. situation.Others.Select(voter => new OtherVoter(voter.Name, voter.ClientUrls, voter.PeerUrls))],
            services.Time.GetUtcNow()
        );
}

/// <summary>What a control-plane node can contribute to the recovery of a quorum.</summary>
/// <param name="Term">The Raft term of the last entry in the node's log.</param>
/// <param name="Index">The index of that entry.</param>
/// <param name="Absent">The voters that do not answer the node.</param>
/// <param name="Objection">Why the node would refuse the recovery; null if it would not.</param>
/// <param name="IsResumed">Whether the node has an unfinished recovery. The other values are then empty.</param>
public sealed record Survivor(ulong Term, ulong Index, IReadOnlyList<string> Absent, string? Objection, bool IsResumed)
{
    /// <summary>Every restore and recovery starts a new epoch, in which Raft's terms begin again.</summary>
    public long Epoch { get; init; } = 1;

    /// <summary>Why the node's data can't be read; null if it can.</summary>
    public string? Damage { get; init; }
}
