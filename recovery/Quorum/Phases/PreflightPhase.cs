using Cpctl.Bootstrap.Members;
using Cpctl.NodeLocal.Phases;

namespace Cpctl.Recovery.Quorum.Phases;

/// <summary>
/// The first phase of a quorum recovery. It checks the other etcd members again, since the plan may be minutes old when the user confirms
/// it, and then records the confirmation.
/// </summary>
/// <param name="check">Throws if the other members are back; nothing is recorded then.</param>
internal sealed class PreflightPhase(RecoveryContext recovery, SavedRecoverySettings record, Func<CancellationToken, Task> check) : IPhase
{
    public string Name => RecoverPhaseNames.Preflight;

    public async Task RunAsync(IPhaseProgress progress, CancellationToken cancellationToken)
    {
        if (!recovery.Files.IsRebuilt)
            await check(cancellationToken);
        record.Save(recovery.Paths);
        recovery.Record(Name, "confirmed", $"as off: {(record.AbsentAreOff.Count == 0 ? "none" : string.Join(", ", record.AbsentAreOff))}");
    }
}
