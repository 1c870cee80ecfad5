using Cpctl.Api.Contract;
using Cpctl.Cli.Services;
using Cpctl.Recovery.Drills;
using Cpctl.Recovery.Inspection;
using Cpctl.Recovery.PointsInTime;

namespace Cpctl.Cli.Backup;

/// <summary><c>cpctl backup verify --drill --dry-run</c>: checks the node and the bundle. It does not read a continuous backup.</summary>
internal static class DrillDryRun
{
    public static async Task<int> RunAsync(CliServices services, BackupSource source, CancellationToken cancellationToken)
    {
        var (node, output) = (BackupDrillCommand.RequireNode(services, "drill").Name, services.Console.Out);
        if (source.At is null)
        {
            var found = await InspectedBackup.ReadAsync(services.Backups, source.Location, source.Identities, cancellationToken);
            if (found.Bundle is null)
            {
                const string why = "it lacks the keys that a drill needs";
                const string remedy = "Use a bundle from `cpctl backup create`.";
                throw new CpctlException(ExitCode.BadInput, $"{source.Location} is a plain etcd snapshot", why, remedy);
            }

            OfflineInspectionFormatter.WriteVerdict(output, source.Location, found);
            if (!found.IsGood)
                return (int)ExitCode.Failed;
        }

        var rest = source.At is null
            ? "and record the result in its EtcdBackup, if the cluster has one"
            : $"as it was at {source.At}; the dry run has not checked that the backup covers that moment";
        await output.WriteLineAsync($"would restore {source.Location} on {node}, beside the running cluster, {rest}");
        return (int)ExitCode.Done;
    }
}
