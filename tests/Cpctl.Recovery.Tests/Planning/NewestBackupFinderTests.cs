using Cpctl.Api.Contract;
using Cpctl.Recovery.Destinations;
using Cpctl.Recovery.Planning;
using Cpctl.Recovery.PointsInTime;
using Cpctl.Recovery.Restore;
using Cpctl.Recovery.Tests.PointsInTime;

namespace Cpctl.Recovery.Tests.Planning;

[Trait("Category", "Unit")]
public sealed class NewestBackupFinderTests
{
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

    [Theory]
    [InlineData(14, 3600)]
    [InlineData(14, -3600)]
    [InlineData(20, 3600)]
    public async Task Verify_ASegmentWasCopiedToAnotherName_HasTheLastGenuineWrite(int after, int seconds)
    {
        using var chain = await StoredChain.CreateAsync();
        var (last, genuine) = (chain.Segments[^1], Assert.Single(await SurveyAsync(chain, null)));
        var name = last.Name with { After = after, Last = 99, Until = last.Name.Until.AddSeconds(seconds), Previous = last.Name.Hash };
        chain.Write(chain.History, name, last.Content);

        var (listed, verified, problems) = await VerifyAsBucketAsync(chain);

        Assert.True(listed.LastWrite != genuine.LastWrite || listed.Objection is not null);
        Assert.Equal(genuine.LastWrite, verified.LastWrite);
        Assert.Null(verified.Objection);
        Assert.Empty(problems);
    }

    [Fact]
    public async Task Verify_TheBackupDoesNotOpen_HasNoTimeAndSaysWhy()
    {
        using var chain = await StoredChain.CreateAsync();
        File.Delete(chain.FileOf(chain.Segments[1]));

        var (_, verified, problems) = await VerifyAsBucketAsync(chain);

        Assert.Null(verified.LastWrite);
        Assert.Contains("--at 10", verified.Objection, StringComparison.Ordinal);
        Assert.StartsWith("s3://backups/prod claims writes until", Assert.Single(problems), StringComparison.Ordinal);
    }

    [Fact]
    public async Task Verify_TheBackupOpens_KeepsWhatItSaysOfItself()
    {
        var listed = new BackupCandidate("s3://backups/prod", "latest", null);
        var opened = listed with { Version = "v1.34.3", Nodes = [new("cp1", "10.0.0.1")], Warnings = ["one", "another"] };

        Assert.Equal(opened, await BackupRestoreCheck.VerifyAsync(listed, () => Task.FromResult(opened), Assert.Fail));
    }

    /// <summary>Lists and verifies the chain's directory as if it were a bucket.</summary>
    private static async Task<(BackupCandidate Listed, BackupCandidate Verified, List<string> Problems)> VerifyAsBucketAsync(
        StoredChain chain
    )
    {
        var listed = Assert.Single(await SurveyAsync(chain, "latest")) with { Location = "s3://backups/prod" };
        var access = StoredChain.Access with
        {
            OpenBucket = (_, _) => Task.FromResult(new BundleStore(new DirectoryDestination(chain.Place))),
        };
        var (source, problems) = (new BackupSource(listed.Location, listed.At, [chain.KeyFile]), new List<string>());
        var verified = await BackupRestoreCheck.VerifyAsync(
            listed,
            () => BackupRestoreCheck.OpenAsync(access, source, null, null, Cancellation),
            problems.Add
        );
        return (listed, verified, problems);
    }

    private static Task<IReadOnlyList<BackupCandidate>> SurveyAsync(StoredChain chain, string? at) =>
        new NewestBackupFinder(at, null, TimeProvider.System).OfDirectoryAsync(chain.Place, Cancellation);
}
