using Cpctl.Api.Contract;
using Cpctl.Bootstrap.Kubeadm;
using Cpctl.Cli.Services;
using Cpctl.NodeLocal;
using Cpctl.Recovery.Inspection;
using Cpctl.Recovery.PointsInTime;

namespace Cpctl.Cli.Backup;

/// <summary><c>cpctl backup verify --drill --dry-run</c>: checks the node and the bundle. It does not read a continuous backup.</summary>
internal static class DrillDryRun
{
    public static async Task<int> RunAsync(CliServices services, BackupSource source, CancellationToken cancellationToken)
    {
        var (node, output) = (RequireNode(services, "drill"), services.Console.Out);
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

    /// <summary>Returns the name of this control-plane node of cpctl or kubeadm, on which a drill or a rehearsal would run.</summary>
    /// <exception cref="CpctlException">Exit code 2: this machine is not a control-plane node, or the user is not root.</exception>
    public static string RequireNode(CliServices services, string work) =>
        services.Host.IsRoot && ClusterConnection.ThisNode(services.Paths) is { Role: NodeRole.ControlPlane } node
            ? node.Name
            : KubeadmNode.TryRead(services.Paths, services.Host)?.Name
                ?? throw new CpctlException(
                    ExitCode.BadInput,
                    $"a {work} can't run here",
                    services.Host.IsRoot ? "this machine is not a control-plane node" : "not running as root",
                    "Run the command as root on a control-plane node."
                );
}
