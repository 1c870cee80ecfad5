using System.Text.Json.Nodes;
using Cpctl.Api.Contract.Resources;
using Cpctl.Api.Contract.Status;
using Cpctl.KubeClient;
using Cpctl.KubeClient.Runtime;
using Cpctl.StaticPods.Caches;
using Cpctl.StaticPods.NodeObjects;
using Cpctl.StaticPods.Rendering;
using Cpctl.StaticPods.Validation;
using Cpctl.Updates.Verification;
using Microsoft.Extensions.Logging;

namespace Cpctl.Updates.Automatic;

/// <summary>
/// Starts, verifies and ends upgrade trials (reversible minor upgrades), as <see cref="TrialDecision"/> decides. It only writes
/// status.upgrade.trial, which changes the <see cref="EffectiveSpec"/>; other controllers roll that out. Runs in the leading operator.
/// </summary>
public sealed partial class TrialController : ControlPlaneControllerBase
{
    private static readonly TimeSpan PollInterval = TimeSpan.FromSeconds(10);

    private readonly IKubernetesClient _client;
    private readonly EventRecorder _recorder;
    private readonly SpecInputCaches _caches;
    private readonly UpdateVerifier _verifier;

    /// <param name="verify">Runs the checks of <c>cpctl verify</c>.</param>
    public TrialController(
        IKubernetesClient client,
        EventRecorder recorder,
        SpecInputCaches caches,
        Func<CancellationToken, Task<IReadOnlyList<CheckResult>>> verify,
        TimeProvider time,
        ILogger<TrialController> logger
    )
        : base(Declaration.Name, caches.ControlPlanes, TimeSpan.FromMilliseconds(250), time, logger)
    {
        (_client, _recorder, _caches, _verifier) = (client, recorder, caches, new UpdateVerifier(verify, time));
        Follow(caches.ControlPlanes);
        Read(caches.Nodes);
        Read(caches.KubeNodes);
        Read(caches.RevisionSecrets);
    }

    public static ControllerAccessDeclaration Declaration { get; } =
        new(
            "trials",
            Reads: ["ControlPlane", "ControlPlaneNode", "Node", "Secret", "ConfigMap"],
            Writes: [new(["ControlPlane"], "cluster", ["status.upgrade.trial"], "the trial of a minor version")]
        );

    /// <summary>The time limit of one reconcile, which may verify the cluster.</summary>
    protected override TimeSpan Limit => TimeSpan.FromMinutes(15);

    protected override async Task<ReconcileResult> ReconcileAsync(ControlPlane controlPlane, CancellationToken cancellationToken)
    {
        if (_caches.Revisions.Latest() is not { } latest)
            return ReconcileResult.After(PollInterval);
        var isOver = controlPlane.Status?.Upgrade?.Trial is null or { Phase: TrialPhases.Committed or TrialPhases.Undone, Rejected: false };
        if (isOver && !TrialRule.IsDue(controlPlane.Spec, NodeSettings.Of(latest)))
            return ReconcileResult.Done;

        // Read the stored object: the cache has the effective spec, in which an upgrade trial replaces the requested version.
        var stored = await _client.GetAsync(ResourceTypes.ControlPlanes, null, ControlPlane.OnlyName, cancellationToken);
        var wanted = stored with { Spec = EffectiveSpec.Of(stored.Spec, stored.Status?.Updates?.Target) };
        var now = Time.GetUtcNow();
        var input = new TrialInput(wanted, latest.Number, SettingsOf, RolloutNodeList.Read(_caches.Nodes.List(), wanted, now), now)
        {
            IsAccepted = SpecRules.CheckInCluster(wanted.Spec, _caches).Count == 0,
        };
        var step = TrialDecision.DueVerification(input);
        var result = step is null ? null : _verifier.ResultOf(step);
        if (TrialDecision.Next(input with { Verification = result }) is not { } next)
            return ReconcileResult.After(PollInterval);
        if (await TryWriteAsync(stored, next, cancellationToken) && next.Phase != input.Trial?.Phase)
            return ReconcileResult.After(PollInterval);
        if (step is null || (result is not null && TrialDecision.Problems(next, result).Count == 0))
            return ReconcileResult.After(PollInterval);

        // Delay the retry of a failed verification here, because every status change triggers a reconcile at once.
        if (result is not null)
            await Task.Delay(result.Attempts < 30 ? PollInterval : TimeSpan.FromMinutes(1), Time, cancellationToken);
        await _verifier.RunAsync(step, IsExcused, cancellationToken);
        Enqueue();
        return ReconcileResult.Done;

        bool IsExcused(string name) =>
            UpdateVerifier.IsExcused(_caches.KubeNodes.Get(null, name), _caches.Nodes.Get(null, name), next.StartedAt, Time.GetUtcNow());
    }

    private ControlPlaneSpec? SettingsOf(long number) => _caches.Revisions.Find(number) is { } revision ? NodeSettings.Of(revision) : null;

    /// <returns>Whether the status has changed.</returns>
    private async Task<bool> TryWriteAsync(ControlPlane stored, UpgradeTrialStatus next, CancellationToken cancellationToken)
    {
        var (before, patch) = (stored.Status?.Upgrade?.Trial, Patch(next));
        if (before is not null && JsonNode.DeepEquals(Patch(before), patch))
            return false;
        await _client.MergePatchStatusAsync(
            ResourceTypes.ControlPlanes,
            null,
            ControlPlane.OnlyName,
            new JsonObject
            {
                // The resourceVersion precondition prevents committing an upgrade whose undo was requested a moment ago.
                ["metadata"] = new JsonObject { ["resourceVersion"] = stored.Metadata.ResourceVersion },
                ["status"] = new JsonObject { ["upgrade"] = new JsonObject { ["trial"] = patch } },
            },
            cancellationToken
        );
        LogChanged(Logger, next.Version, next.Phase, next.Message);
        if (next.Phase != before?.Phase)
        {
            var (severity, reason) =
                next.Phase == TrialPhases.Undoing
                    ? (EventSeverity.Warning, EventReasons.TrialUndone)
                    : (EventSeverity.Normal, EventReasons.TrialProgressed);
            var text = $"the trial of {UpgradeStatusFormatter.OfTrial(next) ?? $"{next.Version} is committed"}";
            await _recorder.RecordAsync(stored, severity, reason, text, cancellationToken);
        }

        return true;
    }

    private static JsonNode Patch(UpgradeTrialStatus trial) => MergePatchValue.Whole(trial, ApiJson.Default.UpgradeTrialStatus);

    [LoggerMessage(4209, LogLevel.Information, "The trial of {Version} is in phase {Phase}. {Message}")]
    private static partial void LogChanged(ILogger logger, string version, string phase, string? message);
}
