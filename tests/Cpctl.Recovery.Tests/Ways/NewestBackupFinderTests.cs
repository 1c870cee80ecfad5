using Cpctl.Api.Contract;
using Cpctl.Recovery.Moments;
using Cpctl.Recovery.Restore;
using Cpctl.Recovery.Tests.Moments;
using Cpctl.Recovery.Ways;

namespace Cpctl.Recovery.Tests.Ways;

[Trait("Category", "Unit")]
public sealed class NewestBackupFinderTests
{
    private static CancellationToken Cancellation => TestContext.Current.CancellationToken;

    [Theory]
    [InlineData(null)]
    [InlineData("12")]
    public async Task Survey_AChain_SaysWhatARestoreThenReaches(string? at)
    {
        using var chain = await StoredChain.CreateAsync();

        var found = Assert.Single(await SurveyAsync(chain, at));

        var source = new BackupSource(found.Location, found.At, [chain.KeyFile]);
        Assert.Equal((await BackupRestoreCheck.OpenAsync(StoredChain.Access, source, null, null, Cancellation)).LastWrite, found.LastWrite);
        Assert.Equal(StoredChain.TimeOf(at is null ? 14 : 12), found.LastWrite!.Time);
    }

    [Fact]
    public async Task Survey_BundlesAlone_FindsTheNewestWithAndWithoutARecord()
    {
        using var chain = await StoredChain.CreateAsync(segments: 0);
        foreach (var name in new[] { "cpctl-20260103T000000Z-cp2.tar.age", "cpctl-20260104T000000Z-cp1.tar.age", "notes.txt" })
            await File.WriteAllTextAsync(Path.Combine(chain.Place, name), "", Cancellation);

        var found = await SurveyAsync(chain, null);

        Assert.Equal(
            [("cpctl-20260102T030405Z-cp1.tar", 2), ("cpctl-20260104T000000Z-cp1.tar.age", 4)],
            found.Select(backup => (Path.GetFileName(backup.Location), backup.LastWrite!.Time!.Value.Day))
        );
    }

    [Fact]
    public async Task Survey_AGapOrAMomentBeyondTheEnd_IsNoBackupToTakeSilently()
    {
        using var chain = await StoredChain.CreateAsync();
        Assert.Contains("nothing later is stored", Assert.Single(await SurveyAsync(chain, "99")).Damage, StringComparison.Ordinal);

        File.Delete(chain.FileOf(chain.Segments[1]));
        Assert.Contains("--at 10", Assert.Single(await SurveyAsync(chain, null)).Objection, StringComparison.Ordinal);
    }

    [Fact]
    public async Task Backups_OfAnotherCluster_DoNotCount()
    {
        using var chain = await StoredChain.CreateAsync(segments: 0);
        var source = new BackupSource(Assert.Single(await SurveyAsync(chain, null)).Location, null, []);

        Assert.Empty(await new NewestBackupFinder(null, Guid.AllBitsSet, TimeProvider.System).OfDirectoryAsync(chain.Place, Cancellation));
        var error = await Assert.ThrowsAsync<CpctlException>(() =>
            BackupRestoreCheck.OpenAsync(null, source, null, Guid.AllBitsSet, Cancellation)
        );
        Assert.Equal(ExitCode.Refused, error.Code);
    }

    private static Task<IReadOnlyList<InventoryBackup>> SurveyAsync(StoredChain chain, string? at) =>
        new NewestBackupFinder(at, null, TimeProvider.System).OfDirectoryAsync(chain.Place, Cancellation);
}
