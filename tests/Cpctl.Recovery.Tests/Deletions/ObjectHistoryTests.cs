using System.Text;
using System.Text.Json.Nodes;
using Cpctl.Api.Contract.Configuration;
using Cpctl.Etcd.Database;
using Cpctl.Recovery.Deletions;
using Cpctl.Recovery.Objects;
using Cpctl.Recovery.PointsInTime;
using Cpctl.Recovery.Segments;
using Google.Protobuf;
using Mvccpb;
using ObjectChange = Cpctl.Recovery.Deletions.ObjectChange;

namespace Cpctl.Recovery.Tests.Deletions;

/// <summary>Each history has the bundle at revision 10, and one change in each later revision.</summary>
[Trait("Category", "Unit")]
public sealed class ObjectHistoryTests
{
    private const string Shop = "namespaces/shop";
    private const string Settings = "configmaps/shop/settings";
    private const string Definition = "apiextensions.k8s.io/customresourcedefinitions/churns.example.com";

    private static readonly DateTimeOffset Start = new(2026, 3, 1, 14, 0, 0, TimeSpan.Zero);
    private static readonly ObjectName SettingsName = new("configmaps", "shop", "settings");

    private readonly ObjectHistory _history = new([]);
    private readonly Dictionary<string, long> _starts = [];
    private long _revision = 10;

    [Fact]
    public void Newest_OfANamespace_IsItsFirstDeletionTimestamp()
    {
        Load(Shop, Json("n"));

        ObjectChange[] changes = [Put(Shop, Json("n", isDeleting: true)), Put(Shop, Json("n", isDeleting: true)), Delete(Shop)];

        Assert.Equal([true, false, false], changes.Select(change => change.BeginsDeletion));
        var found = Assert.Single(Newest(new("namespaces", null, "shop"), null));
        Assert.Equal((10L, DeletionStart.Seen), (found.Origin.Before, found.Origin.Start));
    }

    [Fact]
    public void Newest_OfANamespacesContent_IsFromBeforeTheNamespacesDeletion()
    {
        Load(Shop, Json("n"));
        Put(Settings, Json("c"));
        Put(Shop, Json("n", isDeleting: true));
        Delete(Settings);

        var found = Assert.Single(Newest(SettingsName, null));

        Assert.Equal(11, found.Origin.Before);
        Assert.Contains("`cpctl undelete namespaces shop` restores all", found.Describe(Start), StringComparison.Ordinal);
    }

    [Fact]
    public void Newest_CreatedAfterItsOwnersDeletionBegan_IsFromBeforeItsOwnDeletion()
    {
        Load("deployments/shop/web", Json("d"));
        Put("deployments/shop/web", Json("d", isDeleting: true));
        Put(Settings, Json("c", owner: "d"));
        Delete(Settings);

        Assert.Equal(12, Assert.Single(Newest(SettingsName, null)).Origin.Before);
    }

    [Fact]
    public void Newest_CauseBeganBeforeTheBundle_PointsToAnEarlierOne()
    {
        Load(Shop, Json("n", isDeleting: true));
        Load(Settings, Json("c"));
        Delete(Settings);

        Assert.Equal(DeletionStart.Earlier, Assert.Single(Newest(SettingsName, null)).Origin.Start);
    }

    [Theory]
    [InlineData("third", "second Later")]
    [InlineData(null, "second Later")]
    [InlineData("second", "first Seen")]
    public void Newest_CreatedAgain_IsTheLastOneThatTheClusterLacks(string? live, string expected)
    {
        Load(Settings, Json("first"));
        Delete(Settings);
        Put(Settings, Json("second"));

        var found = Assert.Single(Newest(SettingsName, live));

        Assert.Equal(expected, $"{found.Target.Metadata.Uid} {found.Start}");
    }

    [Theory]
    [InlineData("""{"metadata": {"uid": "c"}}""")]
    [InlineData("k8s:enc:kms:v2:vault:unreadable")]
    public void Newest_NeverDeleted_FindsNothing(string value)
    {
        Load(Settings, Encoding.UTF8.GetBytes(value));

        Assert.Empty(Newest(SettingsName, "c"));
    }

    [Fact]
    public void List_GroupsByCause_AndHidesARollout()
    {
        Load(Definition, """{"metadata": {"uid": "crd"}, "spec": {"names": {"kind": "Churn", "shortNames": ["ch"]}}}"""u8.ToArray());
        Load("example.com/churns/shop/butter", Json("b"));
        Load("secrets/shop/password", Json("s", owner: "b"));
        Load("pods/shop/web-1", Json("p", owner: "alive"));
        Delete("pods/shop/web-1");
        Put(Definition, Json("crd", isDeleting: true));
        Delete("example.com/churns/shop/butter");
        Delete(Definition);
        Delete("secrets/shop/password");

        var all = Assert.Single(DeletionListBuilder.Of([_history], PointInTime.Oldest, null, null));
        var byShortName = Assert.Single(DeletionListBuilder.Of([_history], PointInTime.Oldest, "ch", null));

        Assert.Equal("cpctl undelete customresourcedefinitions churns.example.com", all.Command);
        Assert.Equal(["churns.example.com", "secrets"], all.TookAlong.Select(count => count.Key));
        Assert.Equal(("butter", "churns.example.com"), (byShortName.Name.Name, byShortName.Cause?.Name));
    }

    [Fact]
    public void List_CauseBeganEarlier_GroupsUnderIt_AndHidesHelperObjects()
    {
        Load(Shop, Json("n", isDeleting: true));
        Load(Settings, Json("c"));
        Load("pods/kube-system/cpctl-run-1", Json("p"));
        Load("example.com/churns/other/butter", Json("b"));
        Load("apiregistration.k8s.io/apiservices/v1.example.com", Json("a"));
        Delete(Settings);
        Delete("pods/kube-system/cpctl-run-1");
        Delete("apiregistration.k8s.io/apiservices/v1.example.com");

        var only = Assert.Single(DeletionListBuilder.Of([_history], PointInTime.Oldest, null, null));

        Assert.Equal(("shop", "1: configmaps (1)"), (only.Name.Name, only.Extent));
    }

    [Fact]
    public void Deletion_SeenLate_HasTheTimeOfItsDeletionTimestamp()
    {
        Put(Shop, """{"metadata": {"uid": "n", "deletionTimestamp": "2026-03-01T13:00:00Z"}}"""u8.ToArray());

        Assert.Equal(Start.AddHours(-1), Assert.Single(_history.Deletions).Time);
    }

    [Fact]
    public void Suggestion_TwoLettersAreSwapped_IsTheName() => Assert.Equal("shop", SpellingSuggestion.Closest("shpo", ["ship", "shop"]));

    [Fact]
    public void Metadata_InProtobuf_IsRead()
    {
        var metadata = new ProtoWriter()
            .Bytes(5, "mine"u8)
            .Bytes(9, new ProtoWriter().Number(1, (ulong)Start.ToUnixTimeSeconds()).Written)
            .Bytes(13, new ProtoWriter().Bytes(4, "owner"u8).Written);
        byte[] value = [.. "k8s\0"u8, .. new ProtoWriter().Bytes(2, new ProtoWriter().Bytes(1, metadata.Written).Written).Written];

        var read = ObjectDeletionMetadata.Of(value)!;

        Assert.Equal(("mine", Start, "owner"), (read.Uid, read.DeletedAt!.Value, Assert.Single(read.Owners)));
    }

    [Fact]
    public void Warning_InsideANamespacesDeletion_NamesTheRevisionBefore()
    {
        var key = Encoding.UTF8.GetBytes($"/registry/{Shop}");
        Put(Shop, Json("n"));
        Put(Shop, Json("n", isDeleting: true));
        Put(Shop, Json("n", isDeleting: true));

        Assert.EndsWith(
            "use --at 11",
            TerminatingObjectFinder.Warning(key, Json("n", isDeleting: true), _starts),
            StringComparison.Ordinal
        );
        Assert.Null(TerminatingObjectFinder.Warning(key, Json("n"), _starts));
    }

    [Fact]
    public void StillDeleting_NamesWhatHoldsTheNamespace()
    {
        var json = new JsonObject
        {
            ["metadata"] = new JsonObject { ["name"] = "shop", ["finalizers"] = new JsonArray("example.com/hold") },
            ["status"] = new JsonObject { ["conditions"] = new JsonArray(new JsonObject { ["status"] = "True", ["message"] = "1 pod" }) },
        };

        var error = LiveObjectLookup.StillDeleting(new(new("", "v1", "Namespace", "namespaces", IsNamespaced: false), json));

        Assert.Equal("1 pod; it has the finalizer example.com/hold", error.Why);
    }

    private static byte[] Json(string uid, bool isDeleting = false, string? owner = null)
    {
        var metadata = new JsonObject { ["uid"] = uid, ["deletionTimestamp"] = isDeleting ? "2026-03-01T14:00:00Z" : null };
        if (owner is not null)
            metadata["ownerReferences"] = new JsonArray(new JsonObject { ["uid"] = owner });
        return Encoding.UTF8.GetBytes(new JsonObject { ["metadata"] = metadata }.ToJsonString());
    }

    private List<ObjectDeletion> Newest(ObjectName name, string? live) =>
        _history.Newest(new Dictionary<ObjectName, string?> { [name] = live }, _revision, Start);

    private void Load(string key, byte[] value) => _history.Load(Encoding.UTF8.GetBytes($"/registry/{key}"), value, _revision, Start);

    private ObjectChange Delete(string key) => Put(key, []);

    private ObjectChange Put(string key, byte[] value)
    {
        var pair = new KeyValue { Key = ByteString.CopyFromUtf8($"/registry/{key}"), Value = ByteString.CopyFrom(value) };
        var change = new SegmentChange
        {
            Revision = ++_revision,
            Seen = Start,
            IsDeletion = value.Length == 0,
            Pair = pair.ToByteArray(),
        };
        TerminatingObjectFinder.Track(_starts, change, Start);
        return _history.Add(change);
    }
}
