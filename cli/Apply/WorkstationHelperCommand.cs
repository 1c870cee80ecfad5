using System.CommandLine;
using Cpctl.Bootstrap.Reset;
using Cpctl.Cli.Progress;
using Cpctl.Cli.Services;
using Cpctl.Cluster.Dns;
using Cpctl.Cluster.Drains;
using Cpctl.KubeClient.Resilience;
using Cpctl.NodeLocal.Cri;
using Cpctl.Recovery.Handover;
using Cpctl.Recovery.Quorum;
using Cpctl.Workstation.OnNode;

namespace Cpctl.Cli.Apply;

/// <summary>The internal commands that <c>cpctl apply</c> and <c>cpctl recover</c> run on a node.</summary>
internal static class WorkstationHelperCommand
{
    public static Command Create(CliServices services)
    {
        var cluster = new Command("cluster", "Applies the request on standard input, and describes the cluster's nodes.");
        cluster.SetAction(
            async (_, cancellationToken) =>
            {
                using var api = ClusterConnection.Open(services, ClusterTarget.WithoutHome);
                var asked = await services.Console.In.ReadToEndAsync(cancellationToken);
                await services.Console.Out.WriteLineAsync(await WorkstationRequestHandler.AnswerAsync(api, asked, cancellationToken));
            }
        );
        var name = new Argument<string>("name");
        var drain = new Command("drain", "Drains a node that is about to be removed, unless it is not ready.") { name };
        drain.SetAction(
            async (parsed, cancellationToken) =>
            {
                using var api = ClusterConnection.Open(services, ClusterTarget.WithoutHome);
                await new RemovalDrain(api, services.Time, services.Console.Out).RunAsync(parsed.GetRequiredValue(name), cancellationToken);
            }
        );
        var dns = new Command("dns", "Waits until the cluster's DNS has settled after the removal of a node.");
        dns.SetAction(
            async (_, cancellationToken) =>
            {
                using var api = ClusterConnection.Open(services, ClusterTarget.WithoutHome);
                await new DnsReadyWaiter(api, services.Time, services.Console.Out).RunAsync(cancellationToken);
            }
        );
        var ready = new Command("ready", "Waits until the nodes that standard input names are ready.");
        ready.SetAction(
            async (_, cancellationToken) =>
            {
                using var api = ClusterConnection.Open(services, ClusterTarget.WithoutHome);
                var nodes = (await services.Console.In.ReadToEndAsync(cancellationToken)).Split(' ', StringSplitOptions.TrimEntries);
                await new NodeReadyWaiter(api, services.Time, services.Console.Out.WriteLine).RunAsync(nodes, cancellationToken);
            }
        );
        var survivor = new Command("survivor", "Reports whether this node could recover etcd's quorum.");
        survivor.SetAction(
            async (_, cancellationToken) =>
            {
                var found = await new QuorumRecovery(services, new ConsoleDialog(services, "recover")).AssessAsync(cancellationToken);
                await services.Console.Out.WriteLineAsync(WorkstationRequestHandler.Describe(found));
            }
        );
        var proxy = new Command("restart-kube-proxy", "Restarts this node's kube-proxy after a quorum recovery.");
        proxy.SetAction(
            async (_, cancellationToken) =>
            {
                using var cri = new CriClient(services.Paths.RuntimeSocket, services.Time);
                await services.Console.Out.WriteAsync(await KubeProxyRestart.RunAsync(cri, cancellationToken));
            }
        );
        var (unit, script) = (new Argument<string>("unit"), new Argument<string>("script"));
        var runtime = new Command("restart-runtime", "Restarts this node's container runtime, under the gate.") { unit, script };
        runtime.SetAction(
            (parsed, cancellationToken) =>
                new RuntimeRestart(services, services.Console.Out.WriteLineAsync).RunAsync(
                    parsed.GetRequiredValue(unit),
                    parsed.GetRequiredValue(script),
                    cancellationToken
                )
        );
        var request = new Argument<string>("request");
        var backup = new Command("backup", "Lists a bucket, or opens a backup, and reports its last write.") { request };
        backup.SetAction(
            async (parsed, cancellationToken) =>
                await services.Console.Out.WriteLineAsync(
                    await BackupInspectionHandler.AnswerAsync(services.Backups, parsed.GetValue(request)!, cancellationToken)
                )
        );
        var files = new Command(BackupHeaderReader.Subcommand, "Lists a backup, or reads the starts of its files, as standard input asks.");
        files.SetAction(
            async (_, cancellationToken) =>
            {
                var query = await services.Console.In.ReadToEndAsync(cancellationToken);
                await services.Console.Out.WriteLineAsync(await BackupHeaderReader.AnswerAsync(services.Backups, query, cancellationToken));
            }
        );
        var abandon = new Command("abandon", "Resets this node without its cluster, which is being replaced or taken down.");
        abandon.SetAction(
            async (_, cancellationToken) =>
            {
                var node = services.WithRuntime(socket: null);
                var reset = new NodeReset(node, ClusterConnection.Options(node.Console), new ConsoleDialog(node, "reset"));
                await node.Console.Out.WriteAsync(await reset.AbandonAsync(cancellationToken));
            }
        );
        var command = new Command("for-workstation", "Answers cpctl apply and cpctl recover; not for interactive use.")
        {
            cluster,
            drain,
            dns,
            ready,
            survivor,
            proxy,
            runtime,
            backup,
            files,
            abandon,
        };
        command.Hidden = true;
        return command;
    }
}
