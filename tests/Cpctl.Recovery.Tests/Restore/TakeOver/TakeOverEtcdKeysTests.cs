using System.Text;
using System.Text.Json.Nodes;
using Cpctl.Bootstrap.Members;
using Cpctl.Recovery.Restore.TakeOver;

namespace Cpctl.Recovery.Tests.Restore.TakeOver;

[Trait("Category", "Unit")]
public sealed class TakeOverEtcdKeysTests
{
    private const string Folder = "/registry/cpctl.dev/controlplanenodes/";
    private const string Worker = Folder + "w1";

    [Fact]
    public void Edit_ANode_ComesWithoutWhatItWasAskedToDo()
    {
        var edited = JsonNode.Parse(
            TakeOverEtcdKeys.Edit(
                "/registry/cpctl.dev/controlplanenodes/cp1",
                Encoding.UTF8.GetBytes("""{"spec":{"ip":"10.0.0.1","targetRevision":7,"leave":true,"retry":2}}""")
            )
        )!;

        Assert.True(JsonNode.DeepEquals(JsonNode.Parse("""{"ip":"10.0.0.1","targetRevision":7}"""), edited["spec"]));
    }

    [Fact]
    public void Edit_AnythingElse_StaysAsItIs() => Assert.Equal([1, 2], TakeOverEtcdKeys.Edit("/registry/minions/cp1", [1, 2]));

    [Theory]
    [InlineData("""{"metadata":{"name":"w1","uid":"a"},"spec":{"role":"worker"}}""", "create")]
    [InlineData("""{"metadata":{"name":"w1","uid":"a"},"spec":{"role":"control-plane"}}""", "put")]
    [InlineData("""{"metadata":{"name":"w1","uid":"a"},"spec":{"role":"worker","pool":"gpu"}}""", "put")]
    [InlineData("""{"metadata":{"name":"w1","uid":"a"},"spec":{"role":"worker","leave":true,"evict":true}}""", "put")]
    [InlineData("""{"metadata":{"name":"w1","uid":"b"},"spec":{"role":"worker"}}""", "put")]
    [InlineData(null, "delete")]
    public void Writes_WorkerOfTheBackup_BecomesWhatItIsNow(string? now, string write) =>
        Assert.Equal(write, Writes(now is null ? [] : [(Worker, now)], "new")[Worker]);

    [Fact]
    public void Writes_TheMachineWasAWorker_KeepsItsNewNode() =>
        Assert.Empty(Writes([(Worker, """{"metadata":{"name":"w1","uid":"b"}}"""), ("/registry/minions/w1", "")], "w1"));

    [Theory]
    [InlineData("secrets/kube-system/bootstrap-token-abcdef", false, "delete")]
    [InlineData("secrets/kube-system/bootstrap-token-abcdef", true, "put")]
    [InlineData("clusterrolebindings/cpctl:user:jane:admin", false, "delete")]
    [InlineData("configmaps/cpctl-system/evicted-nodes", true, "put")]
    [InlineData("secrets/cpctl-system/registry-credentials", false, "delete")]
    [InlineData("secrets/cpctl-system/backup-store", true, "put")]
    [InlineData("secrets/cpctl-system/backup-store", false, null)]
    [InlineData("cpctl.dev/nodepools/gpu", true, "put")]
    [InlineData("secrets/cpctl-system/revision-8", true, "create")]
    [InlineData("secrets/cpctl-system/signers", true, null)]
    [InlineData("secrets/shop/password", false, null)]
    [InlineData("minions/w2", true, "put")]
    [InlineData("minions/w2", false, "delete")]
    [InlineData("minions/new", true, null)]
    [InlineData("minions/new", false, null)]
    public void Writes_RestoredKey_KeepsRevocationsAndTheOtherNodesAsTheyAreNow(string key, bool existsNow, string? write) =>
        Assert.Equal(
            write,
            Writes(existsNow ? [($"/registry/{key}", "")] : [], "new", $"/registry/{key}").GetValueOrDefault($"/registry/{key}")
        );

    [Fact]
    public void Writes_NodesThatJoinedTheRestoredCluster_Stay() =>
        Assert.Equal(
            ["/registry/minions/gone"],
            Writes([], "new", "/registry/minions/gone", $"{Folder}new", "/registry/minions/w1", Worker, "/registry/minions/w2").Keys
        );

    [Fact]
    public void Writes_SubnetsAreFreedFirstAndOwnersComeBeforeWhatTheyOwn()
    {
        string[] order = ["minions/w1", "csinodes/w1", "cpctl.dev/controlplanenodes/w1", "clusterrolebindings/cpctl:agent:w1"];
        order = [.. order.Select(key => $"/registry/{key}")];
        var writes = Writes([.. Enumerable.Reverse(order).Select(key => (key, "{}"))], "new", "/registry/minions/w2");
        Assert.Equal(["/registry/minions/w2", .. order], writes.Keys.Take(order.Length + 1));
    }

    /// <param name="restoredKeys">In the order of their creation.</param>
    private static Dictionary<string, string> Writes((string Key, string Value)[] present, string machine, params string[] restoredKeys)
    {
        var backup = ControlPlaneInSnapshot.Of(Values([(Worker, """{"metadata":{"name":"w1","uid":"a"},"spec":{"role":"worker"}}""")]));
        var created = restoredKeys.ToDictionary(key => key, key => (long)Array.IndexOf(restoredKeys, key), StringComparer.Ordinal);
        return TakeOverEtcdKeys
            .Writes(backup.Workers, restoredKeys, created, Values(present), (machine, "10.0.0.9"))
            .ToDictionary(
                write => write.Key,
                write =>
                    write switch
                    {
                        { Value: null } => "delete",
                        { Overwrites: true } => "put",
                        _ => "create",
                    },
                StringComparer.Ordinal
            );

        static Dictionary<string, byte[]> Values((string Key, string Value)[] values) =>
            values
                .Append((Key: "/registry/cpctl.dev/controlplanes/cluster", Value: """{"spec":{}}"""))
                .ToDictionary(one => one.Key, one => Encoding.UTF8.GetBytes(one.Value), StringComparer.Ordinal);
    }
}
