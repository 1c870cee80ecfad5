using Cpctl.Api.Contract;
using Cpctl.Api.Contract.Text;
using Cpctl.Recovery.Bundles;
using Cpctl.Recovery.PointsInTime;
using Cpctl.Recovery.Restore;
using Cpctl.Workstation.Files;
using Cpctl.Workstation.Hosts;
using Cpctl.Workstation.Ssh;

namespace Cpctl.Workstation.Reset;

/// <summary>
/// The backup before a cluster is reset. It is stored next to the cluster file, where <c>cpctl recover</c> finds it. It is encrypted to a
/// key of the workstation, regardless of spec.backup, so that the workstation can open and verify it.
/// </summary>
/// <param name="cluster">The id of the nodes' cluster; null if no host has one yet.</param>
internal sealed class PreResetBackup(ClusterFile file, string key, Guid? cluster, SshOptions ssh, TimeProvider time)
{
    private string NameEnd => $"-{cluster:N}.tar.age";

    private string Recipient =>
        File.Exists(key)
            ? AgeKeyReader.Read([key])[0].Recipient.ToString()
            : throw Refusal($"there is no recovery key {key}", "Name one with --identity, or create one with `cpctl backup keygen`.");

    /// <summary>Describes the final backup as a step of the reset plan.</summary>
    /// <param name="hasData">Whether a control-plane node is left. Otherwise only an interrupted reset can have made the backup.</param>
    /// <exception cref="CpctlException">There is no backup, and none can be made (exit code 3).</exception>
    public string Plan(bool hasData)
    {
        if (hasData)
            return $"Back the cluster up into {file.BackupFolder}, for the key {key} ({Recipient}).";
        var earlier = Directory.Exists(file.BackupFolder) ? Directory.GetFiles(file.BackupFolder, $"cpctl-*{NameEnd}") : [];
        return earlier.Max(StringComparer.Ordinal) is { } bundle
            ? $"Keep the last backup {bundle}."
            : throw Refusal("no control-plane node is left", "`cpctl recover -f FILE --dry-run` shows which backups exist.");
    }

    /// <summary>Tries each node until one makes a backup. The bundle gets its final name once the workstation has verified it.</summary>
    /// <returns>The bundle's path.</returns>
    /// <exception cref="CpctlException">No node has delivered a valid backup (exit code 3).</exception>
    public async Task<string> MakeAsync(IEnumerable<RemoteHost> nodes, CancellationToken cancellationToken)
    {
        LocalFiles.CreateFolder(file.BackupFolder);
        var (received, reasons) = (Path.Combine(file.BackupFolder, ".unverified"), new List<string>());
        foreach (var node in nodes)
        {
            try
            {
                node.Report("making the last backup");
                File.Delete(received);
                await using var errors = new StringWriter();
                var remote = new SshCpctlRunner(node.Entry.Target, ssh, time, TextWriter.Null, errors);
                var code = await remote.FetchAsync(["backup", "create", $"--recipient={Recipient}"], received, cancellationToken);
                new RemoteScriptResult(code, "", errors.ToString()).OrThrow("backup create");
                await BackupRestoreCheck.OpenAsync(
                    access: null,
                    new BackupSource(received, null, [key]),
                    pin: null,
                    cluster,
                    cancellationToken
                );
                var bundle = Path.Combine(file.BackupFolder, $"cpctl-{CompactTime.Seconds(time.GetUtcNow())}{NameEnd}");
                File.Move(received, bundle);
                return bundle;
            }
            catch (CpctlException e)
            {
                reasons.Add($"{node.Label}: {e.Message}");
            }
        }

        File.Delete(received);
        throw Refusal(string.Join('\n', reasons), "Correct the cause, and run the same command again.");
    }

    private static CpctlException Refusal(string why, string remedy) =>
        new(ExitCode.Refused, "no host is reset without a last backup", why, $"{remedy} To do without a backup, add --skip-backup.");
}
