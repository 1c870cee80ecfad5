using System.Globalization;
using System.Net.Security;
using System.Text.RegularExpressions;
using Cpctl.Agent.Planning;
using Cpctl.Agent.State;
using Cpctl.Api.Contract.Configuration;
using Cpctl.Api.Contract.Text;

namespace Cpctl.Agent.Observing;

/// <summary>Probes health endpoints on this node's loopback address.</summary>
internal sealed partial class PodHealthProbe : IPodHealth, IDisposable
{
    /// <summary>The timeout of one probe. A healthy component answers in milliseconds; a node under load in a second or two.</summary>
    private static readonly TimeSpan Limit = TimeSpan.FromSeconds(5);

    private readonly ApiServerProof _proof;
    private readonly TokenProof _tokens;
    private readonly HttpClient _http;

    public PodHealthProbe(ApiServerProof proof, TokenProof tokens)
    {
        (_proof, _tokens) = (proof, tokens);

        // Controller manager and scheduler use self-signed certificates. The probe sends no data and reads only the status code.
        var handler = new SocketsHttpHandler
        {
            UseProxy = false,
            SslOptions = new SslClientAuthenticationOptions { RemoteCertificateValidationCallback = (_, _, _, _) => true },
        };
        _http = new HttpClient(handler) { Timeout = Limit };
    }

    public Task<PodHealth> ProbeAsync(TargetPod pod, int slot, bool prove, int? present, CancellationToken cancellationToken) =>
        pod.Component switch
        {
            ComponentNames.ApiServer => AskApiServerAsync(slot, prove, present, cancellationToken),
            ComponentNames.ControllerManager => ProbeAsync(
                $"https://127.0.0.1:{ComponentPorts.ControllerManager}/healthz",
                cancellationToken
            ),
            ComponentNames.Scheduler => ProbeAsync($"https://127.0.0.1:{ComponentPorts.Scheduler}/healthz", cancellationToken),
            ComponentNames.Operator => ProbeAsync($"http://127.0.0.1:{ComponentPorts.Operator}/healthz", cancellationToken),
            _ => Task.FromResult(PodHealth.Good),
        };

    public Task<PodHealth> ProbeKubeletAsync(string? configuration, CancellationToken cancellationToken)
    {
        var port =
            configuration is not null && HealthzPort().Match(configuration) is { Success: true } match
                ? int.Parse(match.Groups["port"].ValueSpan, NumberStyles.None, CultureInfo.InvariantCulture)
                : ComponentPorts.KubeletHealth;
        return port == 0 ? Task.FromResult(PodHealth.Good) : ProbeAsync($"http://127.0.0.1:{port}/healthz", cancellationToken);
    }

    public void Dispose() => _http.Dispose();

    private async Task<PodHealth> AskApiServerAsync(int slot, bool prove, int? present, CancellationToken cancellationToken)
    {
        var ready = await ProbeAsync($"https://127.0.0.1:{slot}/readyz", cancellationToken);
        return !ready.IsHealthy || !prove ? ready
            : await _proof.FaultAsync(slot, present, cancellationToken) is { } fault ? PodHealth.Bad(fault)
            : present is { } other && await _tokens.FaultAsync(slot, other, cancellationToken) is { } refusal ? PodHealth.Bad(refusal)
            : PodHealth.Good;
    }

    private async Task<PodHealth> ProbeAsync(string url, CancellationToken cancellationToken)
    {
        try
        {
            using var answer = await _http.GetAsync(new Uri(url), HttpCompletionOption.ResponseHeadersRead, cancellationToken);
            return answer.IsSuccessStatusCode ? PodHealth.Good : PodHealth.Bad($"{url} answers {(int)answer.StatusCode}");
        }
        catch (Exception e) when (e is HttpRequestException or TaskCanceledException && !cancellationToken.IsCancellationRequested)
        {
            return PodHealth.Bad($"{url} does not answer: {(e.InnerException ?? e).Message}");
        }
    }

    [GeneratedRegex(
        @"^healthzPort:\s*(?<port>\d{1,5})\s*$",
        RegexOptions.Multiline | RegexOptions.ExplicitCapture,
        RegexTimeout.Milliseconds
    )]
    private static partial Regex HealthzPort();
}
