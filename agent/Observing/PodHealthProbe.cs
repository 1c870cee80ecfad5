using System.Globalization;
using System.Text.RegularExpressions;
using Cpctl.Agent.Planning;
using Cpctl.Agent.State;
using Cpctl.Api.Contract.Configuration;
using Cpctl.Api.Contract.Text;

namespace Cpctl.Agent.Observing;

/// <summary>Probes health endpoints on this node's loopback address.</summary>
/// <param name="isOwnServer">Whether the API server on a port presents this node's certificate.</param>
internal sealed partial class PodHealthProbe(
    Func<int, CancellationToken, Task<bool>> isOwnServer,
    ApiServerSmokeTest proof,
    ServiceAccountSignerChangeCheck tokens
) : IPodHealthProbe, IDisposable
{
    private readonly HealthEndpointProbe _http = new();

    public Task<PodHealth> ProbeAsync(DesiredStaticPod pod, int slot, bool prove, int? present, CancellationToken cancellationToken) =>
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
            : !await isOwnServer(slot, cancellationToken) ? PodHealth.Bad($"the server on {slot} has not presented this node's certificate")
            : await proof.FaultAsync(slot, present, cancellationToken) is { } fault ? PodHealth.Bad(fault)
            : present is { } other && await tokens.FaultAsync(slot, other, cancellationToken) is { } refusal ? PodHealth.Bad(refusal)
            : PodHealth.Good;
    }

    private async Task<PodHealth> ProbeAsync(string url, CancellationToken cancellationToken) =>
        await _http.FaultAsync(url, cancellationToken) is { } fault ? PodHealth.Bad(fault) : PodHealth.Good;

    [GeneratedRegex(
        @"^healthzPort:\s*(?<port>\d{1,5})\s*$",
        RegexOptions.Multiline | RegexOptions.ExplicitCapture,
        RegexTimeout.Milliseconds
    )]
    private static partial Regex HealthzPort();
}
