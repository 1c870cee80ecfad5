using Cpctl.Api.Contract;
using Cpctl.Bootstrap.Join.Phases;
using Cpctl.Bootstrap.Preflight;
using Cpctl.Bootstrap.Preflight.Checks;
using Cpctl.NodeLocal;
using Cpctl.NodeLocal.Phases;

namespace Cpctl.Bootstrap.Join;

/// <summary>
/// Runs the phases that join a bare machine to a cluster. Until the cluster admits the node, only keys in a staging folder are written, and
/// a rejection removes them.
/// </summary>
public sealed class JoinSequence(JoinContext joining)
{
    public async Task RunAsync(IPhaseProgress progress, CancellationToken cancellationToken)
    {
        try
        {
            // Skip preflight when cpctl adopts a running kubeadm node: preflight expects a bare machine, and `cpctl adopt` has checked it.
            if (!joining.Input.IsAdoption)
                await PhaseRunner.ShowAsync(JoinPhaseNames.Preflight, progress, () => CheckAsync(progress, cancellationToken));
            IPhase[] phases = [new VerifyServerCaPhase(joining), new IdentityPhase(joining)];
            foreach (var phase in phases)
                await PhaseRunner.ShowAsync(phase.Name, progress, () => phase.RunAsync(progress, cancellationToken));
        }
        catch (CpctlException e) when (e.Code == ExitCode.BadInput && !JoinJournal.IsUnfinished(joining.Paths))
        {
            // Delete a rejected node's keys. After other errors, keep them: the cluster may already have bound the join token to them.
            joining.Staging.RemoveTraces();
            throw;
        }

        using var journal = new PhaseJournal(joining.Paths.JoinJournal, joining.Time);
        journal.Append(JoinPhaseNames.Identity, null, PhaseJournalState.Done);
        await new PhaseRunner(journal, progress).RunAsync(
            [
                new ClusterKeysPhase(joining),
                new CertificatesPhase(joining),
                new KubeletPhase(joining, journal),
                new WaitForJoinedAgentPhase(joining),
                new WaitForControlPlanePodsPhase(joining),
                new VerifyJoinPhase(joining),
            ],
            cancellationToken
        );

        // Remove the join's temporary keys last, because a resumed join needs them until the journal marks it as finished.
        joining.Staging.Remove();
    }

    /// <summary>Checks the machine, the cluster's identity and the token, and changes nothing.</summary>
    public async Task DryRunAsync(IPhaseProgress progress, CancellationToken cancellationToken)
    {
        await PhaseRunner.ShowAsync(JoinPhaseNames.Preflight, progress, () => CheckAsync(progress, cancellationToken));
        await PhaseRunner.ShowAsync(JoinPhaseNames.Trust, progress, () =>
            new VerifyServerCaPhase(joining).RunAsync(progress, cancellationToken)
        );
        await new IdentityPhase(joining).CheckAsync(cancellationToken);
    }

    private async Task CheckAsync(IPhaseProgress progress, CancellationToken cancellationToken)
    {
        var subject = JoinPreflightInput.Subject(joining.Input.Node, joining.IsWorker, joining.Paths) with
        {
            Ignored = joining.Input.Ignored,
        };
        // Skip the cgroup driver check here. The cluster's spec sets the driver, so ClusterKeysPhase runs the check once it has the spec.
        var checks = PreflightRunner.Standard(joining.Host, joining.Cri, joining.Time).Without(CgroupDriverCheck.Definition);
        var report = await checks.RunAsync(subject, cancellationToken);
        foreach (var warning in report.Warnings)
            progress.Warn($"{warning.What} ({warning.Remedy})");
        report.ThrowIfBlocked();
    }
}
