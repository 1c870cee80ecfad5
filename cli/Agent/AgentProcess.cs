using Cpctl.Agent;
using Cpctl.Agent.LostObjects;
using Cpctl.Api.Contract.Resources;
using Cpctl.Bootstrap;
using Cpctl.Bootstrap.Install;
using Cpctl.Cli.Services;
using Cpctl.Cli.Upgrade;
using Cpctl.Cluster.OwnObjects;
using Cpctl.Etcd.Client;
using Cpctl.Etcd.Observation;
using Cpctl.KubeClient;
using Cpctl.KubeClient.Access;
using Cpctl.KubeClient.Runtime;
using Cpctl.NodeLocal;
using Cpctl.NodeLocal.Cri;
using Cpctl.Pki.Joining;
using Cpctl.Recovery.Agents;
using Cpctl.Recovery.Continuous;
using Cpctl.Recovery.Destinations;
using Cpctl.Recovery.Rehearsal;
using Microsoft.Extensions.Logging;

namespace Cpctl.Cli.Agent;

/// <summary><c>cpctl agent</c>: the process that runs on every node.</summary>
internal static class AgentProcess
{
    public static async Task RunAsync(CliServices services, CancellationToken cancellationToken)
    {
        using var loggers = new LineLoggerFactory(services.Console.Error, services.Time);
        using var trim = services.TrimMemory(services.Time);
        using var cri = new CriClient(services.Paths.RuntimeSocket, services.Time);
        using var members = new EtcdClientPool(EtcdCredentialFiles.Agent(services.Paths));
        var podName = services.Host.Variable("CPCTL_POD_NAME");
        var options = new AgentOptions
        {
            Paths = services.Paths,
            Time = services.Time,
            Loggers = loggers,
            Failures = new FailureTracker(services.Time, loggers.CreateLogger("Cpctl.Agent")),
            Version = BuildInfo.Version,
            PodName = podName,
            Duties = Duties,
        };
        try
        {
            await NodeAgent.RunAsync(options, cancellationToken);
        }
        catch (OperationCanceledException) when (cancellationToken.IsCancellationRequested)
        {
            // Exit normally: the kubelet is stopping the pod. The agent resumes unfinished work from its journal file at the next start.
        }

        IReadOnlyList<IController> Duties(AgentControllerContext context)
        {
            var continuous = new ContinuousBackup(
                context,
                Reaches,
                services.Paths,
                services.Time,
                loggers.CreateLogger<ContinuousBackup>()
            );
            var backups = new BackupAgent(context, Reaches, services.Paths, services.Time, loggers, BuildInfo.Version, cri, continuous);
            var rehearsal = new RehearsalAgent(context, RehearseAsync, services.Time);
            return context.Node.Role == NodeRole.ControlPlane
                ? [backups, continuous, rehearsal, KeepingOf(context.Client, context.Node, members, AdministrateAsync, services, loggers)]
                : [backups];

            Task AdministrateAsync(Func<IKubernetesClient, Task> work) =>
                new ApiObjectsFromDiskRestorer(services.Paths, context.Node).AdministrateAsync(
                    ClusterConnectionConfig.FromKubeconfig(services.Paths.AgentKubeconfig),
                    "agent",
                    work,
                    services.Time,
                    loggers
                );

            async Task<IReadOnlyList<RehearsalFinding>> RehearseAsync(ControlPlaneSpec spec, CancellationToken token)
            {
                // Read the ConfigMaps that the spec names as an administrator, because the agent's own RBAC role does not allow that.
                RehearsalRequest? request = null;
                await AdministrateAsync(async api => request = await new UpgradeRehearseHandler(services).RequestAsync(api, spec, token));
                return (await UpgradeRehearsal.RunAsync(request!, _ => { }, token)).Findings;
            }
        }

        // Whether the agent can access a host directory. In a pod, the directory must be mounted; outside a pod, it always can.
        bool Reaches(string directory) => podName is null || HostMountDetector.Reach(directory);
    }

    private static ObjectRestorerRunner KeepingOf(
        IKubernetesClient client,
        NodeIdentity node,
        EtcdClientPool members,
        Func<Func<IKubernetesClient, Task>, Task> administrate,
        CliServices services,
        ILoggerFactory loggers
    )
    {
        var own = new ControlPlaneNodeRebuilder(services.Paths, node, token =>
            new ClusterObserver(members).ObserveAsync([EtcdConnection.LocalUrl.GetLeftPart(UriPartial.Authority)], token)
        );
        IObjectRestorer[] restorers =
        [
            new OwnNodeRestorer(client, administrate, own, services.Paths, loggers.CreateLogger<OwnNodeRestorer>()),
            new ControlPlaneRestorer(
                client,
                administrate,
                new ControlPlaneDiskCopy(services.Paths, services.Time),
                loggers.CreateLogger<ControlPlaneRestorer>()
            ),
            new EvictedNodesRestorer(
                client,
                administrate,
                new EvictedNodesFile(services.Paths),
                loggers.CreateLogger<EvictedNodesRestorer>()
            ),
        ];
        return new ObjectRestorerRunner(restorers, services.Time);
    }
}
