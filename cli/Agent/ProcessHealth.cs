using System.Net;
using System.Text;
using Cpctl.Agent.LocalApi;
using Cpctl.KubeClient.Metrics;
using Cpctl.KubeClient.Runtime;
using Microsoft.Extensions.Logging;

namespace Cpctl.Cli.Agent;

/// <summary>Serves the process's /healthz, /metrics and /standing (its state as JSON) on the loopback address.</summary>
/// <param name="port">The port on 127.0.0.1.</param>
/// <param name="metrics">Produces the Prometheus text for each request.</param>
/// <param name="standing">Produces the JSON of /standing for each request.</param>
internal sealed class ProcessHealth(int port, Func<string> metrics, Func<byte[]> standing, TimeProvider time, ILoggerFactory loggers)
    : IController
{
    public string Name => "health";

    public Task RunAsync(CancellationToken cancellationToken) =>
        new MinimalHttpServer(AnswerAsync, time, loggers.CreateLogger<ProcessHealth>()).RunAsync(
            new IPEndPoint(IPAddress.Loopback, port),
            opened: () => { },
            cancellationToken
        );

    private Task<HttpReply> AnswerAsync(string method, string path, CancellationToken cancellationToken) =>
        Task.FromResult(
            path switch
            {
                "/healthz" or "/readyz" or "/livez" => HttpReply.Text(200, "ok"),
                "/metrics" => new HttpReply(200, MetricExporter.ContentType, Encoding.UTF8.GetBytes(metrics())),
                "/standing" => HttpReply.Json(standing()),
                _ => HttpReply.NotFound,
            }
        );
}
