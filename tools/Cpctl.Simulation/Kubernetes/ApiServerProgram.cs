using System.Globalization;
using Cpctl.Api.Contract.Resources;
using Cpctl.Simulation.Kernel;

namespace Cpctl.Simulation.Kubernetes;

/// <summary>The life of a kube-apiserver process.</summary>
internal static class ApiServerProgram
{
    private const int SecondsForEtcd = 20;
    private const int TendSeconds = 5;
    private static readonly string[] FileFlagEndings = ["file", "config", "certificate", "key", "authority"];

    public static async Task<int> RunAsync(SimulatedProcess process, Container container)
    {
        int Fail(string why)
        {
            process.Log($"Error: {why}");
            return 1;
        }

        var world = process.World;
        await world.DelayAsync(0.5, process.Stopping);
        if (container.FatalFlag is { } fatal)
            return Fail($"invalid argument {fatal}");
        if (MissingFile(container) is { } missing)
            return Fail($"open {missing}: no such file or directory");

        var server = new ApiServer(process, container);
        await world.DelayAsync(2 + world.Random.NextDouble(), process.Stopping);
        for (var waited = 0; server.Connect() is null; waited++)
        {
            if (waited == SecondsForEtcd)
                return Fail("error creating storage factory: context deadline exceeded");
            await world.DelayAsync(1, process.Stopping);
        }

        var port = int.Parse(container.Flag("secure-port") ?? "6443", CultureInfo.InvariantCulture);
        if (!process.TryListen(port, server))
            return Fail($"failed to create listener: listen tcp 0.0.0.0:{port}: bind: address already in use");

        while (!process.Stopping.IsCancellationRequested)
        {
            server.Tend();
            await world.DelayAsync(TendSeconds, process.Stopping).ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
        }

        await world.DelayAsync(GoDuration.Parse(container.Flag("shutdown-delay-duration") ?? "0s").TotalSeconds, process.Gone);
        return 0;
    }

    private static string? MissingFile(Container container) =>
        container
            .Arguments.Select(argument => argument.Split('=', 2))
            .Where(flag => flag is [var name, ['/', ..]] && FileFlagEndings.Any(ending => name.EndsWith(ending, StringComparison.Ordinal)))
            .Select(flag => flag[1])
            .FirstOrDefault(path => !File.Exists(container.Resolve(path)));
}
