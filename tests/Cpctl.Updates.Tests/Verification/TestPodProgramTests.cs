using System.Net;
using System.Net.Sockets;
using Cpctl.Updates.Verification;
using Microsoft.Extensions.Time.Testing;

namespace Cpctl.Updates.Tests.Verification;

/// <summary>The program in the test pods, with real connections.</summary>
[Trait("Category", "Unit")]
public sealed class TestPodProgramTests
{
    private const string Run = "cpctl-verify-x1";

    private static readonly TimeSpan Limit = TimeSpan.FromSeconds(20);

    [Theory]
    [InlineData(Run, null)]
    [InlineData("cpctl-verify-other", "something else answers")]
    public async Task Probe_PodAnswers_KnowsItsOwnRun(string asked, string? expected)
    {
        using var end = CancellationTokenSource.CreateLinkedTokenSource(TestContext.Current.CancellationToken);
        using var listener = new TcpListener(IPAddress.Loopback, 0);
        listener.Start();
        var port = ((IPEndPoint)listener.LocalEndpoint).Port;
        await using var log = new StringWriter();
        var serving = TestPodProgram.ServeAsync(Run, log, listener, end.Token);

        var result = await TestPodProgram.ProbeAsync(ProbeTarget.Of(ProbeKind.Answer, "127.0.0.1", port), asked, Limit, new TimeOfPauses());

        Assert.Equal(expected, result.Problem);
        Assert.Contains(TestPodProgram.ReadyLine(Run), log.ToString(), StringComparison.Ordinal);
        await end.CancelAsync();
        await Assert.ThrowsAnyAsync<OperationCanceledException>(() => serving);
    }

    [Fact]
    public async Task Probe_NobodyListens_SaysWhyAndEndsInTime()
    {
        int port;
        using (var listener = new TcpListener(IPAddress.Loopback, 0))
        {
            listener.Start();
            port = ((IPEndPoint)listener.LocalEndpoint).Port;
        }

        var target = ProbeTarget.Of(ProbeKind.Connect, "127.0.0.1", port);
        var result = await TestPodProgram.ProbeAsync(target, Run, TimeSpan.FromSeconds(1), TimeProvider.System);

        Assert.Equal("Connection refused", result.Problem);
    }

    [Fact]
    public void TimeoutOfTry_AfterThreeSecondsOfALongLimit_SuitsDistantNodes() =>
        Assert.Equal(TimeSpan.FromSeconds(1), TestPodProgram.TimeoutOfTry(TimeSpan.FromSeconds(3), TimeSpan.FromMinutes(3)));

    [Fact]
    public async Task FullPackets_ArriveOrThePodIsOlder_Pass()
    {
        var cancel = TestContext.Current.CancellationToken;
        using var end = CancellationTokenSource.CreateLinkedTokenSource(cancel);
        using var listener = new TcpListener(IPAddress.Loopback, 0);
        var serving = TestPodProgram.ServeAsync(TestPodProgram.Filler, TextWriter.Null, listener, end.Token);
        var endpoint = (IPEndPoint)listener.LocalEndpoint;

        Assert.Null(await Record.ExceptionAsync(() => TestPodProgram.ReceiveFullPacketsAsync(endpoint, cancel)));
        await end.CancelAsync();
        await Assert.ThrowsAnyAsync<OperationCanceledException>(() => serving);
        Assert.Null(await Record.ExceptionAsync(() => TestPodProgram.ReceiveFullPacketsAsync(endpoint, cancel)));
    }

    [Fact]
    public async Task FullPackets_NeverArrive_NamesTheMtu()
    {
        using var attempt = CancellationTokenSource.CreateLinkedTokenSource(TestContext.Current.CancellationToken);
        using var listener = new TcpListener(IPAddress.Loopback, 0);
        listener.Start();
        var receiving = TestPodProgram.ReceiveFullPacketsAsync((IPEndPoint)listener.LocalEndpoint, attempt.Token);

        await attempt.CancelAsync();

        Assert.Contains("MTU", (await Assert.ThrowsAsync<IOException>(() => receiving)).Message, StringComparison.Ordinal);
    }

    [Fact]
    public async Task Run_Probe_WritesAResultForEachTarget()
    {
        await using var output = new StringWriter();

        Assert.Equal(0, await TestPodProgram.RunAsync(["probe", Run, "20", "resolve=localhost"], output, TimeProvider.System));

        Assert.StartsWith("{\"target\":\"resolve=localhost\"", output.ToString(), StringComparison.Ordinal);
        Assert.Contains("127.0.0.1", output.ToString(), StringComparison.Ordinal);
    }

    [Fact]
    public async Task Run_UnknownArguments_IsUsage()
    {
        await using var output = new StringWriter();

        Assert.Equal(2, await TestPodProgram.RunAsync(["answer"], output, TimeProvider.System));
    }

    [Theory]
    [InlineData("fd00::5", "answer=[fd00::5]:8080")]
    [InlineData("10.0.0.5", "answer=10.0.0.5:8080")]
    public void Target_Address_IsReadAsItIsWritten(string address, string text)
    {
        var target = ProbeTarget.Of(ProbeKind.Answer, address, 8080);

        Assert.Equal(text, target.ToString());
        Assert.Equal(target, ProbeTarget.Parse(text));
    }

    /// <summary>A clock that stands still during a probe's attempt, so that no attempt times out on a busy machine.</summary>
    private sealed class TimeOfPauses : FakeTimeProvider
    {
        public override ITimer CreateTimer(TimerCallback callback, object? state, TimeSpan dueTime, TimeSpan period)
        {
            var timer = base.CreateTimer(callback, state, dueTime, period);
            if (dueTime == TestPodProgram.Again)
                _ = Task.Run(() => Advance(Limit));
            return timer;
        }
    }
}
