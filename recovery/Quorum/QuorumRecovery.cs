using System.Security.Cryptography;
using Cpctl.Api.Contract;
using Cpctl.Api.Contract.Text;
using Cpctl.Bootstrap.Members;
using Cpctl.Etcd.Launch;
using Cpctl.NodeLocal;
using Cpctl.NodeLocal.Cri;
using Cpctl.NodeLocal.Host;
using Cpctl.NodeLocal.Phases;
using Cpctl.Pki.Signers;
using Cpctl.Recovery.Planning;
using Cpctl.Recovery.Restore;

namespace Cpctl.Recovery.Quorum;

/// <summary>
/// <c>cpctl recover quorum</c>: reports the situation and, when confirmed, recovers. Resumes or aborts an unfinished recovery.
/// </summary>
public sealed class QuorumRecovery(NodeServices services, IUserDialog dialog)
{
    private long Epoch => MemberIdentity.TryLoad(services.Paths.MembershipFile)?.Epoch ?? 1;

    /// <returns>The message for the user.</returns>
    /// <exception cref="CpctlException">Exit code 1: a phase failed; 2: bad input; 3: the recovery is refused.</exception>
    public async Task<string> RunAsync(QuorumRecoveryArguments arguments, CancellationToken cancellationToken)
    {
        using var etcd = NodeEtcdAccess.Open(services);
        var node = NodeIdentity.TryLoad(services.Paths)!;
        using var only = NodeOperationLock.Take(services.Paths);
        var reader = new QuorumObserver(services.Paths, node, etcd.Pool, services.Time);
        var files = new RecoveryFiles(services.Paths);
        var rebuilt = files.IsRebuilt ? await reader.ReadAsync(cancellationToken) : null;
        var isLostAgain = rebuilt is not null && QuorumRecoveryRule.IsLostAgain(rebuilt);
        var record = isLostAgain ? null : SavedRecoverySettings.TryLoad(services.Paths);
        if (!isLostAgain && InPlaceRestoreRecord.TryLoad(services.Paths) is { } begun)
            throw begun.UnfinishedError();
        if (arguments.Abort)
            return await AbortAsync(record, node, cancellationToken);
        if (AbortMarker.Objection(files, "the recovery", "cpctl recover quorum --abort") is { } givenUp)
            throw givenUp;
        var acts = arguments is { Yes: true, DryRun: false };
        if (record is not null && !acts)
            return Unfinished(record);
        await WarnOfKmsAsync(cancellationToken);
        if (record is null)
        {
            var situation = rebuilt ?? await reader.ReadAsync(cancellationToken);
            if (QuorumRecoveryRule.Objection(situation, arguments.Order) is { } refusal)
                throw refusal;
            var content = EtcdDataSummary.TryRead(services.Paths.EtcdDataDirectory, cancellationToken);
            var options = await new NodeRecoveryOptionComparer(services.Paths, node, services.Time).JudgeAsync(
                SurvivorOf(situation, content),
                content?.Backup,
                cancellationToken
            );
            var weighed = QuorumRecoveryPlanText.Of(options, services.Time.GetUtcNow());
            if (!acts)
                return QuorumRecoveryPlanText.Of(situation, services.Paths.EtcdDataDirectory, weighed) + "\n";
            dialog.Note(weighed);
            if (isLostAgain)
                files.Delete();
            record = Begin(situation, options);
        }

        using var cri = new CriClient(services.Paths.RuntimeSocket, services.Time);
        var sequence = new QuorumRecoverySequence(services, cri, reader);
        return await dialog.ShowAsync(
            RecoverPhaseNames.All,
            progress => sequence.RunAsync(record, node, progress, cancellationToken),
            cancellationToken
        );
    }

    /// <summary>Reports whether this node could recover the cluster, and how new its data is. Changes nothing.</summary>
    public async Task<SurvivingMember> AssessAsync(CancellationToken cancellationToken)
    {
        var content = EtcdDataSummary.TryRead(services.Paths.EtcdDataDirectory, cancellationToken);
        using var etcd = NodeEtcdAccess.Open(services);
        var reader = new QuorumObserver(services.Paths, NodeIdentity.TryLoad(services.Paths)!, etcd.Pool, services.Time);
        var begun = SavedRecoverySettings.TryLoad(services.Paths);

        // Until the data is rebuilt, the data directory may be half replaced, which is no damage.
        if (begun is not null && !new RecoveryFiles(services.Paths).IsRebuilt)
            return Resumed(begun, content);

        try
        {
            var situation = await reader.ReadAsync(cancellationToken);
            var damage = QuorumRecoveryRule.Damage(situation, isDatabaseReadable: content is not null);
            if (begun is not null && damage is null && !QuorumRecoveryRule.IsLostAgain(situation))
                return Resumed(begun, content);

            return SurvivorOf(situation, content) with
            {
                Damage = damage,
            };
        }
        catch (CpctlException e) when (e.InnerException is IOException or InvalidDataException)
        {
            return new(0, 0, [], Objection: null, IsResumed: false) { Epoch = Epoch, Damage = e.Message };
        }
    }

    /// <summary>What the user can do about an unfinished recovery.</summary>
    internal static string WaysOn(NodePaths paths) =>
        new RecoveryFiles(paths).IsRebuilt
            ? "Its data is in place, so finishing it loses nothing, even if the cluster serves: cpctl recover quorum --yes"
            : "To continue: cpctl recover quorum --yes. To abort: cpctl recover quorum --abort";

    private SurvivingMember Resumed(SavedRecoverySettings begun, EtcdDataSummary? content) =>
        new(content?.Log.LastTerm ?? 0, content?.Log.LastIndex ?? 0, begun.AbsentAreOff, Objection: null, IsResumed: true)
        {
            Epoch = Epoch,
            LastWrite = content?.LastWrite,
        };

    private SurvivingMember SurvivorOf(QuorumLossAssessment situation, EtcdDataSummary? content) =>
        new(
            situation.Log.LastTerm,
            situation.Log.LastIndex,
            situation.Absent,
            QuorumRecoveryRule.Objection(situation, new QuorumRecoveryConfirmation(IsConfirmed: false, []))?.Message,
            IsResumed: false
        )
        {
            Epoch = Epoch,
            LastWrite = content?.LastWrite,
            Present = [.. situation.OtherSurvivors.Select(voter => voter.Name)],
            SeesQuorum = QuorumRecoveryRule.NotNeeded(situation) is not null,
            HasNoVote = !situation.Voters.Any(voter => voter.IsThisNode),
        };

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
            // Ignore a damaged file of CAs and keys: the agent repairs it once the API is back.
        }
    }

    private async Task<string> AbortAsync(SavedRecoverySettings? record, NodeIdentity node, CancellationToken cancellationToken) =>
        record is null
            ? "Nothing to do: there is no unfinished recovery on this node.\n"
            : await new RecoveryAbortSequence(services, node, dialog).RunAsync(
                record.Token,
                (recovery, progress, token) => new QuorumRecoveryAbort(recovery).RunAsync(progress, token),
                "The recovery is aborted. The node's etcd, API server, operator and agent start again with their previous state.",
                cancellationToken
            );

    private string Unfinished(SavedRecoverySettings record) =>
        TerminalLine.Of(
            $"""
            A recovery was started at {Rfc3339.Seconds(
                record.BegunAt
            )} and is not finished. Its journal is {services.Paths.RecoveryJournal}.
            Nothing was changed. {WaysOn(services.Paths)}

            """
        );

    private SavedRecoverySettings Begin(QuorumLossAssessment situation, RecoveryDecision options) =>
        new(
            InitialClusterToken.Create(),
            Epoch,
            situation.Absent,
            [.. situation.Others.Select(voter => new OtherEtcdVoter(voter.Name, voter.ClientUrls, voter.PeerUrls))],
            services.Time.GetUtcNow()
        )
        {
            PausesBackups = QuorumRecoveryRule.PausesBackups(options),
        };
}
