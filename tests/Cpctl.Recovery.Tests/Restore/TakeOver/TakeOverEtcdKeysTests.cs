using System.Text;
using System.Text.Json.Nodes;
using Cpctl.Bootstrap.Members;
using Cpctl.Recovery.Restore.TakeOver;

namespace Cpctl.Recovery.Tests.Restore.TakeOver;

[Trait("Category", "Unit")]
public sealed class TakeOverEtcdKeysTests
{
    private const string Worker = "/registry/cpctl.dev/controlplanenodes/w1";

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

    /// <summary>
    /// A ControlPlaneNode whose Node is missing counts as removed; the rights of an agent belong to its ControlPlaneNode and go when that
    /// is missing.
    /// </summary>
    [Theory]
    [InlineData("/registry/minions/", "/registry/cpctl.dev/controlplanenodes/")]
    [InlineData("/registry/minions/", "/registry/csinodes/")]
    [InlineData("/registry/cpctl.dev/controlplanenodes/", "/registry/clusterroles/cpctl:agent:")]
    [InlineData("/registry/cpctl.dev/controlplanenodes/", "/registry/clusterrolebindings/cpctl:agent:")]
    public void Folders_OwnersComeBeforeWhatTheyOwn(string owner, string owned)
    {
        var folders = TakeOverEtcdKeys.Folders.ToList();
        Assert.InRange(folders.IndexOf(owner), 0, folders.IndexOf(owned) - 1);
    }

    private static Dictionary<string, string> Writes((string Key, string Value)[] present, string machine, params string[] restoredKeys)
    {
        var backup = ControlPlaneInSnapshot.Of(Values([(Worker, """{"metadata":{"name":"w1","uid":"a"},"spec":{"role":"worker"}}""")]));
        return TakeOverEtcdKeys
            .Writes(backup.Workers, restoredKeys, Values(present), (machine, "10.0.0.9"))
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
