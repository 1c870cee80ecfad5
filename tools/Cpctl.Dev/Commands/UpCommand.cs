using System.CommandLine;
using Cpctl.DevCluster;

namespace Cpctl.Dev.Commands;

internal static class UpCommand
{
    public static Command Create()
    {
        var command = new Command("up", "Start a cluster: machines, `cpctl bootstrap` on cp1, `cpctl join` on the others.");
        var nodes = command.AddOption<int>("--nodes", "Control-plane nodes, cp1 to cpN.").WithDefault(3);
        var workers = command.AddOption<int>("--workers", "Worker nodes, w1 to wN.");
        var machine = new MachineOptions();
        command.Add(machine.Version);
        command.Add(machine.System);
        var registry = command.AddOption<bool>("--registry", "Let the nodes pull their images from a registry with TLS and a password.");
        var virtualAddress = command.AddOption<bool>("--virtual-ip", "Use a virtual address as the endpoint, without a load balancer.");
        var kubeadm = command.AddOption<bool>("--kubeadm", "Install with `kubeadm init` and `kubeadm join`, not with cpctl.");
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
