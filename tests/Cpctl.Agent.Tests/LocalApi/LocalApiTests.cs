using System.Net.Sockets;
using System.Text;
using Cpctl.Agent.LocalApi;
using Cpctl.Agent.Tests.Reporting;
using Cpctl.Api.Contract;
using Cpctl.Api.Contract.Status;
using Cpctl.Cluster.Status;
using Cpctl.NodeLocal;
using Microsoft.Extensions.Logging.Abstractions;

namespace Cpctl.Agent.Tests.LocalApi;

/// <summary>The agent's server and client over a real socket.</summary>
[Trait("Category", "Unit")]
public sealed class LocalApiTests : IAsyncDisposable
{
    private readonly DirectoryInfo _root = TemporaryFolder.Create();
    private readonly CancellationTokenSource _stop = new();
    private readonly NodePaths _paths;
    private readonly AgentStatusView _view = new(TimeProvider.System);
    private readonly Task _serving;
    private readonly AgentSocketClient _client;
    private int _leaves;
    private string? _refusal;
    private bool? _wasDryRun;
    private Func<CancellationToken, Task> _shutDown = _ => Task.CompletedTask;

    public LocalApiTests()
    {
        _paths = new NodePaths(_root.FullName);
        var server = new AgentHttpServer(
            _paths,
            _view,
            () => "",
            () => Interlocked.Increment(ref _leaves),
            dryRun =>
            {
                _wasDryRun = dryRun;
                return _refusal;
            },
            token => _shutDown(token),
            _ => Task.CompletedTask,
            TimeProvider.System,
            NullLogger.Instance
        );
        _serving = server.RunAsync(port: 0, _stop.Token);
        _client = new AgentSocketClient(_paths);
    }

    [Fact]
    public async Task StatusAsync_AgentHasLooked_GivesTheReport()
    {
        _view.Update(Report());

        var report = await _client.StatusAsync(Cancellation);

        Assert.Equal("cp1", report.Node.Metadata.Name);
        Assert.Equal(7, report.Node.Status!.CurrentRevision);
        Assert.Equal("connection refused", report.ApiProblem);
        var entry = Assert.Single(report.Journal);
        Assert.Equal(PhaseJournalState.Done, entry.State);
    }

    [Theory]
    [InlineData(false)]
    [InlineData(true)]
    public async Task UndoAsync_AgentAgrees_KnowsWhetherItIsADryRun(bool dryRun)
    {
        await _client.UndoAsync(dryRun, Cancellation);

        Assert.Equal(dryRun, _wasDryRun);
    }

    [Fact]
    public async Task UndoAsync_AgentRefuses_SaysWhy()
    {
        _refusal = "revision 1 has another version of etcd";

        var error = await Assert.ThrowsAsync<CpctlException>(() => _client.UndoAsync(dryRun: false, Cancellation));

        Assert.Equal(_refusal, error.Why);
    }

    [Fact]
    public async Task StatusAsync_AgentHasNotLookedYet_SaysSo()
    {
        var error = await Assert.ThrowsAsync<CpctlException>(() => _client.StatusAsync(Cancellation));

        Assert.Equal(ExitCode.Failed, error.Code);
        Assert.Contains("just started", error.Why, StringComparison.Ordinal);
    }

    [Fact]
    public async Task StatusAndShutDown_NoAgent_AreUnreachableAtOnce()
    {
        using var client = new AgentSocketClient(new NodePaths(Path.Combine(_root.FullName, "elsewhere")));

        var status = await Assert.ThrowsAsync<CpctlException>(() => client.StatusAsync(Cancellation));
        var shutDown = await Assert.ThrowsAsync<CpctlException>(() => client.ShutDownAsync(TimeProvider.System, Cancellation));

        Assert.Equal((ExitCode.Unreachable, ExitCode.Unreachable), (status.Code, shutDown.Code));
    }

    [Fact]
    public async Task LeaveAsync_TellsTheAgent()
    {
        await _client.LeaveAsync(Cancellation);

        Assert.Equal(1, _leaves);
    }

    [Fact]
    public async Task ShutDownAsync_AnswersThatHangFailOrComeTooEarly_AsksAgainUntilTheWorkIsHandedOver()
    {
        var (requests, done) = (0, Report());
        done = done with { Node = done.Node with { Status = done.Node.Status! with { Phase = AgentPhases.ShutDown } } };
        _shutDown = async token =>
        {
            switch (Interlocked.Increment(ref requests))
            {
                case 1:
                    await new TaskCompletionSource().Task.WaitAsync(token);
                    break;
                case 2:
                    throw new IOException("the connection ends without an answer");
                case 4:
                    _view.Update(done);
                    break;
            }
        };
        using var client = new AgentSocketClient(_paths, TimeSpan.FromMilliseconds(200));

        await client.ShutDownAsync(TimeProvider.System, Cancellation);

        Assert.Same(done, _view.Report);
    }

    [Fact]
    public void Socket_IsForRootOnly() => Assert.Equal(FileModes.Secret, File.GetUnixFileMode(_paths.AgentSocket));

    [Theory]
    [InlineData("GET /healthz HTTP/1.1\r\nHost: x\r\n\r\n", "HTTP/1.1 200")]
    [InlineData("GET /readyz HTTP/1.0\r\n\r\n", "HTTP/1.1 503")]
    [InlineData("GET /pre-stop HTTP/1.1\r\n\r\n", "HTTP/1.1 200")]
    [InlineData("GET /nothing?a=b HTTP/1.1\r\n\r\n", "HTTP/1.1 404")]
    [InlineData("POST /status HTTP/1.1\r\n\r\n", "HTTP/1.1 404")]
    [InlineData("GET status HTTP/1.1\r\n\r\n", "HTTP/1.1 400")]
    [InlineData("nonsense\r\n\r\n", "HTTP/1.1 400")]
    public async Task Request_OfAnyShape_IsAnswered(string request, string answer)
    {
        using var socket = new Socket(AddressFamily.Unix, SocketType.Stream, ProtocolType.Unspecified);
        await socket.ConnectAsync(new UnixDomainSocketEndPoint(_paths.AgentSocket), Cancellation);
        await socket.SendAsync(Encoding.ASCII.GetBytes(request), Cancellation);
        using var reader = new StreamReader(new NetworkStream(socket));

        var line = await reader.ReadLineAsync(Cancellation);

        Assert.StartsWith(answer, line, StringComparison.Ordinal);
    }

    public async ValueTask DisposeAsync()
    {
        _client.Dispose();
        await _stop.CancelAsync();
        await _serving.ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
        _stop.Dispose();
        _root.Delete(recursive: true);
    }

    private static NodeReport Report() =>
        AgentMetricsTests.Report() with
        {
            Journal = [new PhaseJournalEntry(DateTimeOffset.UnixEpoch, "apply", "start etcd-r1", PhaseJournalState.Done, null)],
        };
}
