using System.Text.Json.Nodes;
using Cpctl.Api.Contract.Resources;
using Cpctl.Machines.Pools;
using Cpctl.TestSupport;

namespace Cpctl.Machines.Tests.Pools;

/// <summary>Each word describes one of the Nodes w1, w2 and so on. Two may change at a time.</summary>
[Trait("Category", "Unit")]
public sealed class LabelRolloutTests
{
    [Theory]
    [InlineData("proven", "bare bare bare", "Assign w2 w3")]
    [InlineData("proven", "tainted bare bare bare", "Assign w4")]
    [InlineData("proven", "tainted-down bare", "RolloutWaiting w2")]
    [InlineData("proven", "tainted-off bare bare", "Assign w3")]
    [InlineData("proven", "tainted-down tainted-down tainted bare", "Assign")]
    [InlineData("proven", "tainted-down bare-down", "Assign")]
    [InlineData("paused", "tainted bare bare-joining", "RolloutPaused w2")]
    [InlineData("refused", "bare bare", "RolloutWaiting w1 w2")]
    [InlineData("paused", "tainted tainted-down", "RolloutComplete")]
    public void Of_NewTaint_LeavesTheseNodesWaiting(string state, string nodes, string expected)
    {
        var pool = new NodePoolSpec { MaxUnavailable = 2, Taints = [new() { Key = "gpu", Effect = "NoSchedule" }] };
        KubeNode[] all = [.. nodes.Split(' ').Select(Node)];

        var wave = LabelRollout.Of(
            "labels",
            pool,
            Waves.Cluster(state),
            [.. all.Select(node => Waves.Worker(node.Metadata.Name!))],
            all,
            Waves.Now
        );

        Assert.Equal(expected, string.Join(' ', wave.Waiting.Order().Prepend(wave.Step.GetType().Name)));
    }

    [Theory]
    [InlineData("tainted", 4, "RolloutWaiting 1")]
    [InlineData("tainted", 5, "RolloutComplete 0")]
    [InlineData("tainted-down", 299, "RolloutWaiting 1")]
    [InlineData("tainted-down", 300, "RolloutFailed 1")]
    [InlineData("tainted-off", 300, "RolloutComplete 0")]
    public void Of_FirstNodeOnTrial_IsJudgedByItsReadyCondition(string state, int seconds, string expected)
    {
        var (pool, node) = (new NodePoolSpec { Taints = [new() { Key = "gpu", Effect = "NoSchedule" }] }, Waves.Worker("w1"));
        var trial = LabelRollout.Of("labels", pool, Waves.Cluster(), [node], [Node("bare", 0)], Waves.Now).Trials["w1"];
        var stored = LabelCanary.Patch(node, trial)!["metadata"]!["annotations"]![LabelCanary.Annotation]!.ToString();
        node.Metadata.Annotations = new Dictionary<string, string> { [LabelCanary.Annotation] = stored };

        var wave = LabelRollout.Of("labels", pool, Waves.Cluster(), [node], [Node(state, 0)], Waves.Now.AddSeconds(seconds));

        Assert.Equal(expected, $"{wave.Step.GetType().Name} {wave.Trials.Count}");
    }

    [Fact]
    public void Trial_StoredInFormat1_IsReadWholeAndAnotherFormatIsNot()
    {
        var (node, stored) = (Waves.Worker("w1"), File.ReadAllText(ReleaseFixture.PathOf("", "marks-trial-format-1.json")).Trim());
        node.Metadata.Annotations = new Dictionary<string, string> { [LabelCanary.Annotation] = stored };
        var written = LabelCanary.Patch(Waves.Worker("w2"), LabelCanary.Of(node))!["metadata"]!["annotations"]![LabelCanary.Annotation]!;
        ReleaseFixture.AssertWhole(JsonNode.Parse(stored)!, JsonNode.Parse(written.ToString()));

        var later = stored.Replace("\"format\":1", "\"format\":2", StringComparison.Ordinal);
        node.Metadata.Annotations = new Dictionary<string, string> { [LabelCanary.Annotation] = later };
        Assert.Null(LabelCanary.Of(node));
    }

    private static KubeNode Node(string text, int index)
    {
        var words = text.Split('-');
        var ready = words.Contains("down") ? ConditionStatus.False : ConditionStatus.True;
        var node = Waves.Node($"w{index + 1}", ready: words.Contains("off") ? ConditionStatus.Unknown : ready);
        node.Metadata.CreationTimestamp = words.Contains("joining") ? Waves.Now : Waves.Now.AddDays(-1);
        node.Spec = new() { Taints = words[0] == "tainted" ? [new() { Key = "gpu", Effect = "NoSchedule" }] : [] };
        return node;
    }
}
