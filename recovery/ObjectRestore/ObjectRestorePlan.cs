using System.Text.Json.Nodes;
using Cpctl.Recovery.Objects;

namespace Cpctl.Recovery.ObjectRestore;

/// <summary>Decides what happens to each object of a restore. Pure.</summary>
internal static class ObjectRestorePlan
{
    /// <returns>The steps in the order of their execution.</returns>
    public static IReadOnlyList<ObjectRestoreStep> Of(IReadOnlyList<RestoreCandidate> candidates, bool overwrites)
    {
        var steps = candidates.ToDictionary(one => one.Past.Name, one => Decide(one, overwrites));
        var volumes = candidates.Where(one => one.Past.Kind.Id == ObjectKind.Volumes).ToDictionary(one => one.Past.Name);
        foreach (var claim in steps.Values.Where(step => step.Action == ObjectRestoreAction.Create).ToList())
        {
            if (RestoreOrder.VolumeOf(claim.Past) is { } name && volumes.TryGetValue(name, out var volume))
                (steps[claim.Past.Name], steps[name]) = VolumeBindingRule.Decide(claim, volume, steps[name]);
        }

        var claims = steps.Keys.Where(name => name.Kind == ObjectKind.Claims).ToList();
        var owned = RestoreOrder.StateByOwner(steps.Values.Where(step => step.Live is null).Select(step => step.Past));
        foreach (var step in steps.Values.Where(step => step.Action == ObjectRestoreAction.Create).ToList())
        {
            var lacksClaims = RestoreOrder.HasClaimTemplates(step.Past) && !RestoreOrder.ClaimsOf(step.Past, claims).Any();
            steps[step.Past.Name] = (
                lacksClaims ? step.WithNote("its claims are not chosen, so missing ones get new, EMPTY volumes") : step
            ) with
            {
                Owns = [.. owned[step.Past.Text("metadata", "uid") ?? ""]],
            };
        }

        var (ordered, refused) = (new List<ObjectRestoreStep>(), new HashSet<ObjectName>());
        foreach (
            var step in steps
                .Values.OrderBy(one => RestoreOrder.Wave(one.Past.Kind))
                .ThenBy(one => one.Past.Name.ToString(), StringComparer.Ordinal)
        )
        {
            ordered.Add(step.Unless(refused) with { Wave = RestoreOrder.Wave(step.Past.Kind) });
            if (ordered[^1].Action == ObjectRestoreAction.Refuse)
                refused.Add(step.Past.Name);
        }

        return [.. ordered.Where(step => step.Action != ObjectRestoreAction.None)];
    }

    private static ObjectRestoreStep Decide(RestoreCandidate candidate, bool overwrites)
    {
        var (past, live) = (candidate.Past, candidate.Live);
        if (candidate.LeftBecause is { } why)
            return Step(candidate.IsSelected ? ObjectRestoreAction.Leave : ObjectRestoreAction.None, why);
        if (candidate.Problem is { } problem)
            return Step(ObjectRestoreAction.Refuse, problem);

        // Never overwrite a live object that cpctl manages, even if the backup dates from when another tool, such as kubeadm, managed it.
        if (live is not null && RestoreExclusions.IsOfCpctl(live))
            return Step(candidate.IsSelected ? ObjectRestoreAction.Leave : ObjectRestoreAction.None, RestoreExclusions.OfCpctl);

        // A PersistentVolume that the user did not select is restored only if its PersistentVolumeClaim is being created.
        if (!candidate.IsSelected && past.Kind.Id == ObjectKind.Volumes && live?.IsWrittenBy(OwnershipPatch.Unlinked) != true)
            return Step(ObjectRestoreAction.None);
        if (live is { IsBeingDeleted: true })
            return Step(ObjectRestoreAction.Refuse, "it is being deleted; repeat the command when it is gone");
        if (past.IsBeingDeleted && (live is null || candidate.IsSelected))
            return Step(ObjectRestoreAction.Refuse, "it was already being deleted at that moment; choose an earlier one");
        if (live is null)
        {
            return past.Kind.Id == ObjectKind.Volumes && !VolumeBindingRule.IsRetained(past)
                ? Step(ObjectRestoreAction.Leave, "their storage was deleted with them")
                : Step(ObjectRestoreAction.Create, CreationNote(past));
        }

        var differs =
            candidate.IsSelected
            && !JsonNode.DeepEquals(ObjectDiff.Content(RestoreRequestBody.ToReplace(past, live)), ObjectDiff.Content(live));
        var otherVolume = VolumeBindingRule.Mismatch(past, live);
        return differs && overwrites ? Step(ObjectRestoreAction.Overwrite, otherVolume)
            : live.IsWrittenBy(OwnershipPatch.Unlinked)
                ? Step(ObjectRestoreAction.Link, "an earlier restore did not set its owners and field managers")
            : otherVolume is not null ? Step(ObjectRestoreAction.Keep, otherVolume)
            : differs ? Step(ObjectRestoreAction.Keep, "it differs from the backup; --overwrite replaces it")
            : Step(candidate.IsSelected ? ObjectRestoreAction.Same : ObjectRestoreAction.None);

        ObjectRestoreStep Step(ObjectRestoreAction action, string? note = null) => new(action, past, live, note);
    }

    private static string? CreationNote(ApiObject past) =>
        past.Kind.Id switch
        {
            "jobs.batch" => "it starts from the beginning",
            ObjectKind.Claims when RestoreOrder.VolumeOf(past) is null => "it gets a new volume",
            ObjectKind.Services when ServiceAddresses.OfLoadBalancer(past.Json) is { } address =>
                $"its load balancer may not get {address} again",
            _ => RestoreRequestBody.IsToken(past) ? "it gets a new token" : null,
        };
}

/// <summary>An object of the backup, and its state in the running cluster.</summary>
/// <param name="Past">The object from the backup, with the namespace that it is restored into.</param>
/// <param name="IsSelected">False for an object that is only needed by a selected one; it is never overwritten.</param>
/// <param name="LeftBecause">Why the object is never restored; see <see cref="RestoreExclusions"/>.</param>
internal sealed record RestoreCandidate(ApiObject Past, bool IsSelected, string? LeftBecause = null)
{
    /// <summary>The object in the running cluster; null if it does not exist there.</summary>
    public ApiObject? Live { get; init; }

    /// <summary>Why the object's state in the cluster is unknown; null if it is known.</summary>
    public string? Problem { get; init; }
}

/// <param name="Live">The object in the running cluster when the plan was made.</param>
/// <param name="Note">The reason for the action, or a consequence that the user should know.</param>
internal sealed record ObjectRestoreStep(ObjectRestoreAction Action, ApiObject Past, ApiObject? Live, string? Note)
{
    /// <summary>The missing Secrets, ConfigMaps and PVCs that this object owns. Its controller would replace any not restored.</summary>
    public IReadOnlyList<ObjectName> Owns { get; init; } = [];

    /// <summary>Steps of one wave may run concurrently. Waves run in ascending order.</summary>
    public int Wave { get; init; }

    /// <summary>The objects of earlier waves without which this one must not be created.</summary>
    public IReadOnlyList<ObjectName> Needs { get; init; } = [];

    public bool Writes =>
        Action is ObjectRestoreAction.Create or ObjectRestoreAction.Overwrite or ObjectRestoreAction.Bind or ObjectRestoreAction.Link;

    public ObjectRestoreStep WithNote(string note) => this with { Note = Note is null ? note : $"{Note}; {note}" };

    public ObjectRestoreStep Refused(string why) => this with { Action = ObjectRestoreAction.Refuse, Note = why };

    /// <summary>Returns this step, or a Refuse step if its object depends on one of the objects that could not be restored.</summary>
    public ObjectRestoreStep Unless(IReadOnlySet<ObjectName> refused) =>
        Action == ObjectRestoreAction.Create && RestoreOrder.Blocker(Past, Owns, refused) is { } blocker
            ? Refused($"it needs {blocker}")
            : this;
}

internal enum ObjectRestoreAction
{
    /// <summary>Nothing to do: the object is only a dependency, and already exists.</summary>
    None,
    Create,
    Overwrite,

    /// <summary>Reserves an existing PersistentVolume for a PersistentVolumeClaim that the restore creates.</summary>
    Bind,

    /// <summary>Restores only the object's ownerReferences and managedFields (<see cref="OwnershipPatch"/>).</summary>
    Link,

    /// <summary>Nothing to do: the live object equals the one in the backup.</summary>
    Same,

    /// <summary>The live object differs from the one in the backup, and is not overwritten.</summary>
    Keep,

    /// <summary>The object is excluded from restores, for example because a controller recreates it.</summary>
    Leave,
    Refuse,
}
