using System.CommandLine;
using Cpctl.DevCluster;
using Cpctl.DevCluster.Clusters;

namespace Cpctl.Dev.Commands;

internal static class NodeCommand
{
    public static Command Create() => new("node", "Add and remove machines.") { CreateAdd(), CreateRemove() };

    private static Command CreateAdd()
    {
        var name = new Argument<string>("NAME") { Description = "The node's name, for example cp4." };
        var machine = new MachineOptions();
        var bare = new Option<bool>("--without-cpctl") { Description = "Leave cpctl and its image out." };
        var command = new Command("add", "Start a bare node: containerd with every image and a kubelet that waits for its configuration.")
        {
            name,
            machine.Version,
            machine.System,
            bare,
        };
        command.SetAction(
            async (parsed, cancellationToken) =>
            {
                var progress = new Progress(Console.Out);
                var toolchain = await Toolchain.PrepareAsync(
                    parsed.GetValue(machine.Version),
                    progress,
                    cancellationToken,
                    withCpctl: !parsed.GetValue(bare)
                );
                toolchain = await toolchain.OnAsync(machine.Systems(parsed)[0], progress, cancellationToken);
                using var cluster = new Cluster(ClusterSettings.Development, progress);
                var node = await progress.StepAsync($"starting node {parsed.GetValue(name)}", () =>
                    cluster.AddNodeAsync(parsed.GetValue(name)!, toolchain, cancellationToken: cancellationToken)
                );
                progress.Say($"node {node.Name} is up at {node.Address}");
                return 0;
            }
        );
        return command;
    }

    private static Command CreateRemove()
    {
        var name = new Argument<string>("NAME");
        var command = new Command("rm", "Remove a node with its disks, as if the machine burnt down.") { name };
        command.SetAction(
            async (parsed, cancellationToken) =>
            {
                using var cluster = new Cluster(ClusterSettings.Development, Progress.Silent);
                await cluster.RemoveNodeAsync(parsed.GetValue(name)!, cancellationToken);
                return 0;
            }
        );
        return command;
    }
}
