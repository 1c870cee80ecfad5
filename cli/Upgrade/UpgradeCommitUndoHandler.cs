using System.Text.Json.Nodes;
using Cpctl.Api.Contract;
using Cpctl.Api.Contract.Resources;
using Cpctl.Api.Contract.Status;
using Cpctl.Cli.Rollout;
using Cpctl.Cli.Terminal;
using Cpctl.KubeClient;
using Cpctl.KubeClient.Resilience;
using Cpctl.StaticPods.Validation;

namespace Cpctl.Cli.Upgrade;

/// <summary><c>cpctl upgrade commit</c> and <c>undo</c>: ask the operator to end the upgrade trial, and watch the rollout.</summary>
internal sealed class UpgradeCommitUndoHandler(IKubernetesClient api, CliConsole console, TimeProvider time)
{
    /// <summary>How long the operator may take to act on the request. It first finishes any cluster verification in progress.</summary>
    private static readonly TimeSpan AnswerTimeout = TimeSpan.FromMinutes(15);

    /// <param name="action"><see cref="UpgradeTrialAnnotation.Commit"/> or <see cref="UpgradeTrialAnnotation.Undo"/>.</param>
    public async Task<int> RunAsync(string action, bool dryRun, bool wait, CancellationToken cancellationToken)
    {
        var isCommit = action == UpgradeTrialAnnotation.Commit;
        var stored = await api.GetAsync(ResourceTypes.ControlPlanes, null, ControlPlane.OnlyName, cancellationToken);
        var trial = TrialToEnd(stored, isCommit);
        var outcome = isCommit ? $"{trial.Version} without emulation, which can't be undone" : $"{trial.From} again";
        await console.Out.WriteLineAsync($"The cluster {(dryRun ? "would" : "is to")} run {outcome}.");
        if (dryRun)
            return (int)ExitCode.Done;

        if (trial.IsOpen)
        {
            var patch = Request(stored, action, trial);
            await api.MergePatchAsync(ResourceTypes.ControlPlanes, null, ControlPlane.OnlyName, patch, cancellationToken);
        }

        if (!isCommit && UpgradeTrialVersions.IsNewerMinor(stored.Spec.Version, trial.From))
            await console.Out.WriteLineAsync($"Write version {trial.From} into your file too.");
        if (!wait)
            return (int)ExitCode.Done;

        // Wait for the operator to create the next revision. Until then, the rollout status describes the one that started the trial.
        var end = isCommit ? TrialPhases.Committed : TrialPhases.Undone;
        if (trial.IsOpen && !PauseAnnotation.IsRolloutPaused(stored))
            await UntilAsync(status => status.LatestRevision > stored.Status!.LatestRevision || HasEnded(status), cancellationToken);
        var code = await new RolloutStatusHandler(api, console, time).WatchAsync(OutputFormat.Table, null, cancellationToken);
        if (code == (int)ExitCode.Done)
            await UntilAsync(HasEnded, cancellationToken);
        return code;

        bool HasEnded(ControlPlaneStatus status) => status.Upgrade?.Trial?.Phase == end;
    }

    /// <exception cref="CpctlException">There is no trial, it already ended with the opposite action, or the spec is invalid.</exception>
    private static UpgradeTrialStatus TrialToEnd(ControlPlane stored, bool isCommit) =>
        stored.Status?.Upgrade?.Trial switch
        {
            null => throw Refusal("there is no trial", "only a minor upgrade has one", "Set spec.upgrade.trial before an upgrade."),
            { IsCommitted: true } trial when !isCommit => throw Refusal(
                $"the trial of {trial.Version} has been committed",
                $"the cluster may have stored data that {trial.From} can't read",
                TrialRule.WayBack
            ),
            { IsOpen: false, IsCommitted: false } trial when isCommit => throw Refusal(
                $"the trial of {trial.Version} has been undone",
                trial.Message ?? "",
                $"For another trial, set spec.version to {trial.From}, and then raise it again."
            ),
            { IsOpen: true } when isCommit && IsInvalid(stored.Status) => throw Refusal(
                "the trial can't be committed",
                "the operator refuses the spec",
                "Correct what `cpctl status` names."
            ),
            var trial => trial,
        };

    private static bool IsInvalid(ControlPlaneStatus? status) =>
        status?.Conditions.Any(condition => condition is { Type: ConditionTypes.SpecValid, Status: ConditionStatus.False }) == true;

    private static CpctlException Refusal(string what, string why, string remedy) => new(ExitCode.Refused, what, why, remedy);

    /// <summary>
    /// Builds the patch that requests the commit or undo. An undo also reverts spec.version, unless other fields, such as images, may refer
    /// to the new release. In that case the spec stays as it is, and the operator runs the old release anyway.
    /// </summary>
    private static JsonObject Request(ControlPlane stored, string action, UpgradeTrialStatus trial)
    {
        var patch = MetadataPatch.Annotation(UpgradeTrialAnnotation.Annotation, UpgradeTrialAnnotation.Of(action, trial));
        if (
            action == UpgradeTrialAnnotation.Undo
            && stored.Spec is { Images: { ApiServer: null, ControllerManager: null, Scheduler: null, KubeProxy: null, Etcd: null } } spec
            && spec.Kubelet?.Source?.Image is null
            && UpgradeTrialVersions.IsNewerMinor(spec.Version, trial.From)
            && !UpgradeTrialVersions.IsNewerMinor((spec with { Version = trial.From }).EtcdVersion, trial.Etcd)
        )
        {
            patch["spec"] = new JsonObject { ["version"] = trial.From };
        }

        return patch;
    }

    private async Task UntilAsync(Func<ControlPlaneStatus, bool> isDone, CancellationToken cancellationToken)
    {
        if (await new Polling(time, TimeSpan.FromSeconds(1)).TryUntilAsync(AnswerTimeout, CheckAsync, null, cancellationToken) is { } why)
            throw new CpctlException(ExitCode.Failed, "the trial has not ended", why, "Run `cpctl status`.");

        async Task<string?> CheckAsync(CancellationToken token)
        {
            try
            {
                var stored = await api.GetAsync(ResourceTypes.ControlPlanes, null, ControlPlane.OnlyName, token);
                if (stored.Status is { } status && isDone(status))
                    return null;
            }
            catch (Exception e) when (TransientApiErrorClassifier.Is(e))
            {
                await console.Error.WriteLineAsync("the API server does not answer at the moment");
            }

            return "the operator has not acted on it";
        }
    }
}
