using Cpctl.Api.Contract;
using Cpctl.Cli.Terminal;
using Cpctl.KubeClient;
using Cpctl.StaticPods.Rollouts;

namespace Cpctl.Cli.Rollout;

/// <summary><c>cpctl rollout pause</c>, <c>resume</c> and <c>retry</c>.</summary>
internal sealed class RolloutPauseResumeHandler(IKubernetesClient api, CliConsole console, TimeProvider time)
{
    public async Task<int> PauseAsync(bool paused, bool dryRun, CancellationToken cancellationToken)
    {
        await console.Out.WriteLineAsync(await new RolloutPauseSetter(api).SetAsync(paused, dryRun, cancellationToken));
        return (int)ExitCode.Done;
    }

    public async Task<int> RetryAsync(bool dryRun, CancellationToken cancellationToken)
    {
        await new RolloutRetry(api, time, console.Out).RunAsync(dryRun, cancellationToken);
        return (int)ExitCode.Done;
    }
}
