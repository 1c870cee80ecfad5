using System.Security.Cryptography.X509Certificates;
using Cpctl.Api.Contract.Configuration;
using Cpctl.Api.Contract.Text;
using Cpctl.Simulation.Kernel;
using Cpctl.Simulation.Kubernetes;

namespace Cpctl.Simulation.Hosts;

/// <summary>The controller manager and the scheduler: a health port, an election, and work while it leads.</summary>
internal static class ElectedProgram
{
    private const string Namespace = "kube-system";
    private const int LeaseSeconds = 15;
    private const int RenewDeadlineSeconds = 10;
    private const int RetrySeconds = 2;

    public static async Task<int> RunAsync(SimulatedProcess process, Container container)
    {
        var (name, clock) = (container.Arguments[0], process.World.Clock);
        var isScheduler = name == "kube-scheduler";
        var port = isScheduler ? ComponentPorts.Scheduler : ComponentPorts.ControllerManager;
        var api = new ApiLink(process, container, "authentication-kubeconfig");

        // The real programs present a self-signed certificate. Nobody verifies it, so any other will do.
        X509Certificate2Collection certificates = api.Certificates;
        if (container.FatalFlag is not null || !process.TryListen(port, new HealthServer(() => certificates)))
        {
            process.Log(container.FatalFlag is { } flag ? $"Error: invalid argument {flag}" : $":{port}: address already in use");
            return 1;
        }

        Action<ClusterView> work = isScheduler ? view => Workloads.Schedule(view, process) : new Controllers(process, container).Sync;
        var identity = $"{process.Machine.Name}_{clock.Elapsed.Ticks}";
        (string? Renewed, TimeSpan At) seen = default;
        TimeSpan? led = null;
        while (!process.Stopping.IsCancellationRequested)
        {
            if (await api.ConnectAsync() is { } view)
            {
                var lease = view.Objects.Get("leases", Namespace, name)?["spec"];
                if (lease?["renewTime"]?.ToString() is var renewed && renewed != seen.Renewed)
                    seen = (renewed, clock.Elapsed);
                if (lease is null || $"{lease["holderIdentity"]}" == identity || (clock.Elapsed - seen.At).TotalSeconds > LeaseSeconds)
                {
                    Renew(view.Objects, Namespace, name, identity, LeaseSeconds, process.Machine.Now);
                    led = clock.Elapsed;
                    work(view);
                }
            }

            if ((clock.Elapsed - led)?.TotalSeconds > RenewDeadlineSeconds)
            {
                process.Log("\"leaderelection lost\"");
                return 1;
            }

            await process.World.DelayAsync(RetrySeconds, process.Stopping);
        }

        return 0;
    }

    public static void Renew(ApiObjects api, string ns, string name, string holder, int seconds, DateTimeOffset now)
    {
        var lease = Json.New(ns, name);
        var spec = lease.At("spec");
        (spec["holderIdentity"], spec["leaseDurationSeconds"], spec["renewTime"]) = (holder, seconds, Rfc3339.Microseconds(now));
        api.Put("leases", lease);
    }
}
