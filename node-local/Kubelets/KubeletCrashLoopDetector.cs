using System.Globalization;
using Cpctl.Api.Contract;
using Cpctl.NodeLocal.Host;

namespace Cpctl.NodeLocal.Kubelets;

/// <summary>Detects a failing or crash-looping kubelet service while a command waits for the node.</summary>
internal sealed class KubeletCrashLoopDetector(NodeServices services)
{
    /// <summary>
    /// How many kubelet restarts count as normal. A healthy kubelet may exit once or twice, for example while containerd restarts.
    /// </summary>
    private const int ToleratedRestarts = 2;

    private const int CrashLoopRestarts = 10;

    /// <summary>The time before and between observations, because each one runs systemctl. Most waits end sooner.</summary>
    private static readonly TimeSpan Interval = TimeSpan.FromSeconds(4);

    private long _observedAt = services.Time.GetTimestamp();
    private int _restartsBefore = int.MaxValue;
    private string? _problem;

    /// <returns>What is wrong with the kubelet; null while it runs.</returns>
    /// <exception cref="CpctlException">Failed (exit code 1): the kubelet crash-loops, and no automatic rollback is pending.</exception>
    public async Task<string?> ProblemAsync(CancellationToken cancellationToken)
    {
        if (services.Time.GetElapsedTime(_observedAt) < Interval)
            return _problem;
        _observedAt = services.Time.GetTimestamp();
        return _problem =
            services.Host.HasSystemd ? await ProblemOfUnitAsync(cancellationToken)
            : services.Host.FindProcesses("kubelet").Count == 0 ? "no kubelet runs"
            : null;
    }

    private async Task<string?> ProblemOfUnitAsync(CancellationToken cancellationToken)
    {
        string[] arguments = ["show", "--property=ActiveState,NRestarts", KubeletUnits.Kubelet];
        var lines = (await services.Host.OutputAsync("systemctl", arguments, cancellationToken))?.Split('\n') ?? [];
        if (!int.TryParse(Property("NRestarts"), CultureInfo.InvariantCulture, out var count))
            return null;

        // Lower the baseline if systemd's NRestarts fell: it counts only automatic restarts, and a manual restart resets it.
        _restartsBefore = Math.Min(_restartsBefore, count);
        var restarts = count - _restartsBefore;

        // Fail if the kubelet crash-loops, unless a new configuration is under test, which the rollback script on the host will revert.
        if (restarts >= CrashLoopRestarts && !File.Exists(services.Paths.KubeletTrialFile))
        {
            throw new CpctlException(
                ExitCode.Failed,
                "the kubelet exits again and again",
                $"systemd restarted {KubeletUnits.Kubelet} {restarts} times",
                "Correct the problem that its journal shows (journalctl -u kubelet), then run the same command again. "
                    + "Only a new cluster or a restore on a new machine can begin again with another spec.kubelet, after `cpctl reset`."
            );
        }

        return restarts > ToleratedRestarts ? "the kubelet exits again and again"
            : Property("ActiveState") is ("inactive" or "failed") and var state ? $"{KubeletUnits.Kubelet} is {state}"
            : null;

        string? Property(string name) => lines.FirstOrDefault(line => line.StartsWith($"{name}=", StringComparison.Ordinal))?.Split('=')[1];
    }
}
