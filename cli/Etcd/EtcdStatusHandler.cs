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
        Write(format, view, EtcdMembersFormatter.WriteStatus, () => EtcdMembersFormatter.ToJson(view));
        return (int)(view is { IsLinearizable: true, EveryVoterIsHealthy: true, Alarms.Count: 0 } ? ExitCode.Done : ExitCode.Failed);
    }

    public async Task ListAsync(OutputFormat format, CancellationToken cancellationToken)
    {
        var view = await ObserveAsync(cancellationToken);
        Write(format, view, EtcdMembersFormatter.WriteMembers, () => EtcdMembersFormatter.ToJson(view));
    }

    public async Task AlarmsAsync(OutputFormat format, CancellationToken cancellationToken)
    {
        using var etcd = NodeEtcdAccess.Open(services);
        var view = await etcd.ObserveQuorumAsync(cancellationToken);
        Write(format, view, EtcdMembersFormatter.WriteAlarms, () => new JsonObject { ["items"] = EtcdMembersFormatter.AlarmsToJson(view) });
    }

    private async Task<ClusterView> ObserveAsync(CancellationToken cancellationToken)
    {
        using var etcd = NodeEtcdAccess.Open(services);
        return await etcd.ObserveAsync(cancellationToken);
    }

    private void Write(OutputFormat format, ClusterView view, Action<TerminalWriter, ClusterView> table, Func<JsonObject> json)
    {
        if (format == OutputFormat.Table)
            table(services.Console.Out, view);
        else
            ResultWriter.Write(services.Console.Out, format, json());
    }
}
