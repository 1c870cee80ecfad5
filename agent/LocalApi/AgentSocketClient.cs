using System.Net.Sockets;
using System.Text.Json;
using Cpctl.Api.Contract;
using Cpctl.Cluster.Status;
using Cpctl.KubeClient;
using Cpctl.KubeClient.Http;
using Cpctl.KubeClient.Resilience;
using Cpctl.NodeLocal;

namespace Cpctl.Agent.LocalApi;

/// <summary>A client of the local agent's root-only socket, which works even when the API is down.</summary>
public sealed class AgentSocketClient : IDisposable
{
    private static readonly TimeSpan Limit = TimeSpan.FromSeconds(10);

    /// <summary>How long to wait for the agent to prepare a shutdown. It is within the 90 s that systemd gives a unit to stop.</summary>
    private static readonly TimeSpan ShutdownLimit = TimeSpan.FromSeconds(85);

    private readonly string _socket;
    private readonly HttpClient _http;

    public AgentSocketClient(NodePaths paths)
        : this(paths, Limit) { }

    internal AgentSocketClient(NodePaths paths, TimeSpan limit)
    {
        _socket = paths.AgentSocket;
        _http = Network.Current.Client(UnixSocketHandler.To(_socket), limit);
        _http.BaseAddress = new Uri("http://agent");
    }

    /// <exception cref="CpctlException">No agent answers (exit code 4), or not as expected (1).</exception>
    public async Task<NodeReport> StatusAsync(CancellationToken cancellationToken)
    {
        var body = await SendAsync(HttpMethod.Get, "/status", cancellationToken);
        return Parse(body);
    }

    /// <summary>
    /// Asks the agent to have this node's etcd member removed. The agent repeats the request to the operator until the member is gone;
    /// <see cref="NodeReport.Node"/>'s <c>status.phase</c> is then "Left".
    /// </summary>
    /// <exception cref="CpctlException">As <see cref="StatusAsync"/>.</exception>
    public Task LeaveAsync(CancellationToken cancellationToken) => SendAsync(HttpMethod.Post, "/leave", cancellationToken);

    /// <summary>Requests that this node return to the revision before its committed one.</summary>
    /// <param name="dryRun">Only asks whether the agent would agree.</param>
    /// <exception cref="CpctlException">
    /// As <see cref="StatusAsync"/>; also exit code 1, with the reason, when the agent refuses.
    /// </exception>
    public Task UndoAsync(bool dryRun, CancellationToken cancellationToken) =>
        SendAsync(dryRun ? HttpMethod.Get : HttpMethod.Post, "/undo", cancellationToken);

    /// <summary>
    /// Asks the agent to prepare the machine's shutdown, and waits until other nodes have taken over. Call it only after the kubelet stops.
    /// </summary>
    /// <exception cref="CpctlException">As <see cref="StatusAsync"/>; exit code 1 also when it takes too long.</exception>
    public Task ShutDownAsync(TimeProvider time, CancellationToken cancellationToken) =>
        new Polling(time).UntilAsync(
            "the agent to hand the node's work over",
            ShutdownLimit,
            RequestShutdownAsync,
            _ => { },
            "The machine shuts down all the same.",
            cancellationToken
        );

    public void Dispose() => _http.Dispose();

    /// <summary>Returns what the shutdown still waits for, or null. Throws if the agent is gone, as no kubelet would restart it.</summary>
    private async Task<string?> RequestShutdownAsync(CancellationToken cancellationToken)
    {
        try
        {
            return Parse(await SendAsync(HttpMethod.Post, "/shutdown", cancellationToken)).PendingHandOver();
        }
        catch (CpctlException e)
        {
            if (!await IsListeningAsync(cancellationToken))
                throw;
            return $"{e.Message}: {e.Why}";
        }
    }

    private async Task<bool> IsListeningAsync(CancellationToken cancellationToken)
    {
        try
        {
            await Network.Current.ProbeSocketAsync(_socket, cancellationToken);
            return true;
        }
        catch (SocketException)
        {
            return false;
        }
    }

    private async Task<byte[]> SendAsync(HttpMethod method, string path, CancellationToken cancellationToken)
    {
        try
        {
            using var request = new HttpRequestMessage(method, path);
            using var answer = await _http.SendAsync(request, cancellationToken);
            var body = await answer.Content.ReadAsByteArrayAsync(cancellationToken);
            return answer.IsSuccessStatusCode
                ? body
                : throw new CpctlException(
                    ExitCode.Failed,
                    $"the agent of this node rejected {path}",
                    System.Text.Encoding.UTF8.GetString(body).Trim(),
                    answer.StatusCode == System.Net.HttpStatusCode.NotFound
                        ? "The agent is older than this cpctl, and does not know this request. Nothing was changed."
                        : "Check the agent's log."
                );
        }
        catch (Exception e) when (e is HttpRequestException or TaskCanceledException && !cancellationToken.IsCancellationRequested)
        {
            throw new CpctlException(
                ExitCode.Unreachable,
                "the agent of this node does not answer",
                $"{_socket}: {HttpFailure.Reason(e)}",
                "Run the command as root on a node of the cluster, and check that the static pod cpctl-agent is running (crictl ps)."
            );
        }
    }

    private static NodeReport Parse(byte[] body)
    {
        try
        {
            return JsonSerializer.Deserialize(body, NodeReportJson.Default.NodeReport) ?? throw new JsonException("the answer is empty");
        }
        catch (JsonException e)
        {
            throw new CpctlException(
                ExitCode.Failed,
                "the agent's answer can't be read",
                e.Message,
                "Check that cpctl and the agent have the same version."
            );
        }
    }
}
