using System.Globalization;
using Cpctl.Agent.State;
using Cpctl.NodeLocal;

namespace Cpctl.Agent.Execution;

/// <summary>
/// Makes a change of the kubelet's files revertible without the agent. The agent is a pod, so a kubelet that can't start pods would not
/// restart it. This class therefore saves the old files, and the host's <c>kubelet-guard</c> script restores them if no test pod starts in
/// time. The script also restores them after a reboot, which clears the change's marker file in /run.
/// </summary>
/// <param name="uptime">The machine's uptime, so that a clock change does not move the deadline.</param>
internal sealed class KubeletRollbackGuard(NodePaths paths, Func<TimeSpan> uptime)
{
    /// <summary>
    /// The margin added to the deadline at which the host restores the kubelet's old files, so that a running agent falls back first.
    /// </summary>
    private static readonly TimeSpan Slack = TimeSpan.FromMinutes(2);

    /// <summary>
    /// Whether a change of the kubelet's files has yet to be cleaned up: backup copies or marker files remain. Also true after the host has
    /// reverted the change.
    /// </summary>
    public bool IsOpen =>
        Directory.Exists(paths.KubeletProvedDirectory) || File.Exists(paths.KubeletTrialFile) || File.Exists(paths.KubeletPutBackFile);

    /// <summary>
    /// Whether the kubelet's files on disk are unverified: some revision has changed them, and the kubelet has not started a test pod
    /// since.
    /// </summary>
    public bool HoldsUnprovedFiles => Directory.Exists(paths.KubeletProvedDirectory);

    /// <summary>The revision whose kubelet files the host reverted because no test pod started in time; null if it reverted none.</summary>
    public long? PutBackFor =>
        File.Exists(paths.KubeletPutBackFile)
        && File.ReadAllText(paths.KubeletPutBackFile).Split(' ', StringSplitOptions.TrimEntries) is [_, var text]
        && long.TryParse(text, NumberStyles.None, CultureInfo.InvariantCulture, out var number)
            ? number
            : null;

    /// <summary>
    /// Saves the kubelet's files, so that the host can revert a change; call it before writing the new ones. An existing backup is not
    /// overwritten, because it means that the files on disk come from an earlier change that was never verified.
    /// </summary>
    public void Begin(TargetRevision target, TimeSpan verifyTimeout)
    {
        DirectoryCreator.Ensure(paths.RunDirectory);
        File.Delete(paths.KubeletPutBackFile);
        if (!Directory.Exists(paths.KubeletProvedDirectory))
        {
            var partial = paths.KubeletProvedDirectory + ".partial";
            if (Directory.Exists(partial))
                Directory.Delete(partial, recursive: true);
            DirectoryCreator.Ensure(partial, FileModes.SecretDirectory);
            foreach (var file in target.KubeletFiles.Select(file => paths.At(file.Path)).Where(File.Exists))
                AtomicFile.Write(Path.Combine(partial, Path.GetFileName(file)), File.ReadAllBytes(file), FileModes.Secret);

            Directory.Move(partial, paths.KubeletProvedDirectory);
        }

        var overdue = (long)Math.Ceiling((uptime() + verifyTimeout + Slack).TotalSeconds);
        AtomicFile.Write(
            paths.KubeletTrialFile,
            string.Create(CultureInfo.InvariantCulture, $"{overdue} {target.Number}\n"),
            FileModes.Public
        );
    }

    /// <summary>
    /// Deletes the backup of the kubelet's files after a change was verified or reverted. The marker file in /run is deleted last, because
    /// the host takes a backup without that file as a sign of a reboot, and restores the backup when the kubelet next starts.
    /// </summary>
    public void End()
    {
        if (Directory.Exists(paths.KubeletProvedDirectory))
            Directory.Delete(paths.KubeletProvedDirectory, recursive: true);
        if (!Directory.Exists(paths.RunDirectory))
            return;
        File.Delete(paths.KubeletTrialFile);
        File.Delete(paths.KubeletPutBackFile);
    }
}
