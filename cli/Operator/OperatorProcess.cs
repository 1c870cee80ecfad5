using System.Text.Json;
using Cpctl.Api.Contract;
using Cpctl.Api.Contract.Configuration;
using Cpctl.Api.Contract.Resources;
using Cpctl.Bootstrap;
using Cpctl.Cli.Agent;
using Cpctl.Cli.Services;
using Cpctl.Cluster.OwnObjects;
using Cpctl.Cluster.Status;
using Cpctl.KubeClient.Http;
using Cpctl.KubeClient.Runtime;
using Cpctl.NodeLocal;
using Microsoft.Extensions.Logging;

namespace Cpctl.Cli.Operator;

/// <summary>
/// <c>cpctl operator</c>: the operator process on every control-plane node. The instance that holds the Lease runs the controllers.
/// </summary>
internal static partial class OperatorProcess
{
    public static async Task RunAsync(CliServices services, CancellationToken cancellationToken)
    {
        using var loggers = new LineLoggerFactory(services.Console.Error, services.Time);
        using var trim = services.TrimMemory(services.Time);
        var logger = loggers.CreateLogger("operator");
        var identity = NodeIdentity.TryLoad(services.Paths)
            ?? throw new CpctlException(
                ExitCode.Failed,
                "this machine is not a control-plane node",
                $"{services.Paths.NodeIdentityFile} is missing",
                "Run `cpctl bootstrap` or `cpctl join`."
            );
        LogStarting(logger, BuildInfo.Version, identity.Name);
        using var client = new KubernetesClient(
            OperatorConnectionConfig.Of(services.Paths, identity),
            services.Time,
            loggers.CreateLogger<KubernetesClient>()
        );
        var elector = new LeaderElector(client, LeaseOf(identity), services.Time, loggers.CreateLogger<LeaderElector>());
        using var metrics = new OperatorMetrics(() => elector.IsLeader, services.Time);
        var state = new OperatorProblemTracker(identity.Name, services.Time, logger);
        var health = new ProcessHealth(
            ComponentPorts.Operator,
            metrics.Write,
            () => JsonSerializer.SerializeToUtf8Bytes(state.Now(elector.IsLeader, elector.Problem), ApiJson.Default.OperatorStatus),
            services.Time,
            loggers
        );
        var cluster = new ApiObjectsFromDiskRestorer(services.Paths, identity);
        using var composition = NewComposition();
        var own = composition.ComposeOwnObjects(() => state.Now(elector.IsLeader, elector.Problem));
        var host = new ControllerHost(
            [health, own, new LeaderElectionLoop(client, elector, identity.Name, NewComposition, state, services, loggers)],
            state.Failures,
            services.Time,
            loggers.CreateLogger<ControllerHost>()
        );
        await NodeIdentityChangeWatcher.RunAsync(host.RunAsync, identity, services.Paths, services.Time, cancellationToken);

        OperatorControllerFactory NewComposition() => new(client, AdministrateAsync, metrics, state, services, identity, loggers);

        Task AdministrateAsync(string user, Func<KubernetesClient, Task> work) =>
            cluster.AdministrateAsync(OperatorConnectionConfig.Of(services.Paths, identity), user, work, services.Time, loggers);
    }

    private static LeaderElectorOptions LeaseOf(NodeIdentity identity) =>
        new()
        {
            Namespace = WellKnownNames.SystemNamespace,
            Name = WellKnownNames.OperatorLease,
            Identity = $"{identity.Name}_{Guid.NewGuid():N}",
            Release = BuildInfo.Version,
            LeaseDuration = TimeSpan.FromSeconds(15),
            RenewDeadline = TimeSpan.FromSeconds(10),
            RetryPeriod = TimeSpan.FromSeconds(2),
        };

    [LoggerMessage(6300, LogLevel.Information, "cpctl {Version} operator on {Node}")]
    private static partial void LogStarting(ILogger logger, string version, string node);
}
