using Cpctl.Agent.Machine;
using Cpctl.Api.Kubernetes.Runtime;
using Cpctl.Api.Node;
using Cpctl.Machines.Service;
using Microsoft.Extensions.Time.Testing;

namespace Cpctl.StaticPods.Tests.Agent.Machine;

[Trait("Category", "Unit")]
public sealed class MachineServiceWatchTests : IDisposable
{
    private readonly DirectoryInfo _root = Directory.CreateTempSubdirectory();
    private readonly FakeTimeProvider _time = new();
    private readonly NodePaths _paths;
    private readonly FailureTracker _failures;
    private readonly MachineServiceWatch _sut;

    public MachineServiceWatchTests()
    {
        _paths = new NodePaths(_root.FullName);
        _failures = new FailureTracker(_time);
        _sut = new MachineServiceWatch(_paths, _failures, _time);
        AtomicFile.Write(_paths.MachineUnitsMarker, "", FileModes.Public);
        AtomicFile.Write(_paths.MachineRequestFile, "{}", FileModes.Public);
    }

    public void Dispose() => _root.Delete(recursive: true);

    [Fact]
    public async Task Check_ServiceCrashesAgainAndAgain_ReportsItsErrorUntilARunSucceeds()
    {
        for (var start = 0; start < 4; start++)
        {
            _sut.Check();
            Assert.Empty(_failures.Lasting);
            await Assert.ThrowsAsync<IOException>(() =>
                MachineRunRecorder.RunAsync(_paths, () => throw new IOException("disk full"), _time)
            );
        }

        _sut.Check();
        Assert.Equal("it keeps restarting: disk full", Assert.Single(_failures.Lasting).Error);

        await MachineRunRecorder.RunAsync(_paths, () => Task.CompletedTask, _time);
        _sut.Check();
        Assert.Empty(_failures.Lasting);
    }

    [Fact]
    public void Check_ServiceDoesNotRun_IsReportedWhileItHasARequest()
    {
        for (var check = 0; check < 9; check++)
        {
            _sut.Check();
            _time.Advance(TimeSpan.FromSeconds(5));
        }

        Assert.Equal("it is not running", Assert.Single(_failures.Lasting).Error);

        File.Delete(_paths.MachineRequestFile);
        _sut.Check();
        Assert.Empty(_failures.Lasting);
    }
}
