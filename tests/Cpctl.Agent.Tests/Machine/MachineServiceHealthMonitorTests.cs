using Cpctl.Agent.Machine;
using Cpctl.KubeClient.Runtime;
using Cpctl.Machines.Configuration;
using Cpctl.Machines.Service;
using Cpctl.NodeLocal;
using Cpctl.TestSupport;
using Microsoft.Extensions.Time.Testing;

namespace Cpctl.Agent.Tests.Machine;

[Trait("Category", "Unit")]
public sealed class MachineServiceHealthMonitorTests : IDisposable
{
    private readonly TestMachine _machine = new();
    private readonly FakeTimeProvider _time;
    private readonly NodePaths _paths;
    private readonly FailureTracker _failures;
    private readonly MachineServiceHealthMonitor _sut;

    public MachineServiceHealthMonitorTests()
    {
        (_paths, _time) = (_machine.Paths, _machine.Time);
        _failures = new FailureTracker(_time);
        _sut = new MachineServiceHealthMonitor(_paths, _failures, _time);
        AtomicFile.Write(_paths.MachineUnitsMarker, "", FileModes.Public);
        AtomicFile.Write(_paths.MachineRequestFile, "{}", FileModes.Public);
    }

    public void Dispose() => _machine.Dispose();

    [Fact]
    public async Task Check_ServiceCrashesAgainAndAgain_ReportsItsErrorUntilARunSucceeds()
    {
        for (var start = 0; start < 4; start++)
        {
            _sut.Check();
            Assert.Empty(_failures.Lasting);
            await Assert.ThrowsAsync<IOException>(() =>
                MachineServiceHeartbeatWriter.RunAsync(_paths, _ => throw new IOException("disk full"), _time)
            );
        }

        _sut.Check();
        Assert.Equal("it keeps restarting: disk full", Assert.Single(_failures.Lasting).Error);

        await MachineServiceHeartbeatWriter.RunAsync(_paths, _ => Task.CompletedTask, _time);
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

    [Fact]
    public async Task Check_ServiceRestsForTwentyMinutes_ReportsNothing()
    {
        await ServeAsync(seconds: 1200);

        Assert.Empty(_failures.Lasting);
    }

    [Fact]
    public async Task Recorder_DuringALongStep_RenewsTheSignOfLife()
    {
        var step = new TaskCompletionSource();
        var recording = MachineServiceHeartbeatWriter.RunAsync(_paths, _ => step.Task, _time);
        var first = File.GetLastWriteTimeUtc(_paths.MachineRunFile);

        _time.Advance(TimeSpan.FromSeconds(5));

        Assert.True(SpinWait.SpinUntil(() => File.GetLastWriteTimeUtc(_paths.MachineRunFile) != first, TimeSpan.FromMinutes(1)));
        step.SetResult();
        await recording;
    }

    [Fact]
    public async Task Check_ProgramDoesNotEnd_IsANoticeAndThenAFaultThatNamesIt()
    {
        var (progress, end) = (new MachineServiceActivity(_time), new TaskCompletionSource<ProgramRunResult>());
        var running = new HostCommandRunner((_, _, _) => end.Task, progress).TryAsync(
            ["modprobe", "nfs"],
            TestContext.Current.CancellationToken
        );

        Record(progress, seconds: 50);
        var slow = Assert.Single(_failures.Lasting);
        Assert.True(slow.IsNotice);
        Assert.StartsWith("`modprobe nfs` has not finished after ", slow.Error, StringComparison.Ordinal);

        Record(progress, seconds: 165);
        var hung = Assert.Single(_failures.Lasting);
        Assert.Equal((false, "it hangs: `modprobe nfs` has not finished after 3m35s"), (hung.IsNotice, hung.Error));

        end.SetResult(new ProgramRunResult(0, "", ""));
        await running;
        Record(progress, seconds: 5);
        Assert.Empty(_failures.Lasting);
    }

    [Fact]
    public void Check_StepHangsOutsideAProgram_IsAFault()
    {
        Record(new MachineServiceActivity(_time), seconds: 45);

        Assert.Equal("it hangs: the access to its files has not finished after 45s", Assert.Single(_failures.Lasting).Error);
    }

    [Theory]
    [InlineData(true)]
    [InlineData(false)]
    public async Task Check_SpareCopyCannotBeWritten_IsANoticeUntilItCan(bool ofLedger)
    {
        var spares = _paths.SparesOf(_paths.MachineStateFile);
        var spare = ofLedger ? spares.MachineLedgerFile : spares.MachineStateFile;
        Directory.CreateDirectory(spare);

        await ServeAsync(seconds: 55);
        var failure = Assert.Single(_failures.Lasting);
        Assert.True(failure.IsNotice);
        Assert.Contains(Path.GetFileName(spare), failure.Error, StringComparison.Ordinal);

        Directory.Delete(spare);
        await ServeAsync(seconds: 25);
        Assert.Empty(_failures.Lasting);
        Assert.True(File.Exists(spare));
    }

    /// <summary>Renews the service's record as the recorder does, while no step finishes.</summary>
    private void Record(MachineServiceActivity progress, int seconds)
    {
        for (var passed = 0; passed < seconds; passed += 5)
        {
            _time.Advance(TimeSpan.FromSeconds(5));
            MachineJson.Renew(
                _paths.MachineRunFile,
                new MachineServiceHeartbeat(Slow: progress.Slow),
                MachineJson.Default.MachineServiceHeartbeat,
                _time
            );
            _sut.Check();
        }
    }

    private async Task ServeAsync(int seconds)
    {
        var end = _time.GetUtcNow().AddSeconds(seconds);
        while (_time.GetUtcNow() < end)
        {
            await _machine.WaitAsync(TimeSpan.FromSeconds(4));
            _machine.SaveReport();
            _sut.Check();
        }
    }
}
