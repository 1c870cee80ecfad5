using System.Text.Json.Nodes;
using Cpctl.Api.Contract.Resources;
using Cpctl.Cluster.Admission;
using Cpctl.KubeClient;

namespace Cpctl.Cluster.Manifests;

/// <summary>
/// Applies all manifest sets once, and deletes objects that have left them. A rejected object does not block the others. The run is safe to
/// repeat after an interruption at any point.
/// </summary>
/// <param name="client">The operator's own client, which writes the inventory.</param>
/// <param name="admin">A client that may apply any object.</param>
internal sealed class ManifestSetApplier(IKubernetesClient client, IDynamicClient admin)
{
    private readonly KindPathResolver _kinds = new(admin);
    private readonly HashSet<string> _applied = new(StringComparer.Ordinal);
    private readonly List<(string Set, ManifestObjectReference Object)> _refused = [];
    private readonly List<string> _problems = [];
    private readonly List<string> _kept = [];
    private readonly List<string> _waiting = [];
    private readonly List<string> _held = [];
    private readonly List<string> _usersRefusals = [];
    private int _appliedOfUser;
    private bool _isSilent;

    /// <summary>Whether changes of the user's manifests are on hold. Objects that vanished from the cluster are still recreated.</summary>
    public bool HoldsChanges { get; init; }

    /// <summary>The objects that this run has pruned.</summary>
    public List<string> Deleted { get; } = [];

    /// <summary>The applied workloads and their pod counts.</summary>
    public Dictionary<ManifestObjectReference, WorkloadPodCounts> Workloads { get; } = [];

    /// <exception cref="KubernetesTransportException">The API server does not answer.</exception>
    public async Task<ManifestReconcileResult> RunAsync(
        IReadOnlyList<LoadedManifestSet> sets,
        ManifestInventory stored,
        CancellationToken cancellationToken
    )
    {
        var plan = ManifestPlan.Of([.. sets.Select(set => IsHeld(set.Name) ? WithoutNew(set, stored) : set)], stored);
        _problems.AddRange(plan.Problems.Select(problem => problem.Text));
        try
        {
            await WriteAsync(plan.Inventory, stored, cancellationToken);
        }
        catch (KubernetesApiException e)
        {
            var place = $"{WellKnownNames.SystemNamespace}/{ManifestInventory.Name}";
            _problems.Insert(0, $"nothing is applied, because ConfigMap {place} can't be written: {ApiRejectionClassifier.Explain(e)}");
            return new ManifestReconcileResult(sets.Count, 0, _problems, []);
        }

        foreach (var (set, manifest) in plan.ToApply)
            await ApplyAsync(set, manifest, cancellationToken);
        var guard = await PruneIntentCheck.ReadAsync(admin, sets, plan, cancellationToken);
        var gone = new HashSet<ManifestObjectReference>();
        foreach (var (set, reference) in plan.Leaving)
        {
            var evidence = guard.Decide(set, reference, _refused);
            if (evidence == PruneIntent.InDoubt && sets.All(one => one.Name != set || one.Set is not null))
                _waiting.Add(reference.ToString());
            if (evidence is PruneIntent.GivenUp or PruneIntent.Unknown && await IsGoneAsync(set, reference, evidence, cancellationToken))
                gone.Add(reference);
        }

        await WriteAsync(
            plan.Inventory with
            {
                Objects = [.. plan.Inventory.Objects.Where(one => !gone.Contains(one.Object))],
            },
            plan.Inventory,
            cancellationToken
        );
        return new ManifestReconcileResult(sets.Count, _applied.Count, _problems, _kept)
        {
            KeptSets = guard.KeptSets,
            Waiting = _waiting,
            Held = _held,
            OfUser = UsersProgress(plan),
        };
    }

    private (int Applied, IReadOnlyList<string> Problems) UsersProgress(ManifestPlan plan) =>
        (
            _appliedOfUser,
            [.. plan.Problems.Where(one => !BuiltInManifestSets.Contains(one.Set)).Select(one => one.Text), .. _usersRefusals]
        );

    private bool IsHeld(string set) => HoldsChanges && !BuiltInManifestSets.Contains(set);

    /// <summary>
    /// Returns the manifest set without its new objects, for use while changes are on hold. New objects must stay out of the inventory of
    /// applied objects: the next run would assume that someone had deleted them, and create them despite the hold.
    /// </summary>
    private LoadedManifestSet WithoutNew(LoadedManifestSet loaded, ManifestInventory stored)
    {
        if (loaded.Set is not { } set)
            return loaded;

        var known = stored.Objects.Select(one => one.Object.Identity).ToHashSet();
        var isKnown = set.Objects.ToLookup(obj => known.Contains(ManifestObjectReference.Of(obj).Identity));
        _held.AddRange(isKnown[false].Select(obj => ManifestObjectReference.Of(obj).ToString()));
        return loaded with { Set = set with { Objects = [.. isKnown[true]] } };
    }

    private async Task WriteAsync(ManifestInventory inventory, ManifestInventory stored, CancellationToken cancellationToken)
    {
        if (!JsonNode.DeepEquals(inventory.ToManifest(), stored.ToManifest()))
            await client.ApplyAsync(inventory.ToManifest(), ManifestApplyPreparer.FieldManager, cancellationToken);
    }

    private async Task ApplyAsync(string set, JsonObject manifest, CancellationToken cancellationToken)
    {
        var reference = ManifestObjectReference.Of(manifest);
        try
        {
            if (await _kinds.FindAsync(reference, cancellationToken) is { } place)
            {
                var obj = ManifestApplyPreparer.Of(set, manifest, place.IsNamespaced);
                var stored = IsHeld(set) ? await admin.TryGetAsync(place.Path, cancellationToken) : null;
                if (stored is not null && ManifestApplyPreparer.TakesOver(stored, obj))
                {
                    _held.Add(reference.ToString());
                }
                else
                {
                    stored = await SendAsync(place.Path, obj, isOwn: BuiltInManifestSets.Contains(set), cancellationToken);
                    _applied.Add(stored["metadata"]!["uid"]!.ToString());
                    _appliedOfUser += BuiltInManifestSets.Contains(set) ? 0 : 1;
                }

                if (WorkloadPodCounts.Of(stored) is { } pods)
                    Workloads[reference] = pods;
                _isSilent = false;
                return;
            }

            var kind = $"{reference.Kind} in {reference.ApiVersion}";
            Refused($"the API server does not know kind {kind}; add its CustomResourceDefinition to a set, or correct the apiVersion");
        }
        catch (KubernetesApiException e)
        {
            Refused(ApplyErrorMessage.Explain(e));
        }
        catch (KubernetesTransportException e) when (!_isSilent)
        {
            // Tolerate one apply without an answer, which a hung webhook can cause. Two in a row suggest a dead API server and end the run.
            _isSilent = true;
            Refused($"the API server did not answer in time: {e.Message}");
        }

        void Refused(string why)
        {
            _refused.Add((set, reference));
            _problems.Add($"{reference} of set {set}: {why}");
            if (!BuiltInManifestSets.Contains(set))
                _usersRefusals.Add(_problems[^1]);
        }
    }

    private async Task<JsonObject> SendAsync(string path, JsonObject obj, bool isOwn, CancellationToken cancellationToken)
    {
        try
        {
            return await admin.ApplyAsync(path, obj, ManifestApplyPreparer.FieldManager, force: false, cancellationToken);
        }
        catch (KubernetesApiException e) when (e.IsConflict)
        {
            // Always force the apply for kube-proxy and DNS. Only cpctl should write their objects, so edits by others are reverted.
            var stored = isOwn ? null : await admin.TryGetAsync(path, cancellationToken);
            if (isOwn || ManifestApplyPreparer.TakesOver(stored, obj))
                return await admin.ApplyAsync(path, obj, ManifestApplyPreparer.FieldManager, force: true, cancellationToken);

            // Tolerate the conflict if a recovery has made this webhook or policy binding fail open. The operator reverts that later.
            if (stored?["metadata"]?["labels"]?[AdmissionRelaxPatches.Key] is not null)
                return stored;
            throw;
        }
    }

    /// <summary>
    /// Deletes an object that was removed from the manifests, if that is safe. Returns true if the object needs no more tracking, because
    /// it is gone or no longer cpctl's to delete.
    /// </summary>
    private async Task<bool> IsGoneAsync(
        string set,
        ManifestObjectReference reference,
        PruneIntent evidence,
        CancellationToken cancellationToken
    )
    {
        try
        {
            if (await _kinds.FindAsync(reference, cancellationToken) is not { } place)
                return true;
            var stored = await admin.TryGetAsync(place.Path, cancellationToken);
            switch (PruneRule.Decide(stored, _applied))
            {
                case PruneAction.Keep:
                case PruneAction.Delete when evidence != PruneIntent.GivenUp:
                    _kept.Add(reference.ToString());
                    return false;
                case PruneAction.Delete when IsHeld(set):
                    _held.Add(reference.ToString());
                    return false;
                case PruneAction.Delete:
                    await admin.DeleteAsync(place.Path, stored!["metadata"]!["uid"]!.ToString(), cancellationToken);
                    Deleted.Add(reference.ToString());
                    return true;
                default:
                    return true;
            }
        }
        catch (KubernetesApiException e)
        {
            _problems.Add($"{reference}, which is in no set any more, can't be deleted: {ApiRejectionClassifier.Explain(e)}");
            if (!BuiltInManifestSets.Contains(set))
                _usersRefusals.Add(_problems[^1]);
            return false;
        }
    }
}
