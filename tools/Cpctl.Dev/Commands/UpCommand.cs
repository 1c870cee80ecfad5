using System.CommandLine;
using Cpctl.DevCluster;

namespace Cpctl.Dev.Commands;

internal static class UpCommand
{
    public static Command Create()
    {
        var nodes = new Option<int>("--nodes") { Description = "Control-plane nodes, cp1 to cpN.", DefaultValueFactory = _ => 3 };
        var workers = new Option<int>("--workers") { Description = "Worker nodes, w1 to wN." };
        var machine = new MachineOptions();
        var registry = new Option<bool>("--registry")
        {
            Description = "Let the nodes pull their images from a registry with TLS and a password.",
        };
        var virtualAddress = new Option<bool>("--virtual-ip")
        {
            Description = "Use a virtual address as the endpoint, without a load balancer.",
        };
        var kubeadm = new Option<bool>("--kubeadm") { Description = "Install with `kubeadm init` and `kubeadm join`, not with cpctl." };
        var command = new Command("up", "Start a cluster: machines, `cpctl bootstrap` on cp1, `cpctl join` on the others.")
        {
            nodes,
            workers,
            machine.Version,
            machine.System,
            registry,
            virtualAddress,
            kubeadm,
        };
        command.SetAction(
            async (parsed, cancellationToken) =>
            {
                var progress = new Progress(Console.Out);
                if (parsed.GetValue(nodes) is < 1 or > 9 || parsed.GetValue(workers) is < 0 or > 9)
                    throw new InvalidOperationException("--nodes takes 1 to 9, --workers 0 to 9.");
                if (parsed.GetValue(kubeadm) && (parsed.GetValue(registry) || parsed.GetValue(virtualAddress)))
                    throw new InvalidOperationException("--kubeadm works neither with --registry nor with --virtual-ip.");
                var toolchain = await Toolchain.PrepareAsync(parsed.GetValue(machine.Version), progress, cancellationToken);
                return await new Up(
                    toolchain,
                    parsed.GetValue(nodes),
                    parsed.GetValue(workers),
                    parsed.GetValue(registry),
                    parsed.GetValue(virtualAddress),
                    progress
                )
                {
                    Systems = machine.Systems(parsed),
                    UsesKubeadm = parsed.GetValue(kubeadm),
                }.RunAsync(cancellationToken);
            }
        );
        return command;
    }
}
