using System.Threading.Channels;
using Cpctl.Api.Contract;
using Cpctl.NodeLocal.Jobs;
using Cpctl.Workstation.Runner;
using Cpctl.Workstation.Tests.Runner;
using Microsoft.Extensions.Time.Testing;

namespace Cpctl.Cli.Tests.Remote;

/// <summary>A workstation's run against the real relay and job of an <see cref="InProcessNode"/>.</summary>
[Trait("Category", "Unit")]
public sealed class RemoteCommandRunnerTests : IAsyncDisposable
{
    private readonly InProcessNode _node = new();
    private readonly InProcessNode.Transport _way;
    private readonly TaskCompletionSource _started = new(TaskCreationOptions.RunContinuationsAsynchronously);
    private readonly TaskCompletionSource _released = new(TaskCreationOptions.RunContinuationsAsynchronously);
    private TextReader _input = TextReader.Null;

    public RemoteCommandRunnerTests() => _way = new(_node);

    private static RemoteCommand Continuing => new(["eject"]) { Continues = true };

    private static RemoteJobFrame Start =>
        RemoteJobFrame.Of(
            FrameKind.Start,
            new RemoteJobRequest(["x"], false, false, false, "UTC", TimeSpan.Zero),
            RemoteJobJson.Default.RemoteJobRequest
        );

    public ValueTask DisposeAsync() => _node.DisposeAsync();

    [Fact]
    public void Id_OfASecondRound_IsStable_AndNamesAnotherUnit()
    {
        var second = Continuing with { IsRepeated = true };

        Assert.Equal(second.NewId(), second.NewId());
        Assert.NotEqual(Continuing.NewId(), second.NewId(), StringComparer.Ordinal);
    }

    [Fact]
    public async Task Run_TheConnectionBreaksAtAQuestion_AsksTheUserOnceAndRepeatsNothing()
    {
        var asked = 0;
        _input = new Typist(() =>
        {
            _way.Cut();
            return $"yes {++asked}";
        });
        _node.Command = (_, streams, _) =>
        {
            streams.Out.Write("plän: ");
            streams.Out.WriteLine(streams.In.ReadLine());
            streams.Out.WriteLine(streams.In.ReadLine());
            return Task.FromResult(0);
        };

        var run = await RunAsync(Continuing);

        Assert.Equal((0, "plän: yes 1\nyes 2\n", 1), (run.ExitCode, run.Output, _node.Starts));
    }

    [Fact]
    public async Task Run_WithoutATerminal_DoesNotWaitAtAQuestion()
    {
        _node.Command = (_, job, _) => Task.FromResult(job.In.ReadLine()!.Length);
        var streams = new CommandStdStreams(TextReader.Null, TextWriter.Null, TextWriter.Null, false, () => Stream.Null, () => Stream.Null);
        var run = new RemoteCommandRunner(Continuing, [_way], streams, TimeProvider.System);

        Assert.Equal(ExitCode.BadInput, (await Assert.ThrowsAsync<CpctlException>(() => run.RunAsync(Cancellation))).Code);
    }

    [Fact]
    public async Task Run_TheApiGoesAway_FollowsTheCommandOverSsh()
    {
        _node.Command = WaitAsync;
        var running = RunAsync(Continuing, [_way, new InProcessNode.Transport(_node)], Cancellation);
        await _started.Task.WaitAsync(Cancellation);

        _way.Failure = InProcessNode.Transport.Down;
        _way.Cut();
        _released.SetResult();

        var run = await running;
        Assert.Equal((0, "before\nafter\n", 1), (run.ExitCode, run.Output, _node.Starts));
    }

    [Fact]
    public async Task Run_TheFirstWayIsDown_SaysSoAndTakesTheNext()
    {
        _way.Failure = InProcessNode.Transport.Down;

        var run = await RunAsync(Continuing, [_way, new InProcessNode.Transport(_node, "over ssh")], Cancellation);

        Assert.Equal(
            "note: the way is down: the test says so; the command goes over ssh\nnode: cp1 (over ssh)\n"
                + "note: to attach again or to resume, add --node cp1\n",
            run.Error
        );
        Assert.Equal((0, 1), (run.ExitCode, _node.Starts));
    }

    [Fact]
    public async Task Run_TheChosenNodeCantBeReached_TriesEachOtherNodeOnce()
    {
        _way.Nodes = ["cp3", "cp2"];
        Assert.Equal("the way is down", (await Assert.ThrowsAsync<CpctlException>(() => RunAsync(new(["x"])))).What);

        _way.Nodes = ["cp2", "cp1"];
        var run = await RunAsync(new(["x"]));

        Assert.Equal(
            "node: cp2 (in this process)\nnote: the way is down: the test says so; trying another node\nnode: cp1 (in this process)\n",
            run.Error
        );
        Assert.Equal((0, 1), (run.ExitCode, _node.Starts));
    }

    [Fact]
    public async Task Run_AfterTheWorkstationDied_TheSameCommandAttaches()
    {
        _node.Command = WaitAsync;
        var first = RunAsync(Continuing);
        await _started.Task.WaitAsync(Cancellation);
        _way.Failure = new NotSupportedException("the workstation has died");
        _way.Cut();
        await Assert.ThrowsAsync<NotSupportedException>(() => first);
        _way.Failure = null;
        _released.SetResult();

        var second = await RunAsync(Continuing);

        Assert.Equal((0, "before\nafter\n", 1), (second.ExitCode, second.Output, _node.Starts));
        Assert.Contains("attached to the same command", second.Error, StringComparison.Ordinal);
    }

    [Fact]
    public async Task Run_TheNodeHasLostTheCommand_DoesNotStartItAgain()
    {
        _node.Command = WaitAsync;
        var running = RunAsync(Continuing);
        await _started.Task.WaitAsync(Cancellation);

        File.Delete(Assert.Single(_node.Files));
        _way.Cut();

        var error = await Assert.ThrowsAsync<CpctlException>(() => running);
        Assert.Equal(("the command is gone from cp1", 1), (error.What, _node.Starts));
    }

    [Fact]
    public async Task Run_CtrlCAlsoEndsTheConnection_StillInterruptsTheCommand()
    {
        using var user = new CancellationTokenSource();
        _node.Command = WaitAsync;
        var running = RunAsync(Continuing, [_way], user.Token);
        await _started.Task.WaitAsync(Cancellation);

        _way.Cut();
        await user.CancelAsync();

        var run = await running;
        Assert.Equal((130, "before\n"), (run.ExitCode, run.Output));
    }

    [Fact]
    public async Task Job_ItsWorkstationFallsSilent_EndsAlthoughTheConnectionStaysOpen()
    {
        var time = new FakeTimeProvider();
        _node.JobTime = time;
        _node.Command = WaitAsync;
        var job = await _node.AttachAsync(Cancellation);
        await job.WriteAsync(Start, Cancellation);
        await _started.Task.WaitAsync(Cancellation);

        for (var ended = _node.JobsEndAsync(); !ended.IsCompleted; await Task.Yield())
        {
            Cancellation.ThrowIfCancellationRequested();
            time.Advance(JobDisconnectPolicy.HeartbeatInterval);
        }

        Assert.Empty(_node.Files);
    }

    [Fact]
    public async Task Job_TwoWorkstationsPrepareIt_TheEarlierOneCanNotEndTheOthersCommand()
    {
        _node.Command = WaitAsync;
        var (earlier, later) = (await _node.AttachAsync(Cancellation), await _node.AttachAsync(Cancellation));
        await later.WriteAsync(Start, Cancellation);
        await _started.Task.WaitAsync(Cancellation);

        await earlier.WriteAsync(RemoteJobFrame.Of(FrameKind.Done), Cancellation);
        await Assert.ThrowsAsync<ChannelClosedException>(() => earlier.ReadAsync(Cancellation));
        _released.SetResult();

        Assert.Equal("before\n", (await later.ReadAsync(Cancellation)).Text);
        Assert.Equal("after\n", (await later.ReadAsync(Cancellation)).Text);
    }

    [Theory]
    [InlineData("Running", true, 100_000, false)]
    [InlineData("Running", false, 0.5, false)]
    [InlineData("Running", false, 1, true)]
    [InlineData("Asking", true, 0.5, false)]
    [InlineData("Asking", true, 1, true)]
    [InlineData("Ended", false, 1, true)]
    [InlineData("Ended", true, 719, false)]
    [InlineData("Ended", true, 720, true)]
    public void Job_WithoutAWorkstation_EndsUnlessItsCommandContinues(string phase, bool continues, double minutes, bool isOver) =>
        Assert.Equal(isOver, JobDisconnectPolicy.IsOver(Enum.Parse<RemoteJobPhase>(phase), continues, TimeSpan.FromMinutes(minutes)));

    /// <summary>A command that waits until the test releases it, or until it is interrupted.</summary>
    private async Task<int> WaitAsync(RemoteJobRequest request, CommandStdStreams streams, CancellationToken cancellationToken)
    {
        await streams.Out.WriteLineAsync("before", CancellationToken.None);
        _started.SetResult();
        await Task.WhenAny(_released.Task, Task.Delay(Timeout.Infinite, cancellationToken));
        if (cancellationToken.IsCancellationRequested)
            return 130;
        await streams.Out.WriteLineAsync("after", CancellationToken.None);
        return 0;
    }

    private Task<CommandRun> RunAsync(RemoteCommand command) => RunAsync(command, [_way], Cancellation);

    private Task<CommandRun> RunAsync(RemoteCommand command, INodeTransport[] ways, CancellationToken interruption) =>
        CommandRun.CaptureAsync(
            (output, error) =>
            {
                var streams = new CommandStdStreams(_input, output, error, true, () => Stream.Null, () => Stream.Null);
                return new RemoteCommandRunner(command, ways, streams, TimeProvider.System).RunAsync(interruption);
            }
        );

    private sealed class Typist(Func<string> type) : TextReader
    {
        public override string ReadLine() => type();
    }
}
