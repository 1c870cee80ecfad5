using System.Collections.Concurrent;
using Cpctl.NodeLocal.Tests;
using Cpctl.TestSupport;

namespace Cpctl.Cli.Tests.Fuzz;

/// <summary>A server that answers whatever a test gives it, one request a connection.</summary>
internal sealed class DamagedApi : IDisposable
{
    private readonly Lock _gate = new();
    private readonly TestServer _server;

    /// <param name="answer">By the request's path. It gets one request at a time.</param>
    public DamagedApi(Func<string, (int Code, byte[] Body)> answer) =>
        _server = new TestServer(request =>
        {
            lock (_gate)
            {
                var path = request.Split(' ').ElementAtOrDefault(1) ?? "";
                Requests.Enqueue(path);
                var (code, body) = answer(path);
                return TestServer.Response(code, body, "Content-Type: application/json\r\n");
            }
        });

    public static (int Code, byte[] Body) NotFound => (404, """{"kind": "Status", "reason": "NotFound", "code": 404}"""u8.ToArray());

    public string Address => $"http://{_server.Host}";

    /// <summary>The path and query of every request so far.</summary>
    public ConcurrentQueue<string> Requests { get; } = new();

    /// <summary>Writes a kubeconfig whose context x leads to this server, and returns its path.</summary>
    public string WriteKubeconfig(string file) =>
        TemporaryNode.Write(
            file,
            $$"""
            current-context: x
            contexts: [{name: x, context: {cluster: c} }]
            clusters: [{name: c, cluster: {server: "{{Address}}"} }]
            """
        );

    public void Dispose() => _server.Dispose();
}
