using Cpctl.Api.Contract.Resources;
using static Cpctl.Cluster.Tests.TestObjects;

namespace Cpctl.Cluster.Tests.HealthChecks;

[Trait("Category", "Unit")]
public sealed class SilentWorkerTests
{
    private readonly WatchedCluster _cluster = new();

    public SilentWorkerTests()
    {
        var now = _cluster.Time.GetUtcNow();
        _cluster.AddKubeNode("w2");
        _cluster.AddKubeNode("w3");
        _cluster.Workers.Add(
            new()
            {
                Metadata = { Name = "w1" },
                Spec = { Role = NodeRoles.Worker },
                Status = new()
                {
                    LastHeartbeat = now,
                    Diagnostics = new() { ReportedAt = now },
                },
            }
        );
    }

    [Fact]
    public async Task Observe_MachineIsSwitchedOff_IsOneFaultThatHoldsNoUpdateUntilItIsCordoned()
    {
        var node = _cluster.AddKubeNode("w1");
        await _cluster.ReportsAfterAsync(50, "WorkersSilent: the agent of worker w1 does not report (");
        var fault = _cluster.Faults;

        node.Status!.Conditions = [Condition("Ready", "Unknown")];
        await _cluster.WatchAsync(60);
        Assert.Equal((fault, ""), (_cluster.Faults, _cluster.Notices));
        Assert.Empty(_cluster.Rule.Problems(_cluster.ControlPlane, _cluster.Time.GetUtcNow()));

        node.Spec = new() { Unschedulable = true };
        await _cluster.WatchAsync(0);
        Assert.Empty(_cluster.Faults);
        Assert.StartsWith("WorkersSilent: the state of w1 is unknown", _cluster.Notices, StringComparison.Ordinal);
    }

    [Fact]
    public async Task Observe_DrainedForARebootAndNeverBack_IsAFaultAfterTenMinutes()
    {
        var node = _cluster.AddKubeNode("w1");
        node.Spec = new() { Unschedulable = true };
        node.Metadata.Annotations = new Dictionary<string, string> { ["cpctl.dev/cordoned-for"] = "reboot" };
        await _cluster.WatchAsync(590);
        Assert.Empty(_cluster.Faults);

        await _cluster.WatchAsync(20);

        Assert.StartsWith("WorkersSilent: the agent of worker w1 does not report (", _cluster.Faults, StringComparison.Ordinal);
        Assert.Contains("cpctl node remove w1", _cluster.Faults, StringComparison.Ordinal);
    }

    [Theory]
    [InlineData("joins")]
    [InlineData("leaves")]
    [InlineData("has no Node")]
    public async Task Observe_WorkerComesOrGoes_IsNoFault(string state)
    {
        if (state != "has no Node")
            _cluster.AddKubeNode("w1");
        _cluster.Workers[0].Spec.Leave = state == "leaves";
        if (state == "joins")
            _cluster.Workers[0].Status = null;

        await _cluster.WatchAsync(120);

        Assert.Empty(_cluster.Faults);
    }
}
