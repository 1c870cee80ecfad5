using System.Security.Cryptography.X509Certificates;
using Cpctl.Api.Contract;
using Cpctl.Bootstrap.Preflight;
using Cpctl.Bootstrap.Preflight.Checks;
using Cpctl.KubeClient.Resilience;
using Cpctl.NodeLocal.Phases;
using Cpctl.Pki.Joining;

namespace Cpctl.Bootstrap.Join.Phases;

/// <summary>
/// Verifies the server against the pinned CA before anything is sent to it, and compares this machine's clock with the server's.
/// </summary>
internal sealed class VerifyServerCaPhase(JoinContext joining) : IPhase
{
    public string Name => JoinPhaseNames.Trust;

    public async Task RunAsync(IPhaseProgress progress, CancellationToken cancellationToken)
    {
        progress.Report($"verifying the identity of {joining.Input.Endpoint}");
        joining.Authority = await FetchAsync(progress, cancellationToken);
        var time = await ApiServerTimeReader.ReadAsync(joining.Input.Url, joining.Authority, cancellationToken);
        var findings = ClockCheck.Definition.Named(ClockCheck.Compare(joining.Time.GetUtcNow(), time));
        var report = new PreflightReport(findings).Ignoring(joining.Input.Ignored);
        foreach (var warning in report.Warnings)
            progress.Warn($"{warning.What} ({warning.Remedy})");
        report.ThrowIfBlocked();
    }

    private Task<X509Certificate2> FetchAsync(IPhaseProgress progress, CancellationToken cancellationToken)
    {
        var (pipeline, started) = (RetryPipeline.JoinTrust, joining.Time.GetTimestamp());
        return pipeline.RunAsync(
            token =>
            {
                var left = pipeline.Limit!.Value - joining.Time.GetElapsedTime(started);
                return PinnedCaFetcher.FetchAuthorityAsync(
                    joining.Input.Host,
                    joining.Input.Port,
                    joining.Input.Pin,
                    left > pipeline.Delay ? left : pipeline.Delay,
                    token
                );
            },
            failure => failure is CpctlException { Code: ExitCode.Unreachable },
            joining.Time,
            cancellationToken,
            onRetry: failure => progress.Report($"{joining.Input.Endpoint} does not answer yet: {((CpctlException)failure).Why}")
        );
    }
}
