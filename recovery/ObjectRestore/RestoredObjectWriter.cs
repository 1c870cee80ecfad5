using System.Collections.Concurrent;
using System.Text.Json.Nodes;
using Cpctl.KubeClient;
using Cpctl.KubeClient.Http;
using Cpctl.KubeClient.Resilience;
using Cpctl.Recovery.Objects;

namespace Cpctl.Recovery.ObjectRestore;

/// <summary>Writes restored objects to the running cluster. A rejected object blocks only the objects that depend on it.</summary>
/// <param name="kinds">The kinds in the backup, used to resolve ownerReferences.</param>
internal sealed class RestoredObjectWriter(KubernetesClient client, IReadOnlyList<ObjectKind> kinds, TimeProvider time)
{
    private const int Attempts = 5;

    /// <summary>The timeout for a new CRD to become established, which takes five seconds with several API servers.</summary>
    private static readonly TimeSpan DefinitionLimit = TimeSpan.FromSeconds(30);

    private static readonly TimeSpan QuotaLimit = TimeSpan.FromSeconds(10);

    private readonly LiveObjectReader _reader = new(client);

    /// <summary>When each transient refusal first occurred. All objects share one wait for it, so that their waits do not add up.</summary>
    private readonly ConcurrentDictionary<string, long> _refusedSince = new(StringComparer.Ordinal);

    /// <summary>Whether custom resources get their status back.</summary>
    public bool KeepsStatus { get; init; }

    /// <summary>Receives messages about what the restore is waiting for, and about what an interruption would leave undone.</summary>
    public Action<string>? Report { get; init; }

    /// <summary>Fetches the live version of each object to restore from the running cluster.</summary>
    public async Task<RestoreCandidate[]> ObserveAsync(IReadOnlyList<RestoreCandidate> candidates, CancellationToken cancellationToken)
    {
        var wanted = candidates.Where(one => one.LeftBecause is null).Select(one => (one.Past.Kind, one.Past.Name));
        var live = await _reader.ReadAsync(wanted, cancellationToken);

        // Repeat the read of unreadable selected objects, this time throwing on Forbidden, so that the command fails before any write.
        var unread = candidates.Where(one => one.IsSelected && live.GetValueOrDefault(one.Past.Name).Problem is not null);
        foreach (var past in unread.Select(one => one.Past).DistinctBy(obj => obj.Kind.Path(obj.Name.Namespace), StringComparer.Ordinal))
            await _reader.FailureOfAsync(() => client.TryGetAsync(past.Path, cancellationToken), needsAccess: true, cancellationToken);
        return
        [
            .. candidates.Select(one =>
                live.TryGetValue(one.Past.Name, out var found) ? one with { Live = found.Live, Problem = found.Problem } : one
            ),
        ];
    }

    /// <returns>The plan's steps, each with its actual outcome, and with the API server's answer as its live object.</returns>
    /// <exception cref="KubernetesTransportException">The cluster does not answer.</exception>
    public async Task<IReadOnlyList<ObjectRestoreStep>> RunAsync(IReadOnlyList<ObjectRestoreStep> plan, CancellationToken cancellationToken)
    {
        var steps = new ConcurrentDictionary<ObjectName, ObjectRestoreStep>(plan.ToDictionary(step => step.Past.Name));
        var pods = plan.Where(step => step is { Action: ObjectRestoreAction.Create, Past.Kind.Id: "pods" }).ToList();
        var unlinked = plan.Where(step => step.Action != ObjectRestoreAction.Bind).Select(step => step.Past.Name).ToHashSet();
        var ruleWave = plan.FirstOrDefault(step => step.Past.Kind.Group == AdmissionRules.Group)?.Wave;
        foreach (var wave in plan.GroupBy(step => step.Wave))
        {
            // Set ownerReferences before restoring admission webhooks and policies, which could reject the patches to older objects.
            if (wave.Key == ruleWave)
                await LinkAllAsync(step => step.Wave < wave.Key && !AdmissionRules.Own(step.Past));
            var refused = Refused();
            foreach (var step in wave)
                steps[step.Past.Name] = step.Unless(refused);
            await StepsAsync(wave, (step, token) => WriteAsync(step, AwaitsPods(step), token), "");

            // Set a namespace's pod security level as soon as its own restored pods exist, so that it applies to controllers' new pods.
            pods.RemoveAll(pod => pod.Wave == wave.Key);
            await StepsAsync(
                steps.Values.Where(step => step.Past.Kind.Id == ObjectKind.Namespaces && IsUnfinished(step) && !AwaitsPods(step)),
                (step, token) => PatchAsync(step, [], OwnershipPatch.Unlinked, token),
                "it exists, but WITHOUT its pod security level: "
            );
        }

        await LinkAllAsync(_ => true);
        return [.. plan.Select(step => steps[step.Past.Name])];

        // Sets ownerReferences. Re-reads the objects first: an owner may be terminating, or a controller may have adopted a dependent.
        async Task LinkAllAsync(Func<ObjectRestoreStep, bool> isDue)
        {
            var due = steps.Values.Where(step => step.Writes && isDue(step) && unlinked.Remove(step.Past.Name)).ToList();
            var names =
                from step in due
                where step.Past.Owners.Any()
                from name in OwnershipPatch.OwnerNames(step.Past, kinds).OfType<ObjectName>().Append(step.Past.Name)
                select (kinds.FirstOrDefault(kind => kind.Id == name.Kind) ?? step.Past.Kind, name);
            var (live, missing) = (await _reader.ReadAsync(names, cancellationToken), Refused());
            await StepsAsync(
                due,
                (step, token) => LinkAsync(step, missing, live, token),
                "it exists, but its owners and field managers were not set: "
            );
        }

        HashSet<ObjectName> Refused() =>
            [.. steps.Values.Where(step => step.Action == ObjectRestoreAction.Refuse).Select(step => step.Past.Name)];

        bool AwaitsPods(ObjectRestoreStep step) =>
            step.Past.Kind.Id == ObjectKind.Namespaces && pods.Exists(pod => pod.Past.Name.Namespace == step.Past.Name.Name);

        // Runs the work for each step that writes an object. If the work fails, marks that step as refused.
        Task StepsAsync(
            IEnumerable<ObjectRestoreStep> some,
            Func<ObjectRestoreStep, CancellationToken, Task<ObjectRestoreStep>> work,
            string context
        ) =>
            LiveObjectReader.EachAsync(
                some.Select(step => step.Past.Name).Where(name => steps[name].Writes),
                async (name, token) =>
                {
                    if (await _reader.FailureOfAsync(async () => steps[name] = await work(steps[name], token), token) is { } why)
                        steps[name] = steps[name].Refused(context + why);
                },
                cancellationToken
            );
    }

    /// <summary>Whether this restore, or an interrupted one, has written the object but not yet its owners and postponed fields.</summary>
    private static bool IsUnfinished(ObjectRestoreStep step) =>
        step.Live is { } live && (step.Action == ObjectRestoreAction.Create || live.IsWrittenBy(OwnershipPatch.Unlinked));

    /// <param name="awaitsPods">Whether the object is a namespace whose bare pods are still to be created.</param>
    private async Task<ObjectRestoreStep> WriteAsync(ObjectRestoreStep step, bool awaitsPods, CancellationToken cancellationToken)
    {
        var past = step.Past;
        if (step.Action == ObjectRestoreAction.Bind)
        {
            await RequestAsync(past, HttpMethod.Patch, past.Path, VolumeBindingRule.Patch(step), OwnershipPatch.Manager, cancellationToken);
            return step;
        }

        if (step.Action == ObjectRestoreAction.Create)
            step = await CreateAsync(step, !awaitsPods && past.Kind.Id == ObjectKind.Namespaces, cancellationToken);
        else if (step.Action == ObjectRestoreAction.Overwrite)
            step = await ReplaceAsync(step, cancellationToken);
        if (!step.Writes || step.Live is not { } stored)
            return step;

        // Write the status right away, because the custom resource's operator can already see the object without a status.
        var lacksStatus = step.Action != ObjectRestoreAction.Link || stored.Json["status"] is null;
        if (KeepsStatus && lacksStatus && past.Kind is { IsCustom: true, HasStatus: true } && past.Json["status"] is not null)
        {
            var (path, status) = ($"{past.Path}/status", RestoreRequestBody.ToStatus(past, stored));
            var answer = await RequestAsync(past, HttpMethod.Patch, path, status, OwnershipPatch.Unlinked, cancellationToken);
            ObjectJson.Set(stored.Json, ["status"], answer.Json["status"]);
        }

        // Admission ignores a quota until its controller has written its status.
        if (past.Kind.Id == "resourcequotas" && stored.Text("spec", "hard") is not null && past.Text("status", "hard") is not null)
        {
            if (!await AwaitAsync(past.Path, QuotaLimit, quota => ObjectJson.At(quota, "status", "hard") is not null, cancellationToken))
                return step.WithNote("it does NOT count yet, because kube-controller-manager has not written its status");
        }

        return
            past.Kind.Id == ObjectKind.Definitions
            && ObjectKind.OfDefinition(past.Json) is { } defined
            && !await AwaitAsync($"{defined.Path(null)}?limit=1", DefinitionLimit, list => list is not null, cancellationToken)
            ? step.Refused("it is created, but not served; check its conditions with kubectl")
            : step;
    }

    private async Task<bool> AwaitAsync(string path, TimeSpan limit, Func<JsonObject?, bool> holds, CancellationToken cancellationToken) =>
        await new Polling(time).TryUntilAsync(
            limit,
            async token => holds(await client.TryGetAsync(path, token)) ? null : path,
            null,
            cancellationToken
        )
            is null;

    /// <param name="isWhole">Whether the request includes the <see cref="AdmissionRules.LateFields"/>.</param>
    private async Task<ObjectRestoreStep> CreateAsync(ObjectRestoreStep step, bool isWhole, CancellationToken cancellationToken)
    {
        var (past, body) = (step.Past, RestoreRequestBody.ToCreate(step.Past));
        foreach (var path in AdmissionRules.LateFields(past).Where(_ => !isWhole))
        {
            ObjectJson.Set(body.Json, path, null);
            Report?.Invoke($"{past.Name} gets {path[^1]} after the objects that it would keep out. If interrupted, repeat the command.");
        }

        try
        {
            return await SendAsync(step, HttpMethod.Post, past.Kind.Path(past.Name.Namespace), body, cancellationToken);
        }
        catch (KubernetesApiException e) when (e.IsAlreadyExists)
        {
            // Replace the empty default ServiceAccount that Kubernetes creates in a new namespace: the backup's may have pull secrets.
            return past.Name is { Kind: "serviceaccounts", Name: "default" }
                ? await ReplaceAsync(step, cancellationToken)
                : step with
                {
                    Action = ObjectRestoreAction.Keep,
                    Note = "somebody else created it meanwhile; --overwrite replaces it",
                };
        }
        catch (KubernetesApiException e) when (e is { IsNotFound: true, Reason: "" })
        {
            return step.Refused($"the cluster does not serve {past.Kind.Kind} in {past.Kind.ApiVersion}");
        }
    }

    /// <summary>Replaces the live object, unless it changed after the restore plan was shown. Status changes are ignored.</summary>
    private async Task<ObjectRestoreStep> ReplaceAsync(ObjectRestoreStep step, CancellationToken cancellationToken)
    {
        for (var attempt = 1; ; attempt++)
        {
            var live = await _reader.GetAsync(step.Past.Kind, step.Past.Name, cancellationToken);
            if (live is null || (step.Live is { } planned && !JsonNode.DeepEquals(ObjectDiff.Content(planned), ObjectDiff.Content(live))))
                return step.Refused("it has changed since the plan was made");
            try
            {
                return await SendAsync(step, HttpMethod.Put, live.Path, RestoreRequestBody.ToReplace(step.Past, live), cancellationToken);
            }
            catch (KubernetesApiException e) when (e.IsConflict && attempt < Attempts)
            {
                // Retry after the conflict: a controller wrote the object's status between the read and the update.
            }
            catch (KubernetesApiException e) when (e.ServerMessage.Contains("is immutable", StringComparison.Ordinal))
            {
                return step.Refused($"{e.ServerMessage}; delete the object if no data goes with it, and repeat the command");
            }
        }
    }

    /// <summary>Sends the object to the API server. If a Service's cluster IP or node port is taken, retries without it.</summary>
    private async Task<ObjectRestoreStep> SendAsync(
        ObjectRestoreStep step,
        HttpMethod method,
        string path,
        ApiObject body,
        CancellationToken cancellationToken
    )
    {
        try
        {
            return step with { Live = await RequestAsync(body, method, path, body.Json, OwnershipPatch.Unlinked, cancellationToken) };
        }
        catch (KubernetesApiException e) when (body.Kind.Id == ObjectKind.Services)
        {
            if (ServiceAddressEditor.ReleaseTaken(body.Json, e.ServerMessage) is not { } taken)
                throw;

            // Remove the address from the expected object too, because the note explains this difference.
            step = step.WithNote($"its {taken} is not free, so it has a new one") with { Past = step.Past.Copy() };
            ServiceAddressEditor.ReleaseTaken(step.Past.Json, e.ServerMessage);
            return await SendAsync(step, method, path, body, cancellationToken);
        }
    }

    private Task<ObjectRestoreStep> LinkAsync(
        ObjectRestoreStep step,
        HashSet<ObjectName> refused,
        IReadOnlyDictionary<ObjectName, (ApiObject? Live, string? Problem)> live,
        CancellationToken cancellationToken
    )
    {
        // Skip an object that a controller has already deleted. The final comparison with the backup decides whether that is an error.
        if (live.TryGetValue(step.Past.Name, out var own) && own is (null, null))
            return Task.FromResult(step);
        var uids = new List<string?>();
        foreach (var (reference, name) in step.Past.Owners.Zip(OwnershipPatch.OwnerNames(step.Past, kinds)))
        {
            var (owner, problem) = live.GetValueOrDefault(name.GetValueOrDefault());
            if (problem is not null)
                return Task.FromResult(step.Refused($"it exists, but is not linked to its owner {name}, because {problem}"));
            if (name is { } awaited && owner is null && refused.Contains(awaited))
                return Task.FromResult(step.WithNote($"it is linked to its owner when a repeated restore creates {awaited}"));

            // Treat an owner that is being deleted as missing, or the garbage collector would delete the restored object with it.
            uids.Add(owner is { IsBeingDeleted: false } ? owner.Text("metadata", "uid") : null);
            if (uids[^1] is null)
                step = step.WithNote($"its owner {reference["kind"]} {reference["name"]} is gone, so the reference is dropped");
        }

        // An object that an earlier restore completed keeps its field managers, and only gets the owners that have come back since.
        var patch = OwnershipPatch.Patch(step.Past, own.Live ?? step.Live!, uids);
        if (step.Action == ObjectRestoreAction.Link && !IsUnfinished(step))
            ObjectJson.Set(patch, ["metadata", "managedFields"], null);
        return PatchAsync(step, patch, OwnershipPatch.Manager, cancellationToken);
    }

    /// <summary>Sends a merge patch, adding the postponed admission settings that a new object still lacks. Skips an empty patch.</summary>
    private async Task<ObjectRestoreStep> PatchAsync(ObjectRestoreStep step, JsonObject patch, string manager, CancellationToken token)
    {
        if (IsUnfinished(step))
            AdmissionRules.AddLateFields(patch, step.Past, step.Live!);
        if (patch.Count == 0)
            return step;
        var answer = await RequestAsync(step.Past, HttpMethod.Patch, step.Past.Path, patch, manager, token);
        foreach (var path in AdmissionRules.LateFields(step.Past))
            ObjectJson.Set(step.Live!.Json, path, ObjectJson.At(answer.Json, path));
        return step;
    }

    /// <summary>Sends a write, and retries it for a limited time while the API server rejects it for a temporary reason.</summary>
    private async Task<ApiObject> RequestAsync(
        ApiObject obj,
        HttpMethod method,
        string path,
        JsonObject body,
        string manager,
        CancellationToken cancellationToken
    )
    {
        while (true)
        {
            try
            {
                return LiveObjectReader.Of(obj.Kind, await client.WriteAsync(method, path, body, manager, cancellationToken));
            }
            catch (KubernetesApiException e) when (AdmissionRules.Transient(e.ServerMessage) is ({ } cause, var seconds))
            {
                if (_refusedSince.TryAdd(cause, time.GetTimestamp()))
                    Report?.Invoke($"Retrying {obj.Name} for up to {seconds} s: {e.ServerMessage}");
                if (time.GetElapsedTime(_refusedSince[cause]).TotalSeconds > seconds)
                    throw;
                await Task.Delay(TimeSpan.FromMilliseconds(250), time, cancellationToken);
            }
        }
    }
}
