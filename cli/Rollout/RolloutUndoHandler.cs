using Cpctl.Agent.LocalApi;
using Cpctl.Cli.Terminal;
using Cpctl.NodeLocal;

namespace Cpctl.Cli.Rollout;

/// <summary>
/// <c>cpctl rollout undo</c>: asks this node's agent for the rollback directly, because a request through the API needs a working operator.
/// </summary>
internal sealed class RolloutUndoHandler(NodePaths paths, CliConsole console)
{
    public async Task UndoAsync(bool dryRun, CancellationToken cancellationToken)
    {
        using var agent = new AgentSocketClient(paths);
        var before = await agent.StatusAsync(cancellationToken);
        await agent.UndoAsync(dryRun, cancellationToken);
        var (node, revision) = (before.Node.Metadata.Name, before.Node.Status?.CurrentRevision);
        await console.Out.WriteLineAsync(
            dryRun
                ? $"{node} would return from revision {revision} to the previous one. Nothing was changed."
                : $"{node} returns from revision {revision} to the previous one; "
                    + "`cpctl status` shows the progress. Its operator then leads and applies the current spec"
        );
    }
}
