using System.Text;
using System.Text.Json;
using System.Text.Json.Nodes;
using Cpctl.Api.Contract.Resources;
using Cpctl.Bootstrap.Members;
using Cpctl.Etcd.Restoration;
using Cpctl.Recovery.Restore;

namespace Cpctl.Recovery.Tests.Restore;

[Trait("Category", "Unit")]
public sealed class RestoreEtcdKeyEditorTests
{
    private const string ClusterKey = "/registry/cpctl.dev/controlplanes/cluster";
    private const string WorkerKey = "/registry/cpctl.dev/controlplanenodes/w1";

    private static readonly ControlPlaneInSnapshot Facts = new(
        new ControlPlane { Status = new ControlPlaneStatus { Etcd = new EtcdClusterStatus { Epoch = 4 } } },
        [SampleCluster.Node("cp1"), SampleCluster.Node("w1", role: "worker")],
        LatestRevision: 7
    );

    [Fact]
    public void Edit_ControlPlane_LeadsHereAndForgetsTheOldMachines()
    {
        var edited = Edit(
            ClusterKey,
            """
            {"kind":"ControlPlane","metadata":{"name":"cluster","uid":"u","generation":3,"annotations":{"cpctl.dev/rotate":"etcd/1","other":"stays"}},
             "spec":{"version":"v1.20.2","controlPlaneEndpoint":"10.0.0.1:6443","unknownToUs":1,"backup":{"schedule":"0 * * * *"}},
             "status":{"latestRevision":7,"nodes":[{"name":"cp1"}],"settingsCanaries":[{"node":"w1"}],
              "etcd":{"epoch":4,"members":[{"name":"cp1","clientURLs":["https://10.0.0.1:2379"]}]}}}
            """
        );

        var expected = JsonNode.Parse(
            """
            {"kind":"ControlPlane","metadata":{"name":"cluster","uid":"u","generation":3,"annotations":{"other":"stays"}},
             "spec":{"version":"v1.20.2","controlPlaneEndpoint":"10.0.0.9:6443","unknownToUs":1,"backup":{"schedule":"0 * * * *","paused":true},"images":{"cpctl":"image"}},
             "status":{"latestRevision":7,"etcd":{"epoch":5,"members":[],"alarms":[]},"settingsCanaries":[{"node":"w1"}]}}
            """
        );
        Assert.True(JsonNode.DeepEquals(expected, edited), edited?.ToJsonString());
    }

    [Theory]
    [InlineData("\"2026-01-01T00:00:00Z\"", "v1.20.4")]
    [InlineData("null", "v1.20.3")]
    public void Edit_ControlPlaneWithUpdates_GoesOnWithTheReleaseThatRanEverywhere(string completed, string version)
    {
        var stored = Encoding.UTF8.GetBytes(
            $$"""
            {"metadata":{"name":"cluster"},"spec":{"version":"v1.20.2","updates":{"source":"https://r.example/index.json"} },
             "status":{"updates":{"sequence":7,"failed":[{"name":"bad"}],
              "target":{"name":"new","kubernetes":"v1.20.4","etcd":"3.5.31","completedAt":{{completed}} },
              "previous":{"name":"old","kubernetes":"v1.20.3","etcd":"3.5.31","completedAt":"2025-12-01T00:00:00Z"} } } }
            """
        );
        var facts = ControlPlaneInSnapshot.Of([new(ClusterKey, stored)]);

        var restored = Restored(facts, new RestoredSpec("10.0.0.9:6443", "image", 7, 5), stored);

        Assert.Equal((version, version), (facts.ControlPlane.Spec.Version, EffectiveSpec.Of(restored).Spec.Version));
        Assert.Equal("v1.20.2", restored.Spec.Version);
        Assert.Equal((7, "bad"), (restored.Status!.Updates!.Sequence, Assert.Single(restored.Status.Updates.Failed).Name));
    }

    [Theory]
    [InlineData("ApprovalNeeded", "v1.34.0", "v1.33.4")]
    [InlineData("Rehearsing", "v1.33.5", "v1.33.4")]
    [InlineData("RollingOut", "v1.33.5", "v1.33.5")]
    public void Edit_ControlPlaneWithAHeldVersion_GoesOnWithTheOneThatRan(string reason, string edited, string version)
    {
        var stored = Encoding.UTF8.GetBytes(
            $$"""
            {"spec":{"version":"{{edited}}","images":{"apiServer":"r.example/api:{{edited}}"} },
             "status":{"version":"v1.33.4","conditions":[{"type":"Progressing","status":"False","reason":"{{reason}}"}] } }
            """
        );
        var facts = ControlPlaneInSnapshot.Of([new(ClusterKey, stored)]);

        var restored = Restored(facts, new RestoredSpec("lb:6443", "image", 7, 5), stored).Spec;

        foreach (var spec in new[] { facts.ControlPlane.Spec, facts.WrittenSpec, restored })
            Assert.Equal($"{version} r.example/api:{version} 3.5", $"{spec.Version} {spec.Images.ApiServer} {spec.EtcdVersion[..3]}");
    }

    [Theory]
    [InlineData(true, "10.0.0.7")]
    [InlineData(false, null)]
    public void Edit_ControlPlaneWithAVirtualAddress_KeepsItOnlyInItsNetwork(bool isInNetwork, string? expected)
    {
        var stored = """{"spec":{"virtualIP":{"address":"10.0.0.7"}}}"""u8.ToArray();

        var restored = Restored(Facts, new RestoredSpec("10.0.0.9:6443", "image", 7, 5, isInNetwork), stored);

        Assert.Equal(expected, restored.Spec.VirtualIP?.Address);
    }

    /// <summary>A worker has not tried this cluster's endpoint, and loses what it was asked to do. An evicted one stays evicted.</summary>
    [Theory]
    [InlineData("""{"status":{"phase":"Ready","endpoints":[{"endpoint":"lb:6443"}]}}""", """{"status":{"phase":"Ready"}}""")]
    [InlineData(
        """
            {"metadata":{"name":"w1"},"spec":{"targetRevision":7,"role":"worker","ip":"10.0.0.5","leave":true,"replacedBy":"w2",
             "restart":{"id":"a"},"reboot":{"id":"c"},"drain":{"state":"Done"},"renewCertificates":{"id":"b"},"retry":2,
             "poolMachine":{"id":"m"},"workerSettings":"{}"}}
            """,
        """{"metadata":{"name":"w1","annotations":{"cpctl.dev/restored":"true"}},"spec":"""
            + """{"targetRevision":7,"role":"worker","ip":"10.0.0.5"}}"""
    )]
    [InlineData("""{"spec":{"leave":true,"evict":true,"retry":1}}""", """{"spec":{"leave":true,"evict":true}}""")]
    public void Edit_Worker_StaysWithoutWhatBelongedToTheOldCluster(string stored, string expected) =>
        Assert.Equal(expected, Edit(WorkerKey, stored)?.ToJsonString());

    [Theory]
    [InlineData("ejecting rollout-paused backup-paused", "backup-paused")]
    [InlineData("rollout-paused retry-addons", "rollout-paused retry-addons")]
    [InlineData("rotate taken-over-by of-a-later-release", "")]
    public void Edit_ControlPlaneWithAnnotations_KeepsOnlyTheUsersPausesAndRetry(string stored, string kept)
    {
        var annotations = string.Join(',', stored.Split(' ').Select(name => $"\"cpctl.dev/{name}\":\"true\""));

        var edited = Edit(ClusterKey, $$"""{"metadata":{"annotations":{ {{annotations}} } },"spec":{} }""");

        Assert.Equal(kept, string.Join(' ', edited!["metadata"]!["annotations"]!.AsObject().Select(one => one.Key["cpctl.dev/".Length..])));
    }

    [Theory]
    [InlineData("w1", "10.0.0.9", true)]
    [InlineData("renamed", "10.0.0.5", true)]
    [InlineData("new", "10.0.0.9", false)]
    public void Edit_MachineWasAWorker_DropsThatWorker(string name, string ip, bool isDropped)
    {
        var facts = Facts with { Nodes = [SampleCluster.Node("w1", "10.0.0.5", NodeRoles.Worker)] };
        var sut = new RestoreEtcdKeyEditor(facts, new RestoredSpec("lb:6443", "image", 7, 5) { Node = (name, ip) });

        foreach (var folder in new[] { "cpctl.dev/controlplanenodes/", "minions/", "clusterrolebindings/cpctl:agent:" })
            Assert.Equal(isDropped, sut.Edit(Encoding.UTF8.GetBytes($"/registry/{folder}w1"), "{}"u8) == RestoreKeyAction.Drop);
    }

    [Fact]
    public void Edit_OldControlPlaneNode_Dropped() =>
        Assert.Equal(RestoreKeyAction.Drop, Raw("/registry/cpctl.dev/controlplanenodes/cp1", "{}"));

    [Fact]
    public void Edit_AnythingElse_Untouched() =>
        Assert.Equal(RestoreKeyAction.Keep, Raw("/registry/secrets/shop/password", "k8s:enc:secretbox:v1:"));

    [Fact]
    public void Edit_UnreadableControlPlane_NamesIt() => Assert.Throws<InvalidDataException>(() => Raw(ClusterKey, "not json"));

    private static ControlPlane Restored(ControlPlaneInSnapshot facts, RestoredSpec spec, byte[] stored)
    {
        var edit = new RestoreEtcdKeyEditor(facts, spec).Edit(Encoding.UTF8.GetBytes(ClusterKey), stored);
        return JsonSerializer.Deserialize(edit.Value, ApiJson.Default.ControlPlane)!;
    }

    private static JsonNode? Edit(string key, string value) => JsonNode.Parse(Raw(key, value).Value);

    private static RestoreKeyAction Raw(string key, string value) =>
        new RestoreEtcdKeyEditor(Facts, new RestoredSpec("10.0.0.9:6443", "image", Facts.LatestRevision, Facts.Epoch + 1)).Edit(
            Encoding.UTF8.GetBytes(key),
            Encoding.UTF8.GetBytes(value)
        );
}
