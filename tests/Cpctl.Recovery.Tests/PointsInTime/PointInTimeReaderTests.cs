using System.Text;
using System.Text.Json.Nodes;
using Cpctl.Api.Contract;
using Cpctl.Etcd.Restoration;
using Cpctl.Recovery.Bundles;
using Cpctl.Recovery.Deletions;
using Cpctl.Recovery.PointsInTime;

namespace Cpctl.Recovery.Tests.PointsInTime;

[Trait("Category", "Unit")]
public sealed class PointInTimeReaderTests
{
    [Theory]
    [InlineData("8", 8, "")]
    [InlineData("9", 9, "c9")]
    [InlineData("10", 10, "s10")]
    [InlineData("13", 13, "s10 s12 c13")]
    [InlineData("latest", 14, "s10 s12 s14")]
    [InlineData("2026-01-02T03:05:00Z", 8, "")]
    [InlineData("2026-01-02T03:05:29.999Z", 10, "s10")]
    [InlineData("2026-01-02T04:05:30+01:00", 11, "s10 c11")]
    [InlineData("2026-01-02T03:06:00Z", 14, "s10 s12 s14")]
    public async Task Open_AMoment_HasItsRevisionAndWholeTransactions(string at, long revision, string objects)
    {
        using var chain = await StoredChain.CreateAsync();

        using var bundle = await chain.OpenAsync(at);

        Assert.Equal((revision, objects), (bundle.Revision, Later(bundle)));
        Assert.StartsWith(at == $"{revision}" ? $"revision {at}," : at, bundle.Moment!.Derivation, StringComparison.Ordinal);
        Assert.Equal($"{revision}", PointInTimeReader.Resumed("10m ago", bundle.Display));
    }

    [Theory]
    [InlineData("7", "the backups begin later, with revision 8")]
    [InlineData("2026-01-02T03:04:59Z", "the backups begin later, with revision 8")]
    [InlineData("15", "nothing later is stored")]
    [InlineData("2026-01-02T03:06:01Z", "nothing later is stored")]
    public async Task Open_OutsideTheSpan_IsBadInput(string at, string why)
    {
        using var chain = await StoredChain.CreateAsync();

        var error = await Assert.ThrowsAsync<CpctlException>(() => chain.OpenAsync(at));

        Assert.Equal(ExitCode.BadInput, error.Code);
        Assert.StartsWith(why, error.Why, StringComparison.Ordinal);
    }

    [Theory]
    [InlineData("missing", "no segment continues after revision 10; the next one is 000000000012-")]
    [InlineData("flipped", "its content is damaged")]
    [InlineData("truncated", "its content is damaged")]
    [InlineData("empty", "its header is damaged")]
    [InlineData("swapped", "it was changed or renamed: its header is that of 000000000012-")]
    [InlineData("forged", "it is not signed by the cluster's CA")]
    [InlineData("foreign", "it is of cluster")]
    [InlineData("newer", "its format is version 2, of a newer cpctl")]
    [InlineData("relinked", "it does not continue the segment before it")]
    public async Task Open_SecondSegmentIsBad_NamesItAndTheLastMoment(string fault, string why)
    {
        using var chain = await StoredChain.CreateAsync();
        var (file, content) = (chain.FileOf(chain.Segments[1]), chain.Segments[1].Content);
        File.Delete(file);
        var other = fault switch
        {
            "forged" => chain.Seal(1, by: SampleCluster.NewSigners()),
            "foreign" => chain.Seal(1, header => header with { History = chain.History with { Epoch = 2 } }),
            "newer" => chain.Seal(1, header => header with { FormatVersion = 2 }),
            "relinked" => chain.Seal(1, header => header with { Previous = header.Previous![..8] + new string('0', 56) }),
            _ => null,
        };
        if (other is not null)
        {
            chain.Store(other, chain.History);
        }
        else if (fault != "missing")
        {
            byte[] changed = fault switch
            {
                "flipped" => [.. content[..^1], (byte)~content[^1]],
                "truncated" => content[..^9],
                "swapped" => chain.Segments[2].Content,
                _ => [],
            };
            await File.WriteAllBytesAsync(file, changed, Cancellation);
        }

        var error = await Assert.ThrowsAsync<CpctlException>(() => chain.OpenAsync("latest"));

        Assert.Equal(ExitCode.Failed, error.Code);
        Assert.Contains(why, error.Why, StringComparison.Ordinal);
        Assert.Contains(fault == "missing" ? "after revision 10" : "/000000000010-000000000012-", error.Why, StringComparison.Ordinal);
        Assert.StartsWith("The last moment before that is 2026-01-02T03:05:20.000Z: use --at 10.", error.Remedy, StringComparison.Ordinal);
        using var reachable = await chain.OpenAsync("10");
        Assert.Equal("s10", Later(reachable));
    }

    /// <summary>Gardener's etcd-backup-restore #1044: a file's name had another revision than its snapshot.</summary>
    [Fact]
    public async Task Open_RecordClaimsAnotherRevision_IsRefused()
    {
        using var chain = await StoredChain.CreateAsync();
        var record = Directory.GetFiles(chain.Place, "*.json").Single();
        var text = await File.ReadAllTextAsync(record, Cancellation);
        await File.WriteAllTextAsync(record, text.Replace("\"revision\": 8", "\"revision\": 10", StringComparison.Ordinal), Cancellation);

        var error = await Assert.ThrowsAsync<CpctlException>(() => chain.OpenAsync("latest"));

        Assert.Contains("it has revision 8 of etcd 6e3bd23ae5f1eae0", error.Why, StringComparison.Ordinal);
        Assert.EndsWith("unlike its record", error.Why, StringComparison.Ordinal);
    }

    [Fact]
    public async Task Segment_WithAgeAndZstd_IsReadable()
    {
        using var chain = await StoredChain.CreateAsync(segments: 1);
        var file = chain.FileOf(chain.Segments[0]);

        var body = await Tool.RunAsync("bash", "-o", "pipefail", "-c", $"tail -n +2 {file} | age -d -i {chain.KeyFile} | zstd -d");

        Assert.Contains("/registry/secrets/other/s10", body, StringComparison.Ordinal);
        Assert.Equal(10, (long)JsonNode.Parse(await Tool.RunAsync("head", "-n", "1", file))!["last"]!);
    }

    /// <summary>
    /// The archive has a compressed bundle and two segments of format 1 from a real etcd, and a key that opens nothing else.
    /// </summary>
    [Fact]
    public async Task Open_StoredSegmentsOfFormat1_HasTheirKeys()
    {
        var folder = TemporaryFolder.Create();
        var (place, keyFile) = await StoredChain.ExtractFormat1Async(folder.FullName);

        using var bundle = await StoredChain.OpenAsync(place, "latest", keyFile);

        var keys = new List<string>();
        SnapshotKeyReader.Visit(
            bundle.Snapshot,
            (key, value) => keys.Add($"{Encoding.UTF8.GetString(key)}={Convert.ToHexString(value)}"),
            Cancellation
        );
        Assert.Equal(["/registry/second=02", "/registry/mark=01"], keys);
        folder.Delete(recursive: true);
    }

    [Theory]
    [InlineData(null, null, "", "", "9 created c9|10 deleted c9|10 created s10|11 created c11|12 deleted c11|12 created s12")]
    [InlineData("11", null, "shop", "", "11 created c11|12 deleted c11")]
    [InlineData("2026-01-02T03:05:11Z", "11", "", "", "10 deleted c9|10 created s10|11 created c11")]
    [InlineData(null, null, "", "Secret", "10 created s10|12 created s12")]
    public async Task Log_WithFilters_ListsTheirChanges(string? since, string? until, string ns, string kind, string expected)
    {
        using var chain = await StoredChain.CreateAsync(segments: 2);
        var lines = new List<string>();

        await new BackupChangeLog(StoredChain.Access, lines.Add).ListAsync(
            new BackupSource(chain.Place, until, [chain.KeyFile]),
            since,
            new ChangeFilter(ns == "" ? [] : [ns], kind == "" ? [] : [kind], []),
            change => lines.Add($"{change.Revision} {change.Change} {change.Name}"),
            Cancellation
        );

        Assert.Equal(expected, string.Join('|', lines));
    }

    [Fact]
    public async Task Log_UnknownKind_IsRefusedWithTheNearestName()
    {
        using var chain = await StoredChain.CreateAsync();
        var (log, source) = (new BackupChangeLog(StoredChain.Access, _ => { }), new BackupSource(chain.Place, null, [chain.KeyFile]));

        var error = await Assert.ThrowsAsync<CpctlException>(() =>
            log.ListAsync(source, null, new([], ["secrts"], []), _ => { }, Cancellation)
        );

        Assert.Equal((ExitCode.BadInput, "Did you mean secrets?"), (error.Code, error.Remedy));
    }

    [Fact]
    public async Task Log_SegmentIsMissing_SaysWhereTheListEnds()
    {
        using var chain = await StoredChain.CreateAsync();
        File.Delete(chain.FileOf(chain.Segments[1]));
        var notes = new List<string>();

        await chain.ListChangesAsync(_ => { }, notes.Add);

        Assert.StartsWith("the changes after revision 10 are not listed", Assert.Single(notes), StringComparison.Ordinal);
    }

    /// <summary>The names of the objects that the segments have added to the bundle.</summary>
    private static string Later(OpenedBundle bundle)
    {
        var names = new List<string>();
        ExpectedEtcdContent.Read(
            bundle.Snapshot,
            (key, revision, _) => names.AddRange(revision > 8 ? [Encoding.UTF8.GetString(key).Split('/')[^1]] : []),
            Cancellation
        );
        return string.Join(' ', names);
    }
}
