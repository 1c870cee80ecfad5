using System.Text.Json.Nodes;
using Cpctl.Api.Contract.Configuration;
using Cpctl.Simulation.Kernel;
using Cpctl.Simulation.Networking;

namespace Cpctl.Simulation.Hosts;

/// <summary>The kubelet's process. Its containers go on when it ends.</summary>
internal static class Kubelet
{
    /// <summary>The first minor version that reads a renewed serving certificate without a restart.</summary>
    private const int ReloadsSince = 31;

    /// <param name="command">Its arguments, and its version as the image's tag.</param>
    public static async Task<int> RunAsync(SimulatedProcess process, Container command)
    {
        var text = File.ReadAllText(command.PathOf("config")!);
        var fatal = command.FatalFlag ?? Array.Find(text.Split(), Container.IsFatal);
        if (fatal is not null || Yaml.Read(text) is not JsonObject config)
        {
            process.Log($"\"command failed\" err=\"failed to run Kubelet: invalid setting {fatal}\"");
            return 1;
        }

        var api = new ApiLink(process, command, "kubeconfig");
        var file = command.Resolve($"{config["tlsCertFile"]}");
        var (first, reloads) = (Trust.Read(file), Version.Parse(command.Version).Minor >= ReloadsSince);
        process.TryListen(ComponentPorts.Kubelet, new HealthServer(() => reloads && File.Exists(file) ? Trust.Read(file) : first));
        process.TryListen(config["healthzPort"].Number(ComponentPorts.KubeletHealth), new HealthServer(() => null));

        var name = command.Flag("hostname-override") ?? process.Machine.Name;
        var pods = new StaticPods(process, name);
        var reporter = new NodeReporter(process, name, command, config, pods);
        while (!process.Stopping.IsCancellationRequested)
        {
            if (await api.ConnectAsync() is { } view)
                reporter.Sync(view);
            pods.Sync(reporter.IsRegistered);
            await process.World.DelayAsync(1, process.Stopping);
        }

        return 0;
    }
}
