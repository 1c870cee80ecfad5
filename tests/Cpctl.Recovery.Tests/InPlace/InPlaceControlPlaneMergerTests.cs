using System.Text;
using System.Text.Json.Nodes;
using Cpctl.Etcd.Client;
using Cpctl.Etcd.Restoration;
using Cpctl.Recovery.InPlace;

namespace Cpctl.Recovery.Tests.InPlace;

[Trait("Category", "Unit")]
public sealed class InPlaceControlPlaneMergerTests
{
    private static readonly RestoredMember Member = new("cp1", "https://10.0.0.1:2380", "token");

    [Fact]
    public void Merge_SettingsOfThen_StatusReleasesAndOrdersOfNow()
    {
        var merged = Merge(
            """
            {"metadata":{"name":"cluster","uid":"u","generation":9,"annotations":{"cpctl.dev/rotate":"etcd/2"}},
             "spec":{"version":"v1.21.1","controlPlaneEndpoint":"lb:6443","etcd":{"version":"3.5.30","snapshotCount":1},"images":{"cpctl":"new"},"updates":{"source":"new"},"added":1},
             "status":{"latestRevision":12,"keys":{"generation":4},"etcd":{"epoch":2,"clusterId":"0a","members":[{"name":"cp2"}],"pending":"x"}}}
            """,
            """
            {"metadata":{"name":"cluster","uid":"u","generation":4,"annotations":{"cpctl.dev/rotate":"etcd/1"}},
             "spec":{"version":"v1.20.2","controlPlaneEndpoint":"10.0.0.1:6443","imageRepository":"mirror","etcd":{"version":"3.4.23","snapshotCount":7},"images":{"cpctl":"old"}},
             "status":{"latestRevision":3,"etcd":{"epoch":1}}}
            """
        );

        var expected = JsonNode.Parse(
            $$$$"""
            {"metadata":{"name":"cluster","uid":"u","generation":10,"annotations":{"cpctl.dev/rotate":"etcd/2"}},
             "spec":{"version":"v1.21.1","controlPlaneEndpoint":"lb:6443","etcd":{"version":"3.5.30","snapshotCount":7},"images":{"cpctl":"new"},"updates":{"source":"new"}},
             "status":{"latestRevision":12,"keys":{"generation":4},"etcd":{"clusterId":"{{{{MemberId.ToText(
                Member.ClusterId
            )}}}}","epoch":5,"members":[],"alarms":[]}}}
            """
        );
        Assert.True(JsonNode.DeepEquals(expected, merged), merged?.ToJsonString());
    }

    [Theory]
    [InlineData("lb:6443", true)]
    [InlineData("10.0.0.10:6443", false)]
    public void Merge_EndpointMovedSince_KeepsItsAddressAndTheOldName(string before, bool isKept)
    {
        var spec = Merge(
            """{"spec":{"virtualIP":{"address":"10.0.0.10"},"certSANs":["lb"]},"status":{"endpoint":"10.0.0.10:6443"}}""",
            $$$"""{"spec":{"controlPlaneEndpoint":"{{{before}}}"}}"""
        )!["spec"]!.AsObject();

        Assert.Equal((isKept, isKept), (spec.ContainsKey("virtualIP"), spec.ContainsKey("certSANs")));
    }

    [Fact]
    public void Merge_EndpointIsMoving_KeepsTheAddressThatItMovesTo()
    {
        var merged = Merge(
            """{"spec":{"controlPlaneEndpoint":"10.0.0.10:6443","virtualIP":{"address":"10.0.0.10"}},"status":{"endpoint":"lb:6443"}}""",
            """{"spec":{"controlPlaneEndpoint":"lb:6443"}}"""
        );

        Assert.Equal("10.0.0.10", (string?)merged!["spec"]!["virtualIP"]?["address"]);
    }

    [Theory]
    [InlineData("""{"kubelet":{"source":{"type":"Image"}}}""", "{}", """{"source":{"type":"Image"}}""")]
    [InlineData("{}", """{"kubelet":{"maxPods":50,"source":{"type":"Image"}}}""", """{"maxPods":50}""")]
    public void Merge_KubeletSourceChangedSince_KeepsThePresentOne(string present, string backup, string kubelet) =>
        Assert.Equal(kubelet, Merge($$"""{"spec":{{present}} }""", $$"""{"spec":{{backup}} }""")!["spec"]!["kubelet"]!.ToJsonString());

    [Theory]
    [InlineData("""{"backup":{"recipients":["new"]}}""", """{"backup":{"recipients":["stolen"],"destination":{"directory":"/a/b"}}}""")]
    [InlineData("""{"apiServer":{}}""", """{"apiServer":{"oidc":{"issuerURL":"https://old.example"}}}""")]
    [InlineData("""{"rollout":{"paused":true}}""", "{}")]
    [InlineData("{}", """{"registries":[{"host":"old.example"}],"encryption":{"provider":"kms"}}""")]
    public void Merge_RevokedOrPausedSince_StaysSo(string present, string backup) =>
        Assert.Equal(present, Merge($$"""{"spec":{{present}} }""", $$"""{"spec":{{backup}} }""")!["spec"]!.ToJsonString());

    [Fact]
    public void Merge_SameSettings_NoNewGeneration()
    {
        const string stored = """{"metadata":{"generation":9},"spec":{"version":"v1.20.2","etcd":{"version":"3.5.30"}}}""";

        Assert.Equal(9, (long)Merge(stored, stored)!["metadata"]!["generation"]!);
    }

    [Theory]
    [InlineData("not json")]
    [InlineData("null")]
    [InlineData("[]")]
    [InlineData("{}")]
    public void Merge_Unreadable_SaysSo(string value)
    {
        Assert.Throws<InvalidDataException>(() => Merge(value, """{"spec":{}}"""));
        Assert.Throws<InvalidDataException>(() => Merge("""{"spec":{}}""", value));
    }

    [Theory]
    [InlineData("v1.26.0", null)]
    [InlineData("v1.27.0", "spec.controllerManager.extraArgs.pod-eviction-timeout")]
    public void Problems_BackupHasAFlag_NamesItIfThePresentVersionLacksIt(string version, string? path)
    {
        var present = Encoding.UTF8.GetBytes($$"""{"spec":{"version":"{{version}}"} }""");
        var backup = """{"spec":{"version":"v1.26.0","controllerManager":{"extraArgs":{"pod-eviction-timeout":"1m"}}}}"""u8;

        Assert.Equal(path, InPlaceControlPlaneMerger.Problems(present, backup).SingleOrDefault()?.Path);
    }

    [Fact]
    public void Problems_KeptSettingConflictsWithOneOfTheBackup_NamesIt()
    {
        var present = """{"spec":{"version":"v1.36.2","apiServer":{"oidc":{"issuerURL":"https://login.example","clientID":"a"}}}}"""u8;
        var backup = """{"spec":{"version":"v1.36.2","apiServer":{"extraArgs":{"authentication-config":"/etc/a.yaml"}}}}"""u8;

        Assert.Contains(InPlaceControlPlaneMerger.Problems(present, backup), problem => problem.Path == "spec.apiServer.oidc");
    }

    private static JsonNode? Merge(string present, string backup) =>
        JsonNode.Parse(InPlaceControlPlaneMerger.Merge(Encoding.UTF8.GetBytes(present), Encoding.UTF8.GetBytes(backup), Member, epoch: 5));
}
