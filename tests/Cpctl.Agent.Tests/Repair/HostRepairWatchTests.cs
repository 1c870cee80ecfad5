using Cpctl.Agent.Repair;
using Cpctl.KubeClient.Runtime;
using Cpctl.NodeLocal;
using Cpctl.NodeLocal.Host;
using Cpctl.NodeLocal.Tests;
using Microsoft.Extensions.Time.Testing;

namespace Cpctl.Agent.Tests.Repair;

[Trait("Category", "Unit")]
public sealed class HostRepairWatchTests : IDisposable
{
    private readonly TemporaryNode _node = new();
    private readonly FakeTimeProvider _time = new();
    private readonly FailureTracker _failures;
    private readonly HostRepairWatch _watch;

    public HostRepairWatchTests()
    {
        _failures = new(_time);
        _watch = new(Paths, () => true, _failures, _time);
    }

    private NodePaths Paths => _node.Paths;

    public void Dispose() => _node.Dispose();

    [Theory]
    [InlineData(true)]
    [InlineData(false)]
    public void Node_OfAnEarlierRelease_GetsTheHookAndOneRestartIfItsUnitRunsTheGuard(bool runsGuard)
    {
        TemporaryNode.Write(
            Paths.KubeletDropInFile,
            runsGuard ? KubeletPreStartHook.DropInLine(Paths) : "[Install]\nWantedBy=multi-user.target"
        );
        if (runsGuard)
            TemporaryNode.Write(Paths.KubeletStartedFile);

        Assert.Equal(runsGuard, RestartsKubelet(TimeSpan.Zero));
        Assert.False(RestartsKubelet(TimeSpan.FromHours(1)));

        Assert.Single(File.ReadAllLines(Paths.KubeletDropInFile), line => line == KubeletPreStartHook.DropInLine(Paths));
        Assert.Single(File.ReadAllLines(Paths.KubeletGuardFile), line => line.Contains("cpctl machine repair", StringComparison.Ordinal));
        Assert.Empty(_failures.Lasting);
    }

    [Fact]
    public void Unit_ThatFallsSilent_IsStartedOnceAndThenReported()
    {
        TemporaryNode.Write(Paths.RepairReportFile, "");

        Assert.False(RestartsKubelet(TimeSpan.Zero));
        Assert.True(RestartsKubelet(TimeSpan.FromMinutes(3)));
        Assert.False(RestartsKubelet(TimeSpan.FromMinutes(1)));
        Assert.Contains("cpctl-repair.service does not run", Assert.Single(_failures.Lasting).Error, StringComparison.Ordinal);

        File.SetLastWriteTimeUtc(Paths.RepairReportFile, DateTime.UnixEpoch);
        _watch.Check();
        Assert.Empty(_failures.Lasting);
    }

    [Fact]
    public void Problem_OfTheHost_IsReportedInItsOwnWords()
    {
        TemporaryNode.Write(Paths.RepairReportFile, "Read-only file system");

        RestartsKubelet(TimeSpan.Zero);
        RestartsKubelet(FailureTracker.ReportAfter);

        Assert.Equal("Read-only file system", Assert.Single(_failures.Lasting).Error);
    }

    private bool RestartsKubelet(TimeSpan after)
    {
        _time.Advance(after);
        _watch.Check();
        var isRequested = File.Exists(Paths.KubeletRestartFile);
        if (isRequested)
            File.Delete(Paths.KubeletRestartFile);
        return isRequested;
    }
}
