using System.Net;
using System.Text.Json.Nodes;
using Cpctl.Api.Contract;
using Cpctl.KubeClient;
using Cpctl.KubeClient.Http;
using Cpctl.KubeClient.Resilience;
using Cpctl.Recovery.Objects;

namespace Cpctl.Recovery.ObjectRestore;

/// <summary>Writes restored objects to the running cluster. A rejected object blocks only the objects that depend on it.</summary>
/// <param name="kinds">The kinds in the backup, used to resolve ownerReferences.</param>
internal sealed class RestoredObjectWriter(KubernetesClient client, IReadOnlyList<ObjectKind> kinds, TimeProvider time)
{
    /// <summary>The maximum number of concurrent requests.</summary>
    private const int AtOnce = 8;

    private const int Attempts = 5;

    /// <summary>The timeout for a new CRD to become established, which takes five seconds with several API servers.</summary>
    private static readonly TimeSpan DefinitionLimit = TimeSpan.FromSeconds(30);

    /// <summary>Fetches the live version of each object to restore from the running cluster.</summary>
    public Task<RestoreCandidate[]> ObserveAsync(IReadOnlyList<RestoreCandidate> candidates, CancellationToken cancellationToken) =>
        EachAsync(
            candidates,
            async (candidate, token) =>
            {
                try
                {
                    return candidate.LeftBecause is null ? candidate with { Live = await LiveAsync(candidate.Past, token) } : candidate;
                }
                catch (KubernetesApiException e) when (e.Status is not (HttpStatusCode.Unauthorized or HttpStatusCode.Forbidden))
                {
                    return candidate with { Problem = $"it can't be read from the cluster: {e.Message}" };
                }
            },
            cancellationToken
        );

    /// <returns>The plan's steps, each with its actual outcome.</returns>
    /// <exception cref="KubernetesTransportException">The cluster does not answer.</exception>
    public async Task<IReadOnlyList<ObjectRestoreStep>> RunAsync(IReadOnlyList<ObjectRestoreStep> plan, CancellationToken cancellationToken)
    {
        var (done, refused) = (new List<ObjectRestoreStep>(), new HashSet<ObjectName>());
        foreach (var wave in plan.GroupBy(step => RestoreOrder.Wave(step.Past.Kind)))
        {
            done.AddRange(await StepsAsync([.. wave.Select(step => step.Unless(refused))], WriteAsync, "", cancellationToken));
            refused.UnionWith(done.Where(step => step.Action == ObjectRestoreAction.Refuse).Select(step => step.Past.Name));
        }

        return await StepsAsync(
            done,
            (step, token) => LinkAsync(step, refused, token),
            "it exists, but its owners and field managers were not set: ",
            cancellationToken
        );
    }

    private async Task<ObjectRestoreStep> WriteAsync(ObjectRestoreStep step, CancellationToken cancellationToken)
    {
        if (step.Action == ObjectRestoreAction.Bind)
        {
            await client.WriteAsync(
                HttpMethod.Patch,
                step.Past.Path,
                VolumeBindingRule.Patch(step),
                OwnershipPatch.Manager,
                cancellationToken
            );
        }
        return step.Action switch
        {
            ObjectRestoreAction.Create => await CreateAsync(step, cancellationToken),
            ObjectRestoreAction.Overwrite => await ReplaceAsync(step, cancellationToken),
            _ => step,
        };
    }

    private async Task<ObjectRestoreStep> CreateAsync(ObjectRestoreStep step, CancellationToken cancellationToken)
    {
        var past = step.Past;
        try
        {
            step = await SendAsync(
                step,
                HttpMethod.Post,
                past.Kind.Path(past.Name.Namespace),
                RestoreRequestBody.ToCreate(past),
                cancellationToken
            );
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

        return past.Kind.Id == ObjectKind.Definitions && ObjectKind.OfDefinition(past.Json) is { } defined
            ? await AwaitServedAsync(step, defined, cancellationToken)
            : step;
    }

    private async Task<ObjectRestoreStep> AwaitServedAsync(ObjectRestoreStep step, ObjectKind defined, CancellationToken cancellationToken)
    {
        try
        {
            await new Polling(time).UntilAsync(
                step.Past.Name.ToString(),
                DefinitionLimit,
                async token =>
                    await client.TryGetAsync($"{defined.Path(null)}?limit=1", token) is null ? "it is created, but not served" : null,
                _ => { },
                "check its conditions with kubectl",
                cancellationToken
            );
            return step;
        }
        catch (CpctlException e)
        {
            return step.Refused($"{e.Why}; {e.Remedy}");
        }
    }

    /// <summary>Replaces the live object, unless it changed after the restore plan was shown. Status changes are ignored.</summary>
    private async Task<ObjectRestoreStep> ReplaceAsync(ObjectRestoreStep step, CancellationToken cancellationToken)
    {
        for (var attempt = 1; ; attempt++)
        {
            var live = await LiveAsync(step.Past, cancellationToken);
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
            await client.WriteAsync(method, path, body.Json, OwnershipPatch.Unlinked, cancellationToken);
            return step;
        }
        catch (KubernetesApiException e) when (body.Kind.Id == ObjectKind.Services)
        {
            if (ServiceAddresses.ReleaseTaken(body.Json, e.ServerMessage) is not { } taken)
                throw;
            return await SendAsync(step.WithNote($"its {taken} is not free, so it has a new one"), method, path, body, cancellationToken);
        }
    }

    private async Task<ObjectRestoreStep> LinkAsync(
        ObjectRestoreStep step,
        HashSet<ObjectName> refused,
        CancellationToken cancellationToken
    )
    {
        if (step.Action == ObjectRestoreAction.Bind)
            return step;
        var uids = new List<string?>();
        foreach (var (reference, name) in step.Past.Owners.Zip(OwnershipPatch.OwnerNames(step.Past, kinds)))
        {
            if (name is { } awaited && refused.Contains(awaited))
                return step.WithNote($"it is linked to its owner when a repeated restore creates {awaited}");
            var owner = name is { } known
                ? await client.TryGetAsync(kinds.First(kind => kind.Id == known.Kind).Path(known.Namespace, known.Name), cancellationToken)
                : null;

            // Treat an owner that is being deleted as missing, or the garbage collector would delete the restored object with it.
            uids.Add(
                ObjectJson.At(owner, "metadata", "deletionTimestamp") is null ? (string?)ObjectJson.At(owner, "metadata", "uid") : null
            );
            if (uids[^1] is null)
                step = step.WithNote($"its owner {reference["kind"]} {reference["name"]} is gone, so the reference is dropped");
        }

        var live = uids.Count == 0 ? step.Past : await LiveAsync(step.Past, cancellationToken) ?? step.Past;
        await client.WriteAsync(
            HttpMethod.Patch,
            step.Past.Path,
            OwnershipPatch.Patch(step.Past, live, uids),
            OwnershipPatch.Manager,
            cancellationToken
        );
        return step;
    }

    private async Task<ApiObject?> LiveAsync(ApiObject past, CancellationToken cancellationToken) =>
        await client.TryGetAsync(past.Path, cancellationToken) is { } json ? new ApiObject(past.Kind, json) : null;

    /// <summary>Runs the work for each step that writes, and turns an error of the API server into that step's refusal.</summary>
    /// <param name="context">Precedes the API server's message.</param>
    private static Task<ObjectRestoreStep[]> StepsAsync(
        IReadOnlyList<ObjectRestoreStep> steps,
        Func<ObjectRestoreStep, CancellationToken, Task<ObjectRestoreStep>> work,
        string context,
        CancellationToken cancellationToken
    ) =>
        EachAsync(
            steps,
            async (step, token) =>
            {
                try
                {
                    return step.Writes ? await work(step, token) : step;
                }
                catch (KubernetesApiException e)
                {
                    return step.Refused(context + e.Message);
                }
            },
            cancellationToken
        );

    private static async Task<T[]> EachAsync<T>(
        IReadOnlyList<T> items,
        Func<T, CancellationToken, Task<T>> work,
        CancellationToken cancellationToken
    )
    {
        var results = new T[items.Count];
        await Parallel.ForAsync(
            0,
            items.Count,
            new ParallelOptions { MaxDegreeOfParallelism = AtOnce, CancellationToken = cancellationToken },
            async (index, token) => results[index] = await work(items[index], token)
        );
        return results;
    }
}
