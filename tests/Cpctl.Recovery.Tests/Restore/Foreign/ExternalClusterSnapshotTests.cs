using Cpctl.Api.Contract;
using Cpctl.Api.Contract.Resources;
using Cpctl.Recovery.Restore.Foreign;

namespace Cpctl.Recovery.Tests.Restore.Foreign;

[Trait("Category", "Unit")]
public sealed class ExternalClusterSnapshotTests : IDisposable
{
    private static readonly string Snapshot = Path.Combine(AppContext.BaseDirectory, "Data", "snapshot.db");
    private readonly string _directory = TemporaryFolder.Create().FullName;

    public void Dispose() => Directory.Delete(_directory, recursive: true);

    [Fact]
    public async Task Open_NothingFits_SaysEverythingAtOnce()
    {
        await File.WriteAllTextAsync(Path.Combine(_directory, "encryption.yaml"), "kind: Secret", Cancellation);

        var refused = await OpenAsync(Snapshot, Path.Combine(_directory, "encryption.yaml"));

        Assert.Equal(ExitCode.BadInput, refused.Code);
        Assert.All(
            [
                "/ca.crt",
                "/etcd/ca.crt",
                "/front-proxy-ca.crt",
                "/sa.key",
                "not an EncryptionConfiguration",
                "no Service default/kubernetes",
                "spec.etcd.version 3.4.1 is older",
            ],
            expected => Assert.Contains(expected, refused.Why, StringComparison.Ordinal)
        );
    }

    [Theory]
    [InlineData(0)]
    [InlineData(100)]
    [InlineData(4096)]
    [InlineData(9000)]
    public async Task Open_Truncated_IsNoGoodBackup(int length)
    {
        var cut = Path.Combine(_directory, "cut.db");
        await File.WriteAllBytesAsync(cut, (await File.ReadAllBytesAsync(Snapshot, Cancellation))[..length], Cancellation);

        Assert.Equal(ExitCode.Failed, (await OpenAsync(cut)).Code);
    }

    [Fact]
    public async Task Open_OneBitIsOther_IsNoGoodBackup()
    {
        var bytes = await File.ReadAllBytesAsync(Snapshot, Cancellation);
        bytes[bytes.Length / 2] ^= 1;
        var changed = Path.Combine(_directory, "changed.db");
        await File.WriteAllBytesAsync(changed, bytes, Cancellation);

        Assert.Equal(ExitCode.Failed, (await OpenAsync(changed)).Code);
    }

    private async Task<CpctlException> OpenAsync(string snapshot, string? encryption = null)
    {
        var spec = new ControlPlaneSpec
        {
            Version = "v1.20.2",
            Etcd = new EtcdSpec { Version = "3.4.1" },
        };
        return await Assert.ThrowsAsync<CpctlException>(() =>
            ExternalClusterSnapshot.OpenAsync(
                snapshot,
                new ExternalClusterRestoreArguments(_directory, "cluster.yaml", encryption),
                spec,
                TimeProvider.System,
                Cancellation
            )
        );
    }
}
