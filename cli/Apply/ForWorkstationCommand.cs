using System.CommandLine;
using Cpctl.Cli.Progress;
using Cpctl.Cli.Services;
using Cpctl.Recovery.Quorum;
using Cpctl.Workstation.OnNode;

namespace Cpctl.Cli.Apply;

/// <summary>The commands that <c>cpctl apply</c> and <c>cpctl recover</c> run on a control-plane node.</summary>
internal static class ForWorkstationCommand
{
    public static Command Create(CliServices services)
    {
        var cluster = new Command("cluster", "Applies the request on standard input, and describes the cluster's nodes.");
        cluster.SetAction(
            async (_, cancellationToken) =>
            {
                using var api = ClusterConnection.Open(services, kubeconfig: null);
                var request = await services.Console.In.ReadToEndAsync(cancellationToken);
                await services.Console.Out.WriteLineAsync(await WorkstationRequests.AnswerAsync(api, request, cancellationToken));
            }
        );
        var survivor = new Command("survivor", "Reports whether this node could recover etcd's quorum.");
        survivor.SetAction(
            async (_, cancellationToken) =>
            {
                var found = await new QuorumRecovery(services, new ConsoleDialog(services, "recover")).AssessAsync(cancellationToken);
                await services.Console.Out.WriteLineAsync(WorkstationRequests.Describe(found));
            }
        );
        var command = new Command("for-workstation", "Answers cpctl apply and cpctl recover; not for interactive use.")
        {
            cluster,
            survivor,
        };
        command.Hidden = true;
        return command;
    }
}
