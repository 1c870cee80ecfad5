using Cpctl.Api.Contract.Text;
using Cpctl.Bootstrap.Join;
using Cpctl.Cli.Progress;
using Cpctl.Cli.Services;
using Cpctl.NodeLocal;
using Cpctl.NodeLocal.Cri;
using Cpctl.NodeLocal.Host;

namespace Cpctl.Cli.Join;

/// <summary><c>cpctl join</c>: adds this machine to a cluster, as a control-plane node or a worker.</summary>
internal sealed class JoinHandler(CliServices services)
{
    public async Task RunAsync(JoinArguments arguments, bool dryRun, CancellationToken cancellationToken)
    {
        var input = JoinInput.Parse(arguments, NodeNaming.From(arguments.NodeName, arguments.NodeIp, services.Host));
        if (
            JoinJournal.Finished(services.Paths) is { } finished
            && NodeIdentity.TryLoad(services.Paths) is { } identity
            && IsSame(identity, input)
        )
        {
            if (services.Host.IsRoot && !dryRun)
                new JoinKeyStagingFolder(services.Paths).Remove();
            await services.Console.Out.WriteLineAsync(
                $"This node ({identity.Name}) is already part of cluster {identity.ClusterId} at "
                    + $"{identity.Endpoint} since {ReadableTime.Minutes(finished.Time)}. Nothing to do."
            );
            return;
        }

        using var only = services.Host.IsRoot ? NodeOperationLock.Take(services.Paths) : null;
        using var cri = new CriClient(services.Paths.RuntimeSocket, services.Time);
        using var joining = new JoinContext(input, services.Paths, services.Host, cri, services.Time);
        var sequence = new JoinSequence(joining);
        await ProgressDisplaySelector.RunAsync(
            services.Console,
            services.Time,
            dryRun ? [JoinPhaseNames.Preflight, JoinPhaseNames.Trust] : JoinPhaseNames.All,
            progress => dryRun ? sequence.DryRunAsync(progress, cancellationToken) : sequence.RunAsync(progress, cancellationToken),
            cancellationToken
        );
        var (role, node) = (
            joining.IsWorker || joining.IsDemoted ? "a worker" : "a control-plane node",
            $"{input.Node.Name} ({input.Node.Ip})"
        );
        await services.Console.Out.WriteLineAsync(
            dryRun
                ? $"This machine is ready, and the token is valid. It would ask to become {role}: {node}. "
                    + "Only the join checks that the token is for this role, and that name and address are free. Nothing was changed."
                : $"This machine is now {role} of cluster {joining.Identity.ClusterId} at {joining.Identity.Endpoint}: {node}."
        );
    }

    private static bool IsSame(NodeIdentity identity, JoinInput input) =>
        identity.Name == input.Node.Name && identity.Ip == input.Node.Ip && identity.Role == input.Role;
}
