using System.Net;
using System.Net.Sockets;
using System.Text;
using System.Text.Json;
using Cpctl.Agent.Logging;
using Cpctl.KubeClient.Metrics;
using Cpctl.KubeClient.Resilience;
using Cpctl.KubeClient.Runtime;
using Cpctl.NodeLocal;
using Cpctl.StaticPods.Rendering;
using Microsoft.Extensions.Logging;

namespace Cpctl.Agent.LocalApi;

/// <summary>
/// Serves the root-only socket (status, leave, undo, shutdown) and a loopback port (health, metrics, the kubelet's preStop hook). Only the
/// active agent runs it.
/// </summary>
internal sealed class AgentHttpServer(
    NodePaths paths,
    AgentStatusView view,
    Func<string> metrics,
    Action leave,
    Func<bool, string?> undo,
    Func<CancellationToken, Task> shutDown,
    Func<CancellationToken, Task> preStop,
    TimeProvider time,
    ILogger logger
)
{
    /// <summary>
    /// The time limit for a response. The preStop hook is answered only after other nodes have taken over, which includes a shutdown delay
    /// of up to five minutes.
    /// </summary>
    private static readonly TimeSpan AnswerLimit = TimeSpan.FromMinutes(6);

    /// <summary>Serves until cancelled. Retries binding, because the previous agent may still hold the addresses.</summary>
    /// <param name="port">On 127.0.0.1.</param>
    public Task RunAsync(int port, CancellationToken cancellationToken) =>
        Task.WhenAll(
            ServeAsync(paths.AgentSocket, PrepareSocket, AnswerRoot, cancellationToken),
            ServeAsync($"127.0.0.1:{port}", () => new IPEndPoint(IPAddress.Loopback, port), AnswerAnybodyAsync, cancellationToken)
        );

    private Task<HttpReply> AnswerRoot(string method, string path, CancellationToken cancellationToken)
    {
        switch (method, path)
        {
            case ("GET", "/status"):
                return Task.FromResult(
                    view.Current is { } report
                        ? HttpReply.Json(JsonSerializer.SerializeToUtf8Bytes(report, NodeReportJson.Default.NodeReport))
                        : HttpReply.Text(503, view.WhyNoReport)
                );
            case ("POST", "/leave"):
                leave();
                return Task.FromResult(HttpReply.Text(200, "leaving"));
            case ("POST" or "GET", "/undo"):
                // Treat GET as the dry run of an undo. That is safe with an older agent, which answers GET with 404 and does nothing.
                return Task.FromResult(undo(method == "GET") is { } refusal ? HttpReply.Text(409, refusal) : HttpReply.Text(200, "ok"));
            case ("POST", "/shutdown"):
                return ShutDownAsync(cancellationToken);
            default:
                return AnswerAnybodyAsync(method, path, cancellationToken);
        }
    }

    private async Task<HttpReply> ShutDownAsync(CancellationToken cancellationToken)
    {
        await shutDown(cancellationToken);
        return await AnswerRoot("GET", "/status", cancellationToken);
    }

    private async Task<HttpReply> AnswerAnybodyAsync(string method, string path, CancellationToken cancellationToken)
    {
        if ((method, path) is ("GET", GracefulShutdown.HookPath))
        {
            await preStop(cancellationToken);
            return HttpReply.Text(200, "ok");
        }

        return (method, path) switch
        {
            ("GET", "/healthz" or "/livez") => view.IsAlive
                ? HttpReply.Text(200, "ok")
                : HttpReply.Text(503, "the agent's control loop is stuck"),
            ("GET", "/readyz") => view is { IsAlive: true, Report: not null }
                ? HttpReply.Text(200, "ok")
                : HttpReply.Text(503, "the agent has not checked the node yet"),
            ("GET", "/metrics") => new HttpReply(200, MetricExporter.ContentType, Encoding.UTF8.GetBytes(metrics())),
            _ => HttpReply.NotFound,
        };
    }

    private async Task ServeAsync(
        string address,
        Func<EndPoint> prepare,
        Func<string, string, CancellationToken, Task<HttpReply>> answer,
        CancellationToken cancellationToken
    )
    {
        var server = new MinimalHttpServer(answer, time, logger) { AnswerLimit = AnswerLimit };
        var (activity, told) = ($"listening on {address}", false);
        await RetryPipeline.LocalApiListens.RunAsync(
            async token =>
            {
                await server.RunAsync(prepare(), () => FailureTracker.Current?.Succeeded(activity), token);
                return true;
            },
            failure => failure is SocketException && !cancellationToken.IsCancellationRequested,
            time,
            cancellationToken,
            onRetry: failure =>
            {
                if (!told)
                    AgentLog.LocalApiFailed(logger, address, failure.Message);
                told = true;
                FailureTracker.Current?.Failed(activity, failure.Message, "Stop the process that has the address.");
            }
        );
    }

    private UnixDomainSocketEndPoint PrepareSocket()
    {
        // Delete any existing socket file. It is stale, because this agent holds the node's lock.
        DirectoryCreator.Ensure(paths.RunDirectory);
        File.Delete(paths.AgentSocket);
        return new UnixDomainSocketEndPoint(paths.AgentSocket);
    }
}
