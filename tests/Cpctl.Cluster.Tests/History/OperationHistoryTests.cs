using Cpctl.Api.Contract.Resources;
using Cpctl.Cluster.History;
using static Cpctl.TestSupport.ReportedCluster;

namespace Cpctl.Cluster.Tests.History;

[Trait("Category", "Unit")]
public sealed class OperationHistoryTests
{
    private IReadOnlyList<HistoryEntry> _history = [];
    private int _seconds;

    [Fact]
    public void Rollout_EndsOnOneNodeAndFailsOnTheNext_HasBothWithTheirTimes()
    {
        var (first, second) = (Node("cp1"), Node("cp2"));
        first.Spec.TargetRevision = 4;
        Observe([first, second]);
        (first.Status!.CurrentRevision, second.Spec.TargetRevision) = (4, 4);
        Observe([first, second]);
        second.Status!.FailedRevision = 4;
        Observe([first, second]);
        Observe([first, second]);

        Assert.Equal(["revision 4 cp1 0-1", "revision 4 cp2 1-2 failed"], _history.Select(Text));
    }

    [Fact]
    public void Rotation_TakesSteps_HasOneActivityForEach()
    {
        var cluster = ReportedControlPlane();
        foreach (var step in new[] { "Trusting", "Trusting", "Reissuing" })
        {
            cluster.Status!.Rotation = new()
            {
                Id = "1",
                Name = "ca",
                Step = step,
            };
            Observe(CurrentActivities.Of(cluster));
        }

        Assert.Equal(["rotation of ca Trusting 0-2", "rotation of ca Reissuing 2-"], _history.Select(Text));
    }

    [Theory]
    [InlineData("a reboot", true, null, "reboot of cp1")]
    [InlineData(null, true, null, null)]
    [InlineData(NodeDrain.ForUpdates, true, null, "system update of cp1")]
    [InlineData(null, false, NodeRoles.Worker, "demotion of cp1")]
    public void Node_IsChanged_IsRecordedOnceItsTurnHasCome(string? drain, bool reboots, string? role, string? title)
    {
        var node = Node("cp1");
        (node.Spec.Drain, node.Spec.Reboot, node.Spec.DesiredRole) = (
            drain is null ? null : new() { Reason = drain },
            reboots ? new() : null,
            role
        );

        Assert.Equal(title, CurrentActivities.Of(node).SingleOrDefault()?.Title);
    }

    [Fact]
    public void Operations_MoreThanAreKept_LoseTheOldestThatAreOver()
    {
        var lasting = new HistoryEntry("long", "update", "long", null);
        foreach (var number in Enumerable.Range(1, 30))
            Observe([lasting, new HistoryEntry($"{number}", "rollout", $"{number}", "cp1")]);

        Assert.Equal(
            ["long", .. Enumerable.Range(11, OperationHistory.KeptOperations).Select(number => $"{number}")],
            _history.Select(one => one.Title)
        );
    }

    [Fact]
    public void Workers_HundredsReboot_LeaveTheEarlierRolloutItsPlace()
    {
        Observe([new HistoryEntry("revision/2", "rollout", "revision 2", "cp1")]);
        foreach (var number in Enumerable.Range(1, 400))
        {
            Observe([
                Node($"w{number}") with
                {
                    Spec = new()
                    {
                        Role = NodeRoles.Worker,
                        Reboot = new() { SkipDrain = true },
                    },
                },
            ]);
        }

        Assert.Equal(["revision 2", .. Enumerable.Repeat("reboot of workers", 299)], _history.Select(one => one.Title));
    }

    [Fact]
    public void Read_Format1_IsWrittenBackWhole()
    {
        var stored = File.ReadAllText(ReleaseFixture.PathOf("", "history-format-1.json")).Trim();

        Assert.Equal(stored, OperationHistory.Write(Read(stored)!));
    }

    [Fact]
    public void Read_DamagedOrOfALaterRelease_StartsAgainOrKeepsOut()
    {
        Assert.Empty(Read("{ torn")!);
        Assert.Empty(Read("""{"formatVersion":1,"activities":[null,{}]}""")!);
        Assert.Null(Read("""{"formatVersion":2,"activities":"of another shape"}"""));
    }

    private static IReadOnlyList<HistoryEntry>? Read(string content) =>
        OperationHistory.Read(new ConfigMap { Data = new Dictionary<string, string> { [OperationHistory.Key] = content } });

    private static string Text(HistoryEntry one) =>
        $"{one.Title} {one.Node}{one.Step} {(one.From - Now).Seconds}-{(one.Until - Now)?.Seconds}{(one.Failed ? " failed" : "")}";

    private void Observe(ControlPlaneNode[] nodes) => Observe(nodes.SelectMany(CurrentActivities.Of));

    private void Observe(IEnumerable<HistoryEntry> current) =>
        _history = OperationHistory.Next(_history, current, Now.AddSeconds(_seconds++));
}
