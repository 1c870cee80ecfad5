using Cpctl.Bootstrap.Install;
using Cpctl.NodeLocal;
using Cpctl.NodeLocal.Phases;

namespace Cpctl.Recovery.Restore;

/// <summary>The phase of a restore that starts the operator, once the API objects are those of the restored cluster.</summary>
internal sealed class StartOperatorPhase(InstallContext installation) : IPhase
{
    private const string Step = "files";

    public string Name => RestorePhaseNames.Operator;

    public Task RunAsync(IPhaseProgress progress, CancellationToken cancellationToken)
    {
        // Write the operator's manifest only once; afterwards the agent manages it.
        if (!installation.Journal.IsDone(Name, Step))
        {
            FirstNodeFiles
                .Of(installation.Spec, installation.Identity, installation.Paths, installation.Record.Restored, installation.SourcedFiles)
                .WriteOperator(installation.Paths);
            installation.Journal.Append(Name, Step, PhaseJournalState.Done);
        }

        return Task.CompletedTask;
    }
}
