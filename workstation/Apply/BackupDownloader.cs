using System.Buffers.Text;
using Cpctl.Api.Contract;
using Cpctl.KubeClient.Resilience;
using Cpctl.Recovery.Bundles;
using Cpctl.Recovery.Destinations;
using Cpctl.Workstation.Hosts;
using Cpctl.Workstation.OnNode;
using Cpctl.Workstation.Ssh;

namespace Cpctl.Workstation.Apply;

/// <summary>
/// Downloads the cluster's newest backup bundle and its metadata file to the workstation, replacing earlier downloads. If the cluster has
/// been restored since, the last bundle from before the restore is kept, because it may have writes that no other has.
/// </summary>
internal sealed class BackupDownloader(string folder, TimeProvider time)
{
    private const string Partial = ".partial";

    /// <summary>How long to wait for a new cluster's first backup.</summary>
    private static readonly TimeSpan FirstBackupLimit = TimeSpan.FromMinutes(1);

    /// <param name="ask">Asks the cluster for its newest backup.</param>
    /// <param name="nodes">The control-plane nodes, any of which may have the bundle.</param>
    /// <returns>A note for the user, also after a failure; null if the cluster makes no backups into a directory.</returns>
    public async Task<string?> RunAsync(
        Func<CancellationToken, Task<NewestBackup?>> ask,
        IReadOnlyList<RemoteHost> nodes,
        CancellationToken cancellationToken
    )
    {
        try
        {
            NewestBackup? newest = null;
            await new Polling(time, TimeSpan.FromMilliseconds(500)).UntilAsync(
                "the first backup",
                FirstBackupLimit,
                async token => (newest = await ask(token)) is { File: null, Failure: null } ? "the cluster has no backup yet" : null,
                _ => (nodes is [var first, ..] ? first : null)?.Report("waiting for the first backup"),
                "`cpctl backup list` shows the attempts.",
                cancellationToken
            );
            return newest switch
            {
                null => null,
                { File: null } => $"The cluster has no backup to copy to this machine: {newest.Failure}.",
                _ => await FetchAsync(newest, nodes, cancellationToken),
            };
        }
        catch (Exception e) when (e is CpctlException or IOException or UnauthorizedAccessException)
        {
            var why = e is CpctlException known ? $"{known.What}: {known.Why}" : e.Message;
            return $"The newest backup was not copied to {folder}: {why.TrimEnd('.')}. The next `cpctl apply` tries again.";
        }
    }

    private async Task<string> FetchAsync(NewestBackup newest, IReadOnlyList<RemoteHost> nodes, CancellationToken cancellationToken)
    {
        var name = newest.File!;
        if (!BundleMetadata.IsBundleName(name) || !name.All(letter => char.IsAsciiLetterOrDigit(letter) || letter is '-' or '.'))
            throw new IOException("its name is not that of a bundle");
        var path = Path.Combine(folder, name);
        if (RecordOf(path) is not null && await IsIntactAsync(path, newest, cancellationToken))
            return $"The newest backup is on this machine: {path}";

        LocalFiles.CreateFolder(folder);
        var reasons = new List<string>();
        foreach (var node in nodes)
        {
            try
            {
                RemoveEarlier(await CopyAsync(node, newest, cancellationToken));
                return $"The newest backup was copied to this machine and verified: {path}";
            }
            catch (CpctlException e)
            {
                reasons.Add($"{node.Label}: {e.Why}");
            }
            finally
            {
                RemovePartials();
            }
        }

        throw new IOException(string.Join("; ", reasons));
    }

    private async Task<BundleMetadata> CopyAsync(RemoteHost node, NewestBackup newest, CancellationToken cancellationToken)
    {
        // The leading dot hides an incomplete bundle from commands that search the folder for backups.
        var (name, received) = (newest.File!, Path.Combine(folder, Partial));
        node.Report("copying the newest backup");
        RemovePartials();
        await ReceiveAsync(node, $"{newest.Directory}/{name}{BundleMetadata.Suffix}", received + BundleMetadata.Suffix, cancellationToken);
        await ReceiveAsync(node, $"{newest.Directory}/{name}", received, cancellationToken);
        if (
            RecordOf(received) is not { } record
            || (record.File, record.Sha256) != (name, newest.Sha256)
            || !await IsIntactAsync(received, newest, cancellationToken)
        )
        {
            throw new CpctlException(ExitCode.Failed, $"{name} is damaged", $"{name} or its record is damaged", "Use another node's copy.");
        }

        File.Move(received, Path.Combine(folder, name), overwrite: true);
        File.Move(received + BundleMetadata.Suffix, Path.Combine(folder, name + BundleMetadata.Suffix), overwrite: true);
        return record;
    }

    private static async Task ReceiveAsync(RemoteHost node, string remote, string local, CancellationToken cancellationToken)
    {
        await using var stream = LocalFiles.Create(local);
        var script = new RemoteScript("base64 -w 65536 -- \"$1\"", remote)
        {
            // Skip a line that is not valid base64, because a dropped connection can truncate the last line.
            OnOutput = line => stream.Write(Base64.IsValid(line) ? Convert.FromBase64String(line) : []),
        };
        (await node.RunAsync(script, cancellationToken)).OrThrow($"reading {remote}");
        stream.Flush(flushToDisk: true);
    }

    private static async Task<bool> IsIntactAsync(string path, NewestBackup newest, CancellationToken cancellationToken) =>
        File.Exists(path) && (await BundleStore.DescribeAsync(path, cancellationToken)).Hash == newest.Sha256;

    private static BundleMetadata? RecordOf(string bundle) =>
        File.Exists(bundle + BundleMetadata.Suffix) ? BundleMetadata.TryParse(File.ReadAllBytes(bundle + BundleMetadata.Suffix)) : null;

    private void RemoveEarlier(BundleMetadata newest)
    {
        foreach (var path in Directory.GetFiles(folder).Where(path => Path.GetFileName(path) != newest.File))
        {
            if (RecordOf(path) is { } record && record.IsOfTheSameEtcd(newest) && record.Revision <= newest.Revision)
            {
                File.Delete(path);
                File.Delete(path + BundleMetadata.Suffix);
            }
        }
    }

    private void RemovePartials()
    {
        File.Delete(Path.Combine(folder, Partial));
        File.Delete(Path.Combine(folder, Partial + BundleMetadata.Suffix));
    }
}
