using System.Text.Json;
using System.Text.Json.Nodes;
using Cpctl.Adoption.Adopt;
using Cpctl.Adoption.Nodes;
using Cpctl.Adoption.Tasks;
using Cpctl.Api.Contract;
using Cpctl.Api.Contract.Resources;
using Cpctl.TestSupport;

namespace Cpctl.Adoption.Tests.Adopt;

/// <summary>The record of an adoption, as a real one has stored it, and what is decided from it.</summary>
[Trait("Category", "Unit")]
public sealed class HandOverTests
{
    private readonly string _stored = File.ReadAllText(ReleaseFixture.PathOf("", "adoption-format-1.json"));

    [Fact]
    public void Record_OfFormat1_OpensWhole() =>
        ReleaseFixture.AssertWhole(
            JsonNode.Parse(_stored)!,
            JsonSerializer.SerializeToNode(AdoptionRecord.Parse(_stored), AdoptionProgressJson.Default.AdoptionRecord)
        );

    [Theory]
    [InlineData("")]
    [InlineData("null")]
    [InlineData("{}")]
    [InlineData("""{"kind": "Adoption", "spec": {}, "controlPlane": [], "format": 2}""")]
    public void Record_DamagedOrNewer_IsRefused(string text) =>
        Assert.Equal(ExitCode.Refused, Assert.Throws<CpctlException>(() => AdoptionRecord.Parse(text)).Code);

    [Theory]
    [InlineData("", null)]
    [InlineData("setting", null)]
    [InlineData("version", "Kubernetes or etcd has another version")]
    [InlineData("proxy", "cpctl runs kube-proxy, which reaches the API through its agents")]
    [InlineData("join", "nodes have joined with cpctl")]
    [InlineData("move", "a control-plane node has left or moved")]
    public void Abort_AfterAChange_IsRefusedIfTheOldFilesNoLongerFit(string change, string? obstacle)
    {
        var record = AdoptionRecord.Parse(_stored);
        var live = new ControlPlane { Spec = record.ReadSpec() };
        List<ControlPlaneNode> nodes = [.. record.Changed.Select(node => Managed(node.Name, change == "move" ? "192.0.2.1" : node.Ip))];
        live.Spec.ApiServer.EventTTL = change == "setting" ? "2h" : live.Spec.ApiServer.EventTTL;
        live.Spec.Version = change == "version" ? "v1.99.0" : live.Spec.Version;
        live.Spec.KubeProxy.Enabled = change == "proxy";
        if (change == "join")
            nodes.Add(Managed("new", "192.0.2.2"));

        Assert.Equal(obstacle, AdoptionAborter.Obstacles(record, live, nodes).SingleOrDefault());

        static ControlPlaneNode Managed(string name, string ip) =>
            new()
            {
                Metadata = new() { Name = name },
                Spec = new() { Ip = ip },
            };
    }

    [Fact]
    public void Task_OfAWorker_HasNoSettingsOfTheControlPlane()
    {
        var record = AdoptionRecord.Parse(_stored);
        record.Spec["apiServer"]!["extraArgs"] = new JsonObject { ["some-password"] = "hunter2" };

        Assert.Contains("hunter2", Text(isWorker: false), StringComparison.Ordinal);
        Assert.DoesNotContain("hunter2", Text(isWorker: true), StringComparison.Ordinal);

        string Text(bool isWorker) =>
            JsonSerializer.Serialize(record.TaskFor(new("n", "10.0.0.9", isWorker), NodeTaskKind.Adopt), NodeTaskJson.Default.NodeTask);
    }

    [Fact]
    public async Task Originals_WhoseCertificatesHaveExpiredSince_CannotReturn()
    {
        var now = new DateTimeOffset(2030, 1, 1, 0, 0, 0, TimeSpan.Zero);
        using var files = new KubeadmFolder(now);
        files.WriteRotatedKubelet(daysLeft: 40);
        var tree = new KubeadmFileTree(files.Paths);

        await tree.KeepOriginalsAsync(controlPlane: null, TestContext.Current.CancellationToken);

        Assert.Null(tree.Obstacle(now.AddDays(39)));
        Assert.Contains("kubelet-client-current.pem has expired", tree.Obstacle(now.AddDays(41)), StringComparison.Ordinal);
        Assert.Contains("apiserver.crt has expired", tree.Obstacle(now.AddDays(301)), StringComparison.Ordinal);
    }

    [Fact]
    public void Result_LongerThanATerminationMessage_KeepsItsFirstAndLastWords()
    {
        var result = new NodeTaskResult("1", $"etcd keeps failing {new string('ü', 9000)} The node runs kubeadm's files again.")
        {
            Losses = [.. Enumerable.Repeat("--flag of kube-apiserver", 500)],
        };

        var bytes = TaskPodProgram.SerializeToFit(result);

        Assert.InRange(bytes.Length, 1000, 4096);
        Assert.Matches(
            "^etcd keeps failing .* files again.$",
            JsonSerializer.Deserialize(bytes, NodeTaskJson.Default.NodeTaskResult)!.Problem
        );
    }
}
