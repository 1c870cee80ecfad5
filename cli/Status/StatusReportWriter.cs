using System.Globalization;
using Cpctl.Api.Contract.Resources;
using Cpctl.Api.Contract.Status;
using Cpctl.Api.Contract.Text;
using Cpctl.Cli.Terminal;
using Cpctl.Cluster.Status;
using Cpctl.Pki.Rotation;

namespace Cpctl.Cli.Status;

internal static class StatusReportWriter
{
    public static void Write(TerminalWriter output, StatusReport report)
    {
        output.WriteLine(
            report.Source == StatusSource.Api ? "source: the API server" : "source: this node's agent (the API server does not answer)"
        );
        if (report.Cluster is { } cluster)
        {
            output.WriteLine(
                $"cluster: {cluster.Name} at {cluster.Endpoint}, Kubernetes {VersionText(cluster, report.Upgrade?.Trial)}, "
                    + $"revision {cluster.LatestRevision?.ToString(CultureInfo.InvariantCulture) ?? "-"}"
                    + $"{(cluster.PendingGeneration is { } generation ? $"; generation {generation} of the spec has no revision yet" : "")}"
            );
        }
        output.WriteLine($"health: {(report.Health == ClusterHealthState.Healthy ? "healthy" : "degraded")}");
        foreach (var problem in report.Problems)
            output.WriteLine($"  - {new IndentedText(problem, 4)}");
        foreach (var notice in report.Notices)
            output.WriteLine($"notice: {new IndentedText(notice, 4)}");
        if (report.SoonestCertificateExpiry is { } expiry)
            output.WriteLine($"soonest certificate expiry: {ReadableTime.Minutes(expiry)}");
        if (report.AddressHolder() is { } holder)
            output.WriteLine($"virtual address: on {holder}");
        if (report.Rotation is { } rotation)
            output.WriteLine($"rotation: {RotationPreconditions.Text(rotation)}");
        if (UpgradeStatusFormatter.OfRehearsal(report.Upgrade?.Rehearsal) is { } rehearsal)
            output.WriteLine($"last rehearsal: {rehearsal}");
        if (UpgradeStatusFormatter.OfTrial(report.Upgrade?.Trial) is { } trial)
            output.WriteLine($"trial: {trial}");
        WriteGate(output, report.Gate);
        WriteConditions(output, report);
        WriteNodes(output, report);
        WriteMembers(output, report);
    }

    private static string VersionText(ClusterSummary cluster, UpgradeTrialStatus? trial) =>
        trial is { Phase: TrialPhases.Running } ? $"{trial.Version} emulating {trial.EmulatedVersion}"
        : cluster.Version is null || cluster.Version == cluster.WantedVersion ? cluster.WantedVersion ?? "-"
        : $"{cluster.Version} (wanted {cluster.WantedVersion})";

    private static void WriteGate(TerminalWriter output, DisruptionGateStatus? gate)
    {
        if (gate is null)
            return;
        var since = gate.Holder?.Since is { } time ? $", since {ReadableTime.Minutes(time)}" : "";
        if (gate.Holder is { } holder)
            output.WriteLine($"gate: {holder.Node} holds the grant for {holder.Reason}{since}");
        else
            output.WriteLine("gate: nobody holds the grant");
        foreach (var waiting in gate.Waiting)
            output.WriteLine($"  - {waiting.Node} waits with {waiting.Reason}: {waiting.WaitsFor}");
    }

    private static void WriteConditions(TerminalWriter output, StatusReport report)
    {
        if (report.Conditions.Count == 0)
            return;
        var table = new TextTable("CONDITION", "STATUS", "REASON", "MESSAGE");
        foreach (
            var condition in report.Conditions.Where(condition =>
                !ConditionTypes.ForPrograms.Contains(condition.Type, StringComparer.Ordinal)
            )
        )
        {
            table.Add(condition.Type, condition.Status, condition.Reason, condition.Message);
        }
        table.WriteSection(output);
    }

    private static void WriteNodes(TerminalWriter output, StatusReport report)
    {
        var table = new TextTable("NODE", "ROLE", "IP", "READY", "REVISION", "TARGET", "ETCD", "COMPONENTS", "CERTIFICATES UNTIL");
        foreach (var node in report.Nodes)
        {
            table.Add(
                node.Name,
                node.Role,
                node.Ip,
                node.Ready ? "yes" : "no",
                node.CurrentRevision?.ToString(CultureInfo.InvariantCulture),
                node.TargetRevision?.ToString(CultureInfo.InvariantCulture),
                node.Etcd,
                $"{node.Components.Count(component => component.Ready)}/{node.Components.Count}",
                node.SoonestCertificateExpiry is { } expiry ? ReadableTime.Minutes(expiry) : null
            );
        }

        table.WriteSection(output);
    }

    private static void WriteMembers(TerminalWriter output, StatusReport report)
    {
        if (report.Etcd is not { Members.Count: > 0 } etcd)
            return;
        var table = new TextTable("ETCD MEMBER", "ID", "ROLE", "HEALTHY", "PEER", "LATENCY");
        foreach (var member in etcd.Members)
        {
            table.Add(
                member.Name,
                member.Id,
                member.IsLearner ? "learner"
                    : member.IsLeader ? "leader"
                    : "voter",
                member.Healthy ? "yes" : "no",
                string.Join(",", member.PeerURLs),
                etcd.Latency?.Members.FirstOrDefault(latency => latency.Id == member.Id) is { } measured && member.Healthy
                    ? string.Create(CultureInfo.InvariantCulture, $"{measured.Milliseconds} ms{(measured.IsSlow ? " (slow)" : "")}")
                    : null
            );
        }
        table.WriteSection(output);
    }
}
