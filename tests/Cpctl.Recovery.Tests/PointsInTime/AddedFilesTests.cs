using System.Text.Json.Nodes;
using Cpctl.Pki.Signers;
using Cpctl.Recovery.Age;
using Cpctl.Recovery.Bundles;
using Cpctl.Recovery.PointsInTime;
using Cpctl.Recovery.Segments;
using Cpctl.Recovery.Tests.Age;

namespace Cpctl.Recovery.Tests.PointsInTime;

/// <summary>Files that the cluster did not write neither redirect nor block a restore.</summary>
[Trait("Category", "Unit")]
public sealed class AddedFilesTests
{
    private const string Copy = "cpctl-20270101T000000Z-cp1.tar";

    private static readonly SignerSet Stranger = SampleCluster.NewSigners();

    [Theory]
    [InlineData("epoch", "99")]
    [InlineData("etcdClusterId", "\"ff\"")]
    [InlineData("cluster", "\"11111111-1111-1111-1111-111111111111\"")]
    [InlineData("revision", "5000")]
    public async Task Latest_AnOldBundleHasANewRecord_SkipsAndNamesIt(string field, string value)
    {
        using var chain = await StoredChain.CreateAsync();
        await chain.AddBundleAsync(chain.HistoryOf(2, "aa"), StoredChain.Start.AddMinutes(10));
        CopyBundle(chain, Copy, record => (record[field], record["createdAt"]) = (JsonNode.Parse(value), "2027-01-01T00:00:00Z"));

        using var bundle = await chain.OpenAsync("latest");

        Assert.Equal(2, bundle.Report.Manifest.Cluster.Epoch);
        Assert.Contains($"skipped {Copy} (", bundle.Moment!.Derivation, StringComparison.Ordinal);
    }

    [Fact]
    public async Task Latest_TheNewestBundleHasAnotherCAAndKey_NamesItWithItsTimeAndTheOptions()
    {
        var cancellation = TestContext.Current.CancellationToken;
        using var chain = await StoredChain.CreateAsync();
        var path = await chain.AddBundleAsync(chain.HistoryOf(2, "aa"), StoredChain.Start.AddMinutes(10));
        var content = Sealed.Of(await File.ReadAllBytesAsync(path, cancellation), AgeIdentity.Create());
        var json = await File.ReadAllBytesAsync(path + ".json", cancellation);
        var changed = BundleMetadata.TryParse(json)! with { SizeBytes = content.Length };
        await File.WriteAllBytesAsync(path, content, cancellation);
        await File.WriteAllBytesAsync(path + ".json", SignedJson.Sign(changed.ToJson(), BundleMetadata.SignedAs, Stranger), cancellation);

        using var latest = await chain.OpenAsync("latest");
        using var earlier = await chain.OpenAsync("12");

        Assert.Equal(14, latest.Revision);
        Assert.EndsWith(
            $"; {changed.File} of 2026-01-02T03:14:05Z is NEWER, but not taken: it is encrypted for 1 other key(s). "
                + "Specify the key file of one of its recipients with --identity. "
                + "If the cluster's CA was rotated, --ca-cert-hash must then be the new pin.",
            latest.Moment!.Derivation,
            StringComparison.Ordinal
        );
        Assert.DoesNotContain("NEWER", earlier.Moment!.Derivation, StringComparison.Ordinal);
    }

    [Theory]
    [InlineData(14, 16, true)] // It continues the chain.
    [InlineData(10, 99, true)] // It forks the chain.
    [InlineData(1, 99, false)] // It seems to follow the bundle.
    [InlineData(50, 60, false)] // It suggests a gap.
    public async Task Latest_AFileHasASegmentsName_SkipsAndNamesIt(long after, long last, bool isLinked)
    {
        using var chain = await StoredChain.CreateAsync();
        var previous = isLinked ? chain.Segments.Single(segment => segment.Name.Last == after).Name.Hash : SegmentName.NoHash;
        var name = new SegmentName(after, last, StoredChain.TimeOf(last), previous, "12345678");
        chain.Write(chain.History, name, []);
        var lines = new List<string>();

        using var bundle = await chain.OpenAsync("latest");
        await chain.ListChangesAsync(change => lines.Add(change.Name), lines.Add);

        Assert.Equal((14, StoredChain.TimeOf(14)), (bundle.Revision, bundle.Time));
        Assert.EndsWith(
            $"; skipped {chain.History.PathOf(name)} (its header is damaged)",
            bundle.Moment!.Derivation,
            StringComparison.Ordinal
        );
        Assert.Equal("s14", lines[^2]);
        Assert.Contains(name.ToString(), lines[^1], StringComparison.Ordinal);
    }

    [Fact]
    public async Task Open_AnyFilesAreAdded_GivesTheSameMoments()
    {
        for (var seed = 0; seed < 40; seed++)
        {
            var random = new Random(seed);
            using var chain = await StoredChain.CreateAsync();
            var second = chain.HistoryOf(2, "aa");
            await chain.AddBundleAsync(second, StoredChain.TimeOf(40));
            List<Segment> genuine = [.. chain.Segments, chain.AddSegment(second, StoredChain.TimeOf(50))];
            EtcdLineage[] histories = [chain.History, second, second with { Epoch = 7, EtcdClusterId = "ff" }];
            for (var count = 0; count < 8; count++)
                AddFile(chain, genuine, histories[random.Next(3)], random);

            using var latest = await chain.OpenAsync("latest");
            using var byTime = await chain.OpenAsync("2026-01-02T03:05:41Z");
            using var byRevision = await chain.OpenAsync("13");

            var found = new[] { latest, byTime, byRevision }.Select(one => $"{one.Report.Manifest.Cluster.Epoch}/{one.Revision}");
            Assert.Equal($"seed {seed}: 2/10 1/12 1/13", $"seed {seed}: {string.Join(' ', found)}");
        }
    }

    private static void AddFile(StoredChain chain, List<Segment> genuine, EtcdLineage history, Random random)
    {
        var (after, time, model) = (random.Next(6, 16), StoredChain.TimeOf(random.Next(-20, 90)), genuine[random.Next(genuine.Count)]);
        switch (random.Next(4))
        {
            case 0:
                CopyBundle(chain, $"cpctl-{random.Next()}.tar", record =>
                {
                    (record["epoch"], record["etcdClusterId"], record["revision"]) = (history.Epoch, history.EtcdClusterId, after);
                    (record["createdAt"], record["verifiedAt"]) = (time, time);
                });
                break;
            case 1:
                chain.AddSegment(history, time, Stranger);
                break;
            case 2:
                chain.Write(history, new(model.Name.Last, model.Name.Last + random.Next(1, 9), time, model.Name.Hash, "12345678"), []);
                break;
            default:
                chain.Write(
                    history,
                    model.Name with
                    {
                        After = Math.Min(after, model.Name.After),
                        Until = time.AddSeconds(1),
                    },
                    model.Content
                );
                break;
        }
    }

    private static void CopyBundle(StoredChain chain, string name, Action<JsonNode> change)
    {
        var record = JsonNode.Parse(File.ReadAllText(chain.Bundle + ".json"))!;
        record["file"] = name;
        change(record);
        File.Copy(chain.Bundle, Path.Combine(chain.Place, name));
        File.WriteAllText(Path.Combine(chain.Place, name + ".json"), record.ToJsonString());
    }
}
