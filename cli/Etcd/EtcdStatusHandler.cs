using System.Text.Json.Nodes;
using Cpctl.Api.Contract;
using Cpctl.Bootstrap.Members;
using Cpctl.Cli.Services;
using Cpctl.Cli.Terminal;
using Cpctl.Etcd.Observation;

namespace Cpctl.Cli.Etcd;

/// <summary>The read-only commands <c>cpctl etcd status</c>, <c>members</c> and <c>alarms</c>.</summary>
internal sealed class EtcdStatusHandler(CliServices services)
{
    /// <returns>The exit code: 1 when an etcd member is unhealthy or an alarm is raised.</returns>
    public async Task<int> StatusAsync(OutputFormat format, CancellationToken cancellationToken)
    {
        var view = await ObserveAsync(cancellationToken);
        services.Console.WriteResult(format, view, EtcdMembersFormatter.WriteStatus, EtcdMembersFormatter.ToJson);
        return (int)(view is { IsLinearizable: true, EveryVoterIsHealthy: true, Alarms.Count: 0 } ? ExitCode.Done : ExitCode.Failed);
    }

    public async Task ListAsync(OutputFormat format, CancellationToken cancellationToken)
    {
        var view = await ObserveAsync(cancellationToken);
        services.Console.WriteResult(format, view, EtcdMembersFormatter.WriteMembers, EtcdMembersFormatter.ToJson);
    }

    public async Task AlarmsAsync(OutputFormat format, CancellationToken cancellationToken)
    {
        using var etcd = NodeEtcdAccess.Open(services);
        var view = await etcd.ObserveQuorumAsync(cancellationToken);
        services.Console.WriteResult(format, view, EtcdMembersFormatter.WriteAlarms, AlarmsToJson);
    }

    private static JsonObject AlarmsToJson(ClusterView view) => new() { ["items"] = EtcdMembersFormatter.AlarmsToJson(view) };

    private async Task<ClusterView> ObserveAsync(CancellationToken cancellationToken)
    {
        using var etcd = NodeEtcdAccess.Open(services);
        return await etcd.ObserveAsync(cancellationToken);
    }
}
