using Cpctl.Api.Contract.Resources;
using Cpctl.NodeLocal;
using Cpctl.Recovery.Bundles;
using Cpctl.Recovery.Creation;
using Cpctl.Recovery.Destinations;

namespace Cpctl.Recovery.Agents;

/// <summary>Downloads one bundle and its metadata file from another node, and verifies it against the SHA-256 in the EtcdBackup.</summary>
internal sealed class BundleDownload(ReadFromNode readFromNode, NodePaths paths, Func<string, FileSystemSpace> spaceOf, TimeProvider time)
{
    private static readonly TimeSpan IdleLimit = TimeSpan.FromSeconds(30);

    /// <exception cref="IOException">The transfer failed, or the bundle does not fit. Nothing was stored.</exception>
    /// <exception cref="Api.Contract.CpctlException">The disk ran short of space meanwhile. Nothing was stored.</exception>
    /// <exception cref="BundleException">The other node's bundle or its metadata file is damaged. Nothing was stored.</exception>
    public async Task RunAsync(EtcdBackupStatus wanted, string address, BundleStore target, CancellationToken cancellationToken)
    {
        var (name, size, directory) = (wanted.File!, wanted.SizeBytes ?? 0, target.Location);
        string[] reserved = [paths.EtcdDataDirectory, paths.StateDirectory];
        if (BackupDiskSpaceChecker.Missing([(directory, size)], reserved, spaceOf) is { } missing)
            throw new IOException(missing);

        var watchSpace = BackupDiskSpaceChecker.Watch(directory, reserved, spaceOf);
        using var idle = new CancellationTokenSource(IdleLimit, time);
        using var either = CancellationTokenSource.CreateLinkedTokenSource(cancellationToken, idle.Token);
        try
        {
            var json = new byte[BundleStore.LargestRecord];
            await readFromNode(
                address,
                name + BundleMetadata.Suffix,
                async content => json = json[..await content.ReadAtLeastAsync(json, json.Length, throwOnEndOfStream: false, either.Token)],
                either.Token
            );
            if (BundleMetadata.TryParse(json) is not { } record || (record.File, record.Sha256) != (name, wanted.Sha256))
                throw new BundleException("its record is damaged, or describes another file");

            var bundle = new StoredBundle(name, size, record) { RecordJson = json };
            await readFromNode(
                address,
                name,
                content => target.ReceiveAsync(bundle, new ByteCallbackStream(content, Watch), either.Token),
                either.Token
            );
        }
        catch (OperationCanceledException e) when (idle.IsCancellationRequested)
        {
            throw new IOException($"nothing arrived for {IdleLimit.TotalSeconds:0} s", e);
        }

        void Watch(ReadOnlySpan<byte> read)
        {
            // Restart the idle timeout after each read. Disable it after the last byte, when only local verification remains.
            idle.CancelAfter(read.IsEmpty ? Timeout.InfiniteTimeSpan : IdleLimit);
            watchSpace(read);
        }
    }
}
