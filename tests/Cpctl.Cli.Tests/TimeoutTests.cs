using System.CommandLine;
using System.Net;
using System.Net.Sockets;
using Cpctl.Api.Contract;
using Cpctl.Cli.Progress;
using Cpctl.Cli.Services;
using Cpctl.Etcd.Client;
using Cpctl.KubeClient;
using Cpctl.KubeClient.Access;
using Cpctl.KubeClient.Http;
using Cpctl.KubeClient.Resilience;
using Cpctl.NodeLocal;
using Cpctl.NodeLocal.Phases;
using Cpctl.NodeLocal.Tests;
using Cpctl.NodeLocal.Tests.Host;
using Cpctl.Pki.Leaves;
using Cpctl.Pki.Signers;
using Microsoft.Extensions.Logging.Abstractions;
using Microsoft.Extensions.Time.Testing;

namespace Cpctl.Cli.Tests;

/// <summary>Commands wait for a server on the loopback address that accepts connections and never answers.</summary>
[Trait("Category", "Unit")]
public sealed class TimeoutTests : IDisposable
{
    private static readonly TimeSpan Limit = TimeSpan.FromMilliseconds(50);
    private readonly TemporaryNode _node = new();
    private readonly TcpListener _silent = new(IPAddress.Loopback, 0);

    public TimeoutTests() => _silent.Start();

    public static TheoryData<string, string> Waits =>
        new()
        {
            { "retries", "did not answer GET /version within" },
            { "HttpClient", "HttpClient.Timeout" },
            { "gRPC", "etcd at 127.0.0.1" },
            { "CancelAfter", "no answer within its time limit" },
            { "WaitAsync", "timed out" },
            { "socket", "timed out" },
        };

    public void Dispose()
    {
        _silent.Dispose();
        _node.Dispose();
    }

    [Theory]
    [MemberData(nameof(Waits))]
    public async Task Run_TimeoutInACommand_IsAnExpectedError(string wait, string why)
    {
        var run = await RunAsync((_, token) => WaitAsync(wait, token), TestContext.Current.CancellationToken);

        AssertExpected(run, "error: the command slow timed out", why);
    }

    [Theory]
    [MemberData(nameof(Waits))]
    public async Task Run_TimeoutInAPhase_NamesWhatThePhaseWaitedFor(string wait, string why)
    {
        var run = await RunAsync(
            async (services, token) =>
            {
                using var journal = new PhaseJournal(_node.Paths.BootstrapJournal, TimeProvider.System);
                await ProgressDisplaySelector.RunAsync(
                    services.Console,
                    services.Time,
                    ["objects"],
                    progress => new PhaseRunner(journal, progress).RunAsync([new WaitingPhase(() => WaitAsync(wait, token))], token),
                    token
                );
            },
            TestContext.Current.CancellationToken
        );

        AssertExpected(run, "error: the phase objects (roles) timed out", why);
        Assert.Contains(why, PhaseJournal.Read(_node.Paths.BootstrapJournal)[^1].Detail, StringComparison.Ordinal);
    }

    [Theory]
    [InlineData(HttpStatusCode.GatewayTimeout, "request did not complete", "the command slow timed out")]
    [InlineData(HttpStatusCode.InternalServerError, "etcdserver: request timed out", "the command slow timed out")]
    [InlineData(HttpStatusCode.NotFound, "the definition is not served", "a request to the API server failed")]
    public async Task Run_RetriesEndWithAnAnswer_IsAnExpectedError(HttpStatusCode status, string message, string what)
    {
        var run = await RunAsync((_, _) => throw new KubernetesApiException(status, "", message), TestContext.Current.CancellationToken);

        AssertExpected(run, what, message);
    }

    [Fact]
    public async Task Run_UserInterrupts_IsNoTimeout()
    {
        using var interruption = new CancellationTokenSource();

        var run = await RunAsync(
            (_, token) => Task.WhenAll(Task.Delay(Timeout.Infinite, token), interruption.CancelAsync()),
            interruption.Token
        );

        Assert.Equal(130, run.ExitCode);
        Assert.StartsWith("interrupted", run.Error, StringComparison.Ordinal);
    }

    private static void AssertExpected(CommandRun run, string what, string why)
    {
        run.AssertError((int)ExitCode.Failed, what, why, "run the same command again: it continues");
        Assert.DoesNotContain("Exception", run.Error, StringComparison.Ordinal);
    }

    private async Task<CommandRun> RunAsync(Func<CliServices, CancellationToken, Task> work, CancellationToken cancellationToken)
    {
        await using var error = new StringWriter();
        var services = new CliServices(TestConsole.Of(TextWriter.Null, error), TimeProvider.System, new FakeHost(), _node.Paths);
        var command = new Command("slow");
        command.SetAction((_, token) => work(services, token));
        return new CommandRun(await CommandLineRunner.RunAsync(command.Parse([]), services, cancellationToken), "", error.ToString());
    }

    private async Task WaitAsync(string wait, CancellationToken cancellationToken)
    {
        var url = new Uri($"https://{_silent.LocalEndpoint}");
        using var connection = new TcpClient { ReceiveTimeout = (int)Limit.TotalMilliseconds };
        await connection.ConnectAsync((IPEndPoint)_silent.LocalEndpoint, cancellationToken);
        using var limit = new TimeoutToken(Limit, TimeProvider.System, cancellationToken);
        await (
            wait switch
            {
                "retries" => RetryAsync(url, cancellationToken),
                "HttpClient" => GetAsync(url, cancellationToken),
                "gRPC" => AskEtcdAsync(url, cancellationToken),
                "CancelAfter" => connection.GetStream().ReadAsync(new byte[1], limit.Token).AsTask(),
                "WaitAsync" => new TaskCompletionSource().Task.WaitAsync(Limit, cancellationToken),
                _ => Task.Run(connection.GetStream().ReadByte, cancellationToken),
            }
        );
    }

    private static async Task RetryAsync(Uri url, CancellationToken cancellationToken)
    {
        var options = new KubernetesClientOptions { RequestTimeout = Limit };
        using var api = new KubernetesClient(
            new ClusterConnectionConfig { Endpoints = [url] },
            TimeProvider.System,
            NullLogger.Instance,
            options
        );
        var time = new FakeTimeProvider();
        await new ApiStartupRetry(time).TryAsync(
            () =>
            {
                time.Advance(TimeSpan.FromMinutes(1));
                return api.GetRawAsync("/version", cancellationToken);
            },
            cancellationToken
        );
    }

    private static async Task GetAsync(Uri url, CancellationToken cancellationToken)
    {
        using var http = new HttpClient(new SocketsHttpHandler { UseProxy = false }) { Timeout = Limit };
        await http.GetStringAsync(url, cancellationToken);
    }

    private static async Task AskEtcdAsync(Uri url, CancellationToken cancellationToken)
    {
        var authorities = SignerSet.Create(new PkiSettings { Endpoint = url.Authority }, TimeProvider.System).Etcd;
        var (certificate, key) = ShortLivedClientCert.Sign(
            authorities.Active,
            CaKind.Etcd,
            "test",
            organization: null,
            ShortLivedClientCert.Usual,
            TimeProvider.System
        );
        using var credentials = EtcdCredentials.FromPem(authorities.Bundle, certificate, key)!;
        using var etcd = new EtcdMemberClient(url, credentials, new EtcdTimeouts { Read = Limit, Connect = TimeSpan.FromMinutes(1) });
        await etcd.StatusAsync(cancellationToken);
    }

    private sealed class WaitingPhase(Func<Task> wait) : IPhase
    {
        public string Name => "objects";

        public Task RunAsync(IPhaseProgress progress, CancellationToken cancellationToken)
        {
            progress.Report("roles");
            return wait();
        }
    }
}
