using System.Text.Json.Nodes;
using Cpctl.Api.Contract.Text;
using Cpctl.KubeClient.Http;
using Cpctl.KubeClient.Resilience;
using Cpctl.Recovery.Objects;

namespace Cpctl.Recovery.ObjectRestore;

/// <summary>Reads the restored objects back, compares them with the backup, and checks that workloads get their pods.</summary>
internal sealed class RestoreVerifier(KubernetesClient client, TimeProvider time)
{
    private static readonly TimeSpan PodLimit = TimeSpan.FromSeconds(10);

    /// <summary>If no workload has a status after this time, the check assumes that no controller is running and stops waiting.</summary>
    private static readonly TimeSpan ControllerLimit = TimeSpan.FromSeconds(3);

    private readonly LiveObjectReader _reader = new(client);

    /// <param name="done">The result of <see cref="RestoredObjectWriter.RunAsync"/>.</param>
    public async Task<RestoreVerificationResult> VerifyAsync(
        IReadOnlyList<ObjectRestoreStep> plan,
        IReadOnlyList<ObjectRestoreStep> done,
        bool keepsStatus,
        CancellationToken cancellationToken
    )
    {
        // Skip an object that only had its ownerReferences restored: it may have been edited since an earlier restore created it.
        var written = done.Where(step =>
                step.Action is ObjectRestoreAction.Create or ObjectRestoreAction.Overwrite
                || step is { Action: ObjectRestoreAction.Keep, Live: null }
                || (step.Action == ObjectRestoreAction.Link && step.Live!.IsWrittenBy(OwnershipPatch.Unlinked))
            )
            .ToList();
        var podless = await AwaitPodsAsync([.. written.Select(step => step.Past)], cancellationToken);
        var read = await _reader.ReadAsync(written.Select(step => (step.Past.Kind, step.Past.Name)), cancellationToken);
        List<string> differences = [.. written.SelectMany(step => Differences(step).Select(what => $"{step.Past.Name}: {what}"))];
        var lines = differences.ConvertAll(what => $"  {"differs", -10} {what}");
        if (podless.Where(one => one.Value is null).Select(one => one.Key.ToString()).ToList() is [_, ..] silent)
            lines.Add($"No controller has created all pods yet, or said why not: {NameList.Of(silent)}");
        if (!keepsStatus && written.Exists(step => HasCustomStatus(step.Past)))
            lines.Add("The status of custom resources was left to their controllers; --keep-status restores it.");
        var text = string.Concat(lines.Select(line => EscapedText.OfLine(line) + "\n"));
        return new(text + ObjectRestorePlanText.Result(plan, done), differences);

        IEnumerable<string> Differences(ObjectRestoreStep step)
        {
            var (live, problem) = read[step.Past.Name];
            if (live is not { IsBeingDeleted: false })
                return problem is null && ObjectComparison.IsRemade(step.Past) ? [] : [problem ?? "it was deleted again after the restore"];

            // If an interrupted run or somebody else wrote the object, the API server's response to that write is unknown. Use the backup's
            // object in its place, so that every difference counts as a change after the write.
            var stored = step.Action is ObjectRestoreAction.Link or ObjectRestoreAction.Keep ? step.Past : step.Live!;
            var fields = ObjectComparison.Unexplained(step.Past, stored, live, keepsStatus && HasCustomStatus(step.Past));
            return podless.GetValueOrDefault(live.Name) is { } why ? fields.Append($"its pods are not created: {why}") : fields;
        }
    }

    private static bool HasCustomStatus(ApiObject obj) => obj.Kind is { IsCustom: true, HasStatus: true } && obj.Json["status"] is not null;

    /// <returns>The workloads that still lack pods, each with its controller's reason, or null if it gives none.</returns>
    private async Task<Dictionary<ObjectName, string?>> AwaitPodsAsync(List<ApiObject> pending, CancellationToken cancellationToken)
    {
        var (podless, started, isObserved) = (new Dictionary<ObjectName, string?>(), time.GetTimestamp(), false);
        pending.RemoveAll(past => !WorkloadPods.AreMissing(past, RestoreRequestBody.ToCreate(past)));
        await new Polling(time, TimeSpan.FromMilliseconds(250)).TryUntilAsync(PodLimit, CheckAsync, null, cancellationToken);
        return podless;

        async Task<string?> CheckAsync(CancellationToken token)
        {
            var read = await _reader.ReadAsync(pending.Select(past => (past.Kind, past.Name)), token);
            isObserved |= read.Values.Any(one => one.Live is not null && WorkloadPods.IsObserved(one.Live));
            foreach (var group in pending.ToLookup(past => past.Name.Namespace, StringComparer.Ordinal))
            {
                JsonObject? events = null;
                var path = $"/api/v1/namespaces/{group.Key}/events?fieldSelector=reason%3DFailedCreate";
                await _reader.FailureOfAsync(async () => events = await client.TryGetAsync(path, token), token);
                foreach (var past in group)
                {
                    podless.Remove(past.Name);
                    if (read[past.Name].Live is { } live && WorkloadPods.AreMissing(past, live))
                        podless[past.Name] = WorkloadPods.Reason(live, ObjectJson.Items(events?["items"]));
                }
            }

            // Keep waiting if the workload lacked pods in the backup too: its controller reports failure before counting the pods it made.
            var waited = time.GetElapsedTime(started);
            pending.RemoveAll(past =>
                !podless.TryGetValue(past.Name, out var why)
                || (why is not null && AdmissionRules.Transient(why).Seconds <= waited.TotalSeconds && !WorkloadPods.WereShort(past))
            );
            return pending.Count > 0 && (isObserved || waited < ControllerLimit) ? "pods" : null;
        }
    }
}

/// <param name="Text">The report that the user sees after the objects are written.</param>
/// <param name="Differences">The unexpected differences between the restored objects and the backup.</param>
internal sealed record RestoreVerificationResult(string Text, IReadOnlyList<string> Differences);
