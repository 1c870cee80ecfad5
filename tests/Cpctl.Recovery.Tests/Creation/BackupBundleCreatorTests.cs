using Cpctl.Api.Contract;
using Cpctl.Etcd.Launch;
using Cpctl.NodeLocal;
using Cpctl.Pki.Signers;
using Cpctl.Recovery.Age;
using Cpctl.Recovery.Bundles;
using Cpctl.Recovery.Creation;
using Cpctl.Recovery.Tests.Bundles;
using Microsoft.Extensions.Time.Testing;

namespace Cpctl.Recovery.Tests.Creation;

[Trait("Category", "Unit")]
public sealed class BackupBundleCreatorTests : IDisposable
{
    private static readonly DateTimeOffset Began = new(2026, 11, 23, 0, 0, 0, TimeSpan.Zero);
    private readonly NodePaths _paths = new(TemporaryFolder.Create().FullName);
    private long _databaseSize = 1000;
    private long _free = long.MaxValue / 2;
    private bool _fillsWithTheBundle;
    private bool _compress;
    private readonly AgeIdentity _key = AgeIdentity.Create();

    public BackupBundleCreatorTests()
    {
        var signers = SampleCluster.NewSigners();
        signers.Save(_paths);
        new NodeIdentity("cp2", "10.0.0.2", NodeRole.ControlPlane, signers.ClusterId, "10.0.0.9:6443").Save(_paths);
        MemberIdentity.First("cp2", "https://10.0.0.2:2380", epoch: 4, "token").Save(_paths.MembershipFile);
        AtomicFile.Write(_paths.AgentStateFile, """{"lastGood":3}""", FileModes.Secret);
        AtomicFile.Write(Path.Combine(_paths.Revision(3), "etc/kubernetes/manifests/etcd.yaml"), "kind: Pod\n", FileModes.Secret);
        AtomicFile.Write(_paths.EncryptionConfigFile, "kind: EncryptionConfiguration\n", FileModes.Secret);
    }

    private string Output => _paths.At("tmp/backup.tar.age");

    private IEnumerable<string> Left => Directory.EnumerateFiles(_paths.BackupDirectory).Concat(Directory.EnumerateFiles(_paths.At("tmp")));

    public void Dispose() => Directory.Delete(_paths.Root, recursive: true);

    [Fact]
    public async Task Make_Node_IsOneFileWithAllOfIt()
    {
        var made = await MakeAsync(Snapshot);

        Assert.Equal([Output], Left);
        Assert.Equal(FileModes.Secret, File.GetUnixFileMode(Output));
        var read = await BackupFileReader.ReadBundleAsync(Output, [_key], Cancellation);
        Assert.True(read.IsGood);
        Assert.Equal(made.Manifest.Files, read.Manifest.Files);
        Assert.Equal(
            ["signers.json", "node.json", "encryption/config.yaml", "revision/etc/kubernetes/manifests/etcd.yaml", "etcd/snapshot.db"],
            read.Manifest.Files.Select(file => file.Path)
        );
        var cluster = read.Manifest.Cluster;
        var snapshot = read.Manifest.Snapshot;
        Assert.Equal(("cp2", 3L, "10.0.0.9:6443"), (cluster.Node, cluster.Revision, cluster.Endpoint));
        Assert.Equal(("0000000000000001", 4L, Began), (cluster.EtcdClusterId, cluster.Epoch, read.Manifest.CreatedAt));
        Assert.Equal(("cp1", 8L, "f9d0a17d", 13L), (snapshot.Member, snapshot.Revision, snapshot.Hash, snapshot.TotalKeys));
    }

    [Theory]
    [InlineData(506_000_000, false, false)] // needs 6.5 MB on top of the reserve
    [InlineData(507_000_000, false, true)]
    [InlineData(512_000_000, true, false)] // and as much again for the staged archive
    [InlineData(514_000_000, true, true)]
    public async Task Make_ReserveOfTheNodesDisk_IsKept(long free, bool compress, bool isMade)
    {
        (_free, _compress) = (free, compress);
        _databaseSize = 5_000_000;
        if (isMade)
        {
            await MakeAsync(Snapshot);
            return;
        }

        var error = await Assert.ThrowsAsync<CpctlException>(() =>
            MakeAsync((_, _) => throw new InvalidOperationException("etcd was asked"))
        );

        Assert.Equal(ExitCode.Refused, error.Code);
        Assert.Contains($"{free / 1_000_000}.0 MB are free, and 500 MB must stay free", error.Why, StringComparison.Ordinal);
        Assert.Empty(Left);
    }

    [Theory]
    [InlineData(true, false, "age -d -i key backup.tar.age")]
    [InlineData(true, true, "age -d -i key backup.tar.age | zstd -d")]
    [InlineData(false, false, "cat backup.tar.age")]
    public async Task Make_Bundle_OpensWithOrdinaryTools(bool encrypted, bool compress, string open)
    {
        _compress = compress;
        await MakeAsync(Snapshot, encrypted);
        await File.WriteAllTextAsync(_paths.At("tmp/key"), _key.ToKeyFile(Began), Cancellation);

        Assert.Empty(await Tool.RunAsync("bash", "-eo", "pipefail", "-c", $"cd {_paths.At("tmp")}; {open} | tar -x 2>&1"));

        Assert.Equal(Snapshot, await File.ReadAllBytesAsync(_paths.At("tmp/etcd/snapshot.db"), Cancellation));
        Assert.Equal(SignerSet.TryLoad(_paths)!.ToJson(), await File.ReadAllBytesAsync(_paths.At("tmp/signers.json"), Cancellation));
    }

    [Theory]
    [InlineData(0)]
    [InlineData(511)]
    [InlineData(30_000)]
    [InlineData(60_000)]
    public async Task Make_KeysChangeWhileTheSnapshotArrives_HasTheNewOnesAndStagesNothing(int more)
    {
        var made = await MakeAsync(
            async (output, cancellationToken) =>
            {
                await output.WriteAsync(Snapshot, cancellationToken);
                Assert.Empty(Directory.EnumerateFiles(_paths.BackupDirectory));
                AtomicFile.Write(_paths.EncryptionConfigFile, new byte[more], FileModes.Secret);
            }
        );

        Assert.Equal(more, made.Manifest.Files.Single(file => file.Path == BundleLayout.EncryptionConfig).SizeBytes);
        Assert.True((await BackupFileReader.ReadBundleAsync(Output, [_key], Cancellation)).IsGood);
    }

    [Fact]
    public async Task Make_FilesOutgrowTheirGap_FailsAndLeavesNothing()
    {
        var error = await Assert.ThrowsAsync<IOException>(() =>
            MakeAsync(
                async (output, cancellationToken) =>
                {
                    await output.WriteAsync(Snapshot, cancellationToken);
                    AtomicFile.Write(_paths.EncryptionConfigFile, new byte[200_000], FileModes.Secret);
                }
            )
        );

        Assert.Contains("grew while the snapshot arrived", error.Message, StringComparison.Ordinal);
        Assert.Empty(Left);
    }

    [Fact]
    public async Task Make_SnapshotChangedOnItsWay_FailsAndLeavesNothing()
    {
        var changed = Snapshot;
        changed[^40] ^= 1;

        Assert.Contains("SHA-256", (await Assert.ThrowsAsync<CpctlException>(() => MakeAsync(changed))).Why, StringComparison.Ordinal);
        Assert.Empty(Left);
    }

    [Theory]
    [InlineData(1)]
    [InlineData(BackupDiskSpaceChecker.BytesBetweenChecks + 1)]
    public async Task Make_DiskFillsWhileTheSnapshotComes_IsStoppedWithTheNumbersAndLeavesNothing(int before)
    {
        var error = await Assert.ThrowsAsync<CpctlException>(() =>
            MakeAsync(
                async (output, cancellationToken) =>
                {
                    await output.WriteAsync(new byte[before], cancellationToken);
                    _free = 499_000_000;
                    for (var written = 0; written <= 2 * BackupDiskSpaceChecker.BytesBetweenChecks; written += 1 << 20)
                        await output.WriteAsync(new byte[1 << 20], cancellationToken);
                    Assert.Fail("it was written on");
                }
            )
        );

        Assert.Equal(ExitCode.Refused, error.Code);
        Assert.Contains("499.0 MB were left free, and 500 MB must stay free for etcd", error.Why, StringComparison.Ordinal);
        Assert.Empty(Left);
    }

    [Theory]
    [InlineData(true)]
    [InlineData(false)]
    public async Task Make_DiskFillsBeforeTheBundle_IsStoppedAndLeavesNothing(bool encrypted)
    {
        _fillsWithTheBundle = true;
        var error = await Assert.ThrowsAsync<CpctlException>(() => MakeAsync(Snapshot, encrypted));

        Assert.Contains("499.0 MB were left free", error.Why, StringComparison.Ordinal);
        Assert.Empty(Left);
        _fillsWithTheBundle = false;
        await MakeAsync(Snapshot, encrypted);
        Assert.Equal([Output], Left);
    }

    [Fact]
    public async Task Make_InTheClear_IsAnArchive()
    {
        await MakeAsync(Snapshot, encrypted: false);

        Assert.Equal(BackupFileKind.PlaintextBundle, BackupFileReader.KindOf(Output));
        Assert.Contains("signers.json", await Tool.RunAsync("tar", "-t", "-f", Output), StringComparison.Ordinal);
    }

    [Theory]
    [InlineData(0)]
    [InlineData(20_000)]
    [InlineData(36_864)]
    [InlineData(36_895)]
    public async Task Make_SnapshotCutOffOnItsWay_FailsAndLeavesNothing(int length)
    {
        var error = await Assert.ThrowsAsync<CpctlException>(() => MakeAsync(Snapshot[..length]));

        Assert.Equal(ExitCode.Failed, error.Code);
        Assert.Empty(Left);
    }

    [Fact]
    public async Task Make_MemberDies_LeavesNothingAndWorksTheNextTime()
    {
        Directory.CreateDirectory(_paths.At("tmp"));
        await Assert.ThrowsAsync<IOException>(() => MakeAsync((_, _) => throw new IOException("gone")));
        Assert.Empty(Left);

        await MakeAsync(Snapshot);
        Assert.Equal([Output], Left);
    }

    [Fact]
    public async Task Make_RemainsOfAKilledOne_AreCleared()
    {
        AtomicFile.Write(Path.Combine(_paths.BackupDirectory, "snapshot.db"), "half", FileModes.Secret);

        await MakeAsync(Snapshot);

        Assert.Equal([Output], Left);
    }

    [Fact]
    public async Task Make_AnotherIsBeingMade_IsRefused()
    {
        using var other = FileLock.TryAcquire(_paths.BackupLock);

        Assert.Equal(ExitCode.Refused, (await Assert.ThrowsAsync<CpctlException>(() => MakeAsync(Snapshot))).Code);
    }

    [Fact]
    public async Task Lock_AnotherBackupEnds_IsTakenAfterIt()
    {
        using var other = FileLock.TryAcquire(_paths.BackupLock)!;
        var locking = new BackupBundleCreator(_paths, TimeProvider.System, "0.1.0").LockAsync(() => Task.CompletedTask, Cancellation);
        Assert.False(locking.IsCompleted);

        other.Dispose();

        using var held = await locking;
        Assert.Null(FileLock.TryAcquire(_paths.BackupLock));
    }

    [Fact]
    public async Task Lock_AnotherBackupDoesNotEnd_IsRefusedAtTheLimit()
    {
        using var other = FileLock.TryAcquire(_paths.BackupLock);
        var time = new FakeTimeProvider();
        var locking = new BackupBundleCreator(_paths, time, "0.1.0").LockAsync(() => Task.CompletedTask, Cancellation);

        time.Advance(BackupBundleCreator.LockLimit);

        Assert.Equal(ExitCode.Refused, (await Assert.ThrowsAsync<CpctlException>(() => locking)).Code);
    }

    [Fact]
    public async Task Make_SignersOfAnotherCluster_IsBadInput()
    {
        File.Delete(_paths.SignersFile);
        SampleCluster.NewSigners().Save(_paths);

        Assert.Equal(ExitCode.BadInput, (await Assert.ThrowsAsync<CpctlException>(() => MakeAsync(Snapshot))).Code);
    }

    private static byte[] Snapshot => File.ReadAllBytes(SampleBundle.Snapshot);

    private Task<BundleVerifyResult> MakeAsync(byte[] snapshot, bool encrypted = true) =>
        MakeAsync((output, cancellationToken) => output.WriteAsync(snapshot, cancellationToken).AsTask(), encrypted);

    private Task<BundleVerifyResult> MakeAsync(Func<Stream, CancellationToken, Task> fetch, bool encrypted = true)
    {
        Directory.CreateDirectory(_paths.At("tmp"));
        var source = SampleCluster.Leader(databaseSize: _databaseSize);
        return new BackupBundleCreator(_paths, TimeProvider.System, "0.1.0")
        {
            SpaceOf = _ => new FileSystemSpace(
                "8:1",
                _fillsWithTheBundle && Directory.EnumerateFiles(_paths.At("tmp")).Any() ? 499_000_000 : _free
            ),
        }.MakeAsync(
            new BundleCreationRequest(Output, encrypted ? [_key.Recipient] : [], SampleCluster.View(source), source, fetch)
            {
                Began = Began,
                Compress = _compress,
            },
            Cancellation
        );
    }
}
