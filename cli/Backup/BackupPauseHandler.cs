using Cpctl.Api.Contract;
using Cpctl.Api.Contract.Resources;
using Cpctl.Cli.Terminal;
using Cpctl.KubeClient;
using Cpctl.StaticPods.Rollouts;

namespace Cpctl.Cli.Backup;

/// <summary><c>cpctl backup pause</c> and <c>resume</c>: stop and continue scheduled backups and test restores.</summary>
internal sealed class BackupPauseHandler(IKubernetesClient api, CliConsole console)
{
    /// <exception cref="CpctlException">Exit code 2: no backups are configured, so there is no schedule to pause.</exception>
    public async Task<int> SetAsync(bool paused, bool dryRun, CancellationToken cancellationToken)
    {
        var controlPlane = await new RolloutObjectReader(api).ControlPlaneAsync(cancellationToken);
        var backup = controlPlane.Spec.Backup
            ?? throw new CpctlException(
                ExitCode.BadInput,
                "no backup schedule is configured",
                "spec.backup of the ControlPlane is not set",
                "Set spec.backup first; see docs/backup.md, \"Schedule backups\"."
            );
        if (paused && LegacyOperatorCheck.Manages(controlPlane))
            throw LegacyOperatorCheck.Refusal("the backup schedule can't be paused");
        if (PauseAnnotation.IsBackupPaused(controlPlane) == paused)
        {
            await console.Out.WriteLineAsync($"the backup schedule is already {(paused ? "paused" : "active")}");
            return (int)ExitCode.Done;
        }

        // Show where the backups go, because another cluster may be writing its backups there too.
        var place = string.Join(" and ", backup.Destinations().Select(destination => destination.Location()));
        if (dryRun)
        {
            await console.Out.WriteLineAsync($"would {(paused ? "pause" : "resume")} the backup schedule; backups go to {place}");
            return (int)ExitCode.Done;
        }

        var patch = PauseAnnotation.OfBackup(controlPlane, paused);
        await api.MergePatchAsync(ResourceTypes.ControlPlanes, null, ControlPlane.OnlyName, patch, cancellationToken);
        await console.Out.WriteLineAsync(
            paused
                ? "paused: no scheduled or continuous backups or drills run until `cpctl backup resume`"
                : $"resumed: backups go to {place} again (`cpctl backup list` shows them)"
        );
        return (int)ExitCode.Done;
    }
}
