using System.Security.Cryptography;
using System.Text.Json;
using System.Text.Json.Nodes;
using Cpctl.Api.Contract;
using Cpctl.Api.Contract.Resources;
using Cpctl.NodeLocal.Tests;
using Cpctl.Recovery.Age;
using Cpctl.Recovery.Bundles;
using Cpctl.Recovery.Deletions;
using Cpctl.Recovery.Destinations;
using Cpctl.Recovery.Handover;
using Cpctl.Recovery.Inspection;
using Cpctl.Recovery.PointsInTime;
using Cpctl.Recovery.Quorum;
using Cpctl.Recovery.Segments;
using Cpctl.Recovery.Tests.Age;
using Cpctl.Recovery.Tests.Bundles;
using Cpctl.Recovery.Tests.Objects;
using Cpctl.Recovery.Tests.PointsInTime;
using Microsoft.Extensions.Time.Testing;

namespace Cpctl.Recovery.Tests.Handover;

/// <summary>A workstation has the recovery key, and a node in the same process has the backups and gets file keys.</summary>
[Trait("Category", "Unit")]
public sealed class FileKeyExportTests : IDisposable
{
    private const string Bucket = "s3://bucket/blue";

    private readonly TemporaryNode _node = new();
    private readonly FakeTimeProvider _time = new(StoredChain.TimeOf(20));

    /// <summary>Everything that the node has received.</summary>
    private readonly List<string> _received = [];

    private BackupOpenDependencies Access =>
        StoredChain.Access with
        {
            Services = StoredChain.Access.Services with { Paths = _node.Paths },
        };

    public void Dispose() => _node.Dispose();

    [Fact]
    public async Task Identity_OfABundleThatAgeWrote_OpensItAndNoOther_AndHasNothingOfTheRecoveryKey()
    {
        using var sample = new SampleBundle();
        var (key, first, second) = (sample.At("key"), sample.At("first.tar.age"), sample.At("second.tar.age"));
        await File.WriteAllBytesAsync(sample.At("plain"), await sample.BuildAsync(), Cancellation);
        await Tool.RunAsync("age-keygen", "-o", key);
        var recipient = (await Tool.RunAsync("age-keygen", "-y", key)).Trim();
        foreach (var file in new[] { first, second })
            await Tool.RunAsync("age", "-r", AgeIdentity.Create().Recipient.ToString(), "-r", recipient, "-o", file, sample.At("plain"));

        var identity = await HandOverAsync(new([new BackupSource(first, null, [key])]));

        Assert.True((await InspectedBackup.ReadAsync(Access, first, [identity], Cancellation)).IsGood);
        var error = await Assert.ThrowsAsync<CpctlException>(() => InspectedBackup.ReadAsync(Access, second, [identity], Cancellation));
        Assert.Equal("it is encrypted for 2 other key(s)", error.Why);
        Assert.Equal(AgeHeader.FileKeySize, Assert.Single(KeysIn(identity).Keys).Value.Length);
        var secret = AgeKeyReader.Read([key])[0].Scalar.ToArray();
        foreach (var form in new[] { "AGE-SECRET-KEY", AgeBase64.Encode(secret), Convert.ToHexString(secret) })
            Assert.DoesNotContain(form, string.Concat(_received), StringComparison.OrdinalIgnoreCase);
    }

    [Theory]
    [InlineData("8", 8, 0)]
    [InlineData("9", 9, 1)]
    [InlineData("12", 12, 2)]
    [InlineData("2026-01-02T03:05:20Z", 10, 2)]
    [InlineData("90s ago", 11, 2)] // By the workstation's clock.
    public async Task Identity_OfAMoment_OpensOnlyTheFilesThatLeadThere(string at, long revision, int segments)
    {
        using var chain = await StoredChain.CreateAsync(isEncrypted: true);
        var other = await chain.AddBundleAsync(chain.HistoryOf(2, "aa"), StoredChain.Start.AddMinutes(10));
        var source = new BackupSource(at == "8" ? chain.Bundle : chain.Place, at, [chain.KeyFile]);

        var identity = await HandOverAsync(new([source]));

        using var bundle = await StoredChain.OpenAsync(source.Location, at, identity);
        Assert.Equal(revision, bundle.Revision);
        Assert.Equal(1 + segments, KeysIn(identity).Keys.Count);
        await Assert.ThrowsAsync<CpctlException>(() => StoredChain.OpenAsync(source.Location, "14", identity));
        await Assert.ThrowsAsync<CpctlException>(() => InspectedBackup.ReadAsync(Access, other, [identity], Cancellation));
    }

    [Fact]
    public async Task Latest_FilesArriveAfterTheHandover_IsTheMomentOfTheHandover()
    {
        using var chain = await StoredChain.CreateAsync(isEncrypted: true);
        var identity = await HandOverAsync(Latest(chain));
        chain.Store(chain.Seal(3));
        await chain.AddBundleAsync(chain.History, StoredChain.TimeOf(16));
        chain.AddSegment(chain.HistoryOf(2, "aa"), StoredChain.TimeOf(30));

        using var bundle = await StoredChain.OpenAsync(chain.Place, "latest", identity);

        Assert.Equal(14, bundle.Revision);
    }

    [Fact]
    public async Task Latest_ASegmentIsMissing_StillFails()
    {
        using var chain = await StoredChain.CreateAsync(isEncrypted: true);
        File.Delete(chain.FileOf(chain.Segments[1]));
        var identity = await HandOverAsync(Latest(chain));

        var error = await Assert.ThrowsAsync<CpctlException>(() => StoredChain.OpenAsync(chain.Place, "latest", identity));

        Assert.StartsWith("no segment continues after revision 10", error.Why, StringComparison.Ordinal);
    }

    [Fact]
    public async Task Latest_TheNodeHasAnUnfinishedRestore_IsTheMomentWithWhichItBegan()
    {
        using var chain = await StoredChain.CreateAsync(isEncrypted: true);
        using var begun = await chain.OpenAsync("12");
        new InPlaceRestoreRecord(begun.Display, "token", 2, [], "", StoredChain.Start).Save(_node.Paths);

        var identity = await HandOverAsync(Latest(chain) with { Resumes = true });

        var source = PointInTimeReader.ResumedSource(new(chain.Place, "latest", [identity]), begun.Display);
        using var resumed = await PointInTimeReader.OpenAsync(Access, source, Cancellation);
        Assert.Equal(begun.Display, resumed.Display);
        Assert.Equal(3, KeysIn(identity).Keys.Count);
    }

    [Theory]
    [InlineData("damaged", "its SHA-256 is")]
    [InlineData("of another key", "it is encrypted for 1 other key(s)")]
    [InlineData("a copy with a forged record", "unlike its record")]
    [InlineData("a copy in another cluster", "unlike its record")]
    public async Task Latest_TheNewestBundleIsUnusable_FallsBackAndGetsOneBundlesKey(string fault, string why)
    {
        using var chain = await StoredChain.CreateAsync(isEncrypted: true);
        var newest = await chain.AddBundleAsync(chain.History, StoredChain.Start.AddSeconds(1));
        var content = await File.ReadAllBytesAsync(newest, Cancellation);
        var record = JsonNode.Parse(await File.ReadAllTextAsync(newest + ".json", Cancellation))!;
        if (fault == "damaged")
            content[^1] ^= 1;
        else if (fault == "of another key")
            content = Sealed.Of(Sealed.Open(content, AgeKeyReader.Read([chain.KeyFile])[0]), AgeIdentity.Create());
        else if (fault == "a copy with a forged record")
            record["revision"] = 9;
        else
            record["cluster"] = Guid.AllBitsSet.ToString();
        if (fault != "damaged")
            record["sha256"] = Convert.ToHexStringLower(SHA256.HashData(content));
        await File.WriteAllBytesAsync(newest, content, Cancellation);
        await File.WriteAllTextAsync(newest + ".json", record.ToJsonString(), Cancellation);

        var identity = await HandOverAsync(Latest(chain));

        using var bundle = await StoredChain.OpenAsync(chain.Place, "latest", identity);
        Assert.Equal(14, bundle.Revision);
        Assert.Contains($"skipped {Path.GetFileName(newest)} (", bundle.Moment!.Derivation, StringComparison.Ordinal);
        Assert.Contains(why, bundle.Moment.Derivation, StringComparison.Ordinal);
        Assert.Equal(Path.GetFileName(chain.Bundle), Assert.Single(KeysIn(identity).Chosen));
        Assert.Equal(4, KeysIn(identity).Keys.Count);
    }

    [Fact]
    public async Task Latest_AForgedSegmentMakesAnOldHistorySeemNewest_FailsAndNamesTheRightBundle()
    {
        using var chain = await StoredChain.CreateAsync(isEncrypted: true);
        var right = await chain.AddBundleAsync(chain.HistoryOf(2, "aa"), StoredChain.Start.AddMinutes(10));
        chain.Write(chain.History, new(14, 16, StoredChain.Start.AddDays(1), chain.Segments[2].Name.Hash, "12345678"), []);
        var identity = await HandOverAsync(Latest(chain));

        var error = await Assert.ThrowsAsync<CpctlException>(() => StoredChain.OpenAsync(chain.Place, "latest", identity));

        Assert.Contains($"specify {right} in place of the location", error.Remedy, StringComparison.Ordinal);
        using var bundle = await StoredChain.OpenAsync(right, "latest", await HandOverAsync(new([new(right, "latest", [chain.KeyFile])])));
        Assert.Equal(2, bundle.Report.Manifest.Cluster.Epoch);
    }

    [Fact]
    public async Task Identity_AnotherBundleIsStoredAsASegment_HasNoKeyForIt()
    {
        using var chain = await StoredChain.CreateAsync(isEncrypted: true);
        var old = await chain.AddBundleAsync(chain.HistoryOf(0, "aa"), StoredChain.Start.AddDays(-1));
        var name = new SegmentName(10, 99, StoredChain.TimeOf(11), chain.Segments[0].Name.Hash, "12345678");
        chain.Write(chain.History, name, [(byte)'\n', .. await File.ReadAllBytesAsync(old, Cancellation)]);

        var identity = await HandOverAsync(Latest(chain));

        await Assert.ThrowsAsync<CpctlException>(() => InspectedBackup.ReadAsync(Access, old, [identity], Cancellation));
        using var bundle = await StoredChain.OpenAsync(chain.Place, "latest", identity);
        Assert.Equal(14, bundle.Revision);
    }

    [Theory]
    [InlineData("more files")]
    [InlineData("a listing")]
    [InlineData("no JSON")]
    public async Task Identity_TheNodeAnswersWithOtherThanOneBundle_IsRefused(string fault)
    {
        using var chain = await StoredChain.CreateAsync(isEncrypted: true);
        var start = await File.ReadAllBytesAsync(chain.Bundle, Cancellation);
        var answer = fault == "more files" ? new BackupHeaderReply { Bundle = start, Segments = [start] } : new() { Listing = new([], []) };
        var output = fault == "no JSON" ? "hello" : JsonSerializer.Serialize(answer, FileKeyExportJson.Default.BackupHeaderReply);
        var request = new FileKeyRequest([new BackupSource(chain.Bundle, null, [chain.KeyFile])]);

        var error = await Assert.ThrowsAsync<CpctlException>(() =>
            FileKeyExport.IdentityAsync(request, (_, _, _) => Task.FromResult(output), _time, Cancellation)
        );

        Assert.Equal(ExitCode.Refused, error.Code);
    }

    [Theory]
    [InlineData(true)]
    [InlineData(false)]
    public async Task Identity_OfABucket_AsksTheNodeOnlyIfTheWorkstationCannotReadIt(bool isInReach)
    {
        using var chain = await StoredChain.CreateAsync(isEncrypted: true);
        var request = new FileKeyRequest([new BackupSource(Bucket, "latest", [chain.KeyFile])])
        {
            OpenBucket = (_, _) =>
                isInReach
                    ? Task.FromResult(new BundleStore(new DirectoryDestination(chain.Place)))
                    : throw new CpctlException(ExitCode.Unreachable, "no bucket", "no route", "none"),
        };

        var identity = await HandOverAsync(request, bucket: chain.Place);

        using var bundle = await StoredChain.OpenAsync(chain.Place, "latest", identity);
        Assert.Equal((14, isInReach ? 1 : 3), (bundle.Revision, _received.Count));
    }

    [Fact]
    public async Task Identity_OfTwoFilesOfTheWorkstation_OpensBothWithoutAQuery()
    {
        using var chain = await StoredChain.CreateAsync(isEncrypted: true);
        string[] files = [chain.Bundle, await chain.AddBundleAsync(chain.History, StoredChain.TimeOf(16))];
        var request = new FileKeyRequest([.. files.Select(file => new BackupSource(file, null, [chain.KeyFile]))]) { LocalFiles = files };

        var identity = await HandOverAsync(request);

        Assert.Single(_received);
        foreach (var file in files)
            Assert.True((await InspectedBackup.ReadAsync(Access, file, [identity], Cancellation)).IsGood);
    }

    [Fact]
    public async Task Log_OverTwoHistories_ListsWhatTheRecoveryKeyLists()
    {
        using var chain = await StoredChain.CreateAsync(isEncrypted: true);
        var second = chain.HistoryOf(2, "aa");
        await chain.AddBundleAsync(second, StoredChain.TimeOf(40));
        chain.AddSegment(second, StoredChain.TimeOf(50));

        var identity = await HandOverAsync(new([new BackupSource(chain.Place, null, [chain.KeyFile])]) { ListsChanges = true });

        var expected = await LogAsync(chain.KeyFile);
        Assert.Equal(12, expected.Count);
        Assert.Equal(expected, await LogAsync(identity));

        async Task<List<ObjectChange>> LogAsync(string key)
        {
            var changes = new List<ObjectChange>();
            var log = new BackupChangeLog(Access, _ => { });
            await log.ListAsync(new(chain.Place, null, [key]), null, new([], [], []), changes.Add, Cancellation);
            return changes;
        }
    }

    [Theory]
    [InlineData(1, 1)]
    [InlineData(int.MaxValue, 4)]
    public async Task Search_ForDeletions_ReadsTheBundlesWhoseKeysWereSent(int bundles, int deletions)
    {
        using var chain = await StoredChain.CreateAsync(isEncrypted: true);
        var second = chain.HistoryOf(2, "aa");
        await chain.AddBundleAsync(second, StoredChain.TimeOf(40));
        chain.AddSegment(second, StoredChain.TimeOf(50));

        var identity = await HandOverAsync(new([new BackupSource(chain.Place, null, [chain.KeyFile])]) { SearchedBundles = bundles });

        var notes = new List<string>();
        var kind = new Recovery.Objects.ObjectKind(
            "cpctl.dev",
            CpctlApiGroup.RequestedVersion,
            "ControlPlane",
            "controlplanes",
            IsNamespaced: false
        );
        var cluster = new ObjectServer([new(kind, JsonNode.Parse("""{"metadata": {"name": "cluster"}}""")!.AsObject())]);
        var finder = new DeletionFinder(Access with { Connect = cluster.Connect }, new(chain.Place, null, [identity]), null, notes.Add);
        Assert.Equal(deletions, (await finder.ListAsync("cm", "shop", Cancellation)).Count);
        Assert.EndsWith(" to 2026-01-02T03:12:00Z", notes[0], StringComparison.Ordinal);
        Assert.Contains("The continuous backup is off", notes[^1], StringComparison.Ordinal);
    }

    [Fact]
    public async Task Identity_OfACompressedBundleAndSegmentsOfARealEtcd_OpensThem()
    {
        var (place, key) = await StoredChain.ExtractFormat1Async(_node.Paths.Root);

        var identity = await HandOverAsync(new([new BackupSource(place, "latest", [key])]));

        using var expected = await StoredChain.OpenAsync(place, "latest", key);
        using var bundle = await StoredChain.OpenAsync(place, "latest", identity);
        Assert.Equal(expected.Moment, bundle.Moment);
    }

    private static FileKeyRequest Latest(StoredChain chain) => new([new BackupSource(chain.Place, "latest", [chain.KeyFile])]);

    private static FileKeyIdentity KeysIn(string file) => FileKeyIdentity.Parse(File.ReadAllText(file));

    /// <param name="bucket">The directory that the node reads in place of <see cref="Bucket"/>.</param>
    /// <returns>The path of the node's identity.</returns>
    private async Task<string> HandOverAsync(FileKeyRequest request, string bucket = "")
    {
        var identity = await FileKeyExport.IdentityAsync(request, RunAsync, _time, Cancellation);
        _received.Add(identity!);
        var file = Path.Combine(_node.Paths.Root, "file-keys");
        await File.WriteAllTextAsync(file, identity, Cancellation);
        return file;

        Task<string> RunAsync(IReadOnlyList<string> arguments, string input, CancellationToken cancellationToken)
        {
            Assert.Equal("for-workstation backup-files", string.Join(' ', arguments));
            _received.Add(input);
            return BackupHeaderReader.AnswerAsync(Access, input.Replace(Bucket, bucket, StringComparison.Ordinal), cancellationToken);
        }
    }
}
