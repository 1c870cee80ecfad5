using System.Text.Json.Nodes;
using Cpctl.Recovery.Objects;

namespace Cpctl.Recovery.ObjectRestore;

/// <summary>Decides what happens to each object of a restore. Pure.</summary>
internal static class ObjectRestorePlanner
{
    /// <returns>The steps in the order of their execution.</returns>
    public static IReadOnlyList<ObjectRestoreStep> Of(
        IReadOnlyList<RestoreCandidate> observed,
        bool overwrites,
        bool undeletes = false,
        bool withDependencies = false,
        bool allowsDataLoss = false
    )
    {
        var candidates = RestoreChoice.Of(observed, undeletes, withDependencies);
        var steps = candidates.ToDictionary(one => one.Past.Name, one => Guard(Decide(one, overwrites), allowsDataLoss));
        var volumes = candidates.Where(one => one.Past.Kind.Id == ObjectKind.Volumes).ToDictionary(one => one.Past.Name);
        foreach (var claim in steps.Values.Where(step => step.Action == ObjectRestoreAction.Create).ToList())
        {
            if (ObjectGraph.VolumeOf(claim.Past) is { } name && volumes.TryGetValue(name, out var volume))
                (steps[claim.Past.Name], steps[name]) = VolumeBindingRule.Decide(claim, volume, steps[name]);
        }

        // Refuse a name that the user gave only if all its objects are excluded: a Service's name also matches its excluded Endpoints.
        foreach (var named in candidates.Where(one => one.IsNamed).GroupBy(one => one.Past.Name.Name, StringComparer.Ordinal))
        {
            foreach (var name in named.All(IsLeft) ? named.Select(one => one.Past.Name) : [])
                steps[name] = steps[name].Refused($"such objects are left out, because {steps[name].Note}");
        }

        var (ordered, refused) = (new List<ObjectRestoreStep>(), new HashSet<ObjectName>());
        foreach (var step in RestoreOrder.Of(steps.Values))
        {
            var lacksClaims =
                step.Action == ObjectRestoreAction.Create
                && step.Needs.Any(name => name.Kind == ObjectKind.Claims && steps[name].Note == RestoreChoice.Missing);
            ordered.Add((lacksClaims ? step.WithNote("its claims are not chosen, so it gets new, EMPTY volumes") : step).Unless(refused));
            if (ordered[^1].Action == ObjectRestoreAction.Refuse)
                refused.Add(step.Past.Name);
        }

        return [.. ordered.Where(step => step.Action != ObjectRestoreAction.None)];

        bool IsLeft(RestoreCandidate one) => steps[one.Past.Name].Action == ObjectRestoreAction.Leave;
    }

    private static ObjectRestoreStep Guard(ObjectRestoreStep step, bool allowsDataLoss) =>
        step is { Action: ObjectRestoreAction.Overwrite, Live: { } live } && Obstacle(step.Past, live) is { } why ? step.Refused(why)
        : step.Action is not (ObjectRestoreAction.Create or ObjectRestoreAction.Overwrite)
        || DataLossRiskDetector.Risk(step.Past, step.Live) is not { } risk
            ? step
        : allowsDataLoss ? step.WithNote($"DATA may be deleted: {risk}")
        : step.Refused($"data may be deleted: {risk}; --allow-data-loss writes it anyway");

    /// <summary>Says why the API server is certain to refuse an overwrite, and what to do; null if it may accept it.</summary>
    private static string? Obstacle(ApiObject past, ApiObject live)
    {
        if (past.Kind.Id is "configmaps" or ObjectKind.Secrets && live.Text("immutable") == "true")
        {
            var body = RestoreRequestBody.ToReplace(past, live).Json;
            string[] frozen = ["data", "binaryData", "immutable"];
            return frozen.All(key => JsonNode.DeepEquals(body[key], live.Json[key]))
                ? null
                : "it is immutable; delete it, and repeat the command";
        }

        var versions = ObjectJson.Items(ObjectJson.At(past.Json, "spec", "versions")).Select(version => $"{version["name"]}");
        var lacking = ObjectJson.Texts(ObjectJson.At(live.Json, "status", "storedVersions")).Except(versions, StringComparer.Ordinal);
        return past.Kind.Id == ObjectKind.Definitions && lacking.FirstOrDefault() is { } stored
            ? $"resources may be stored as {stored}, which the backup lacks; make one of the backup's versions the storage version, "
                + $"write each resource again, remove {stored} from status.storedVersions, and repeat the command"
            : null;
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
        var isUnlinked = candidate.LacksOwner || live?.IsWrittenBy(OwnershipPatch.Unlinked) == true;
        if (!candidate.IsSelected && past.Kind.Id == ObjectKind.Volumes && !isUnlinked)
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

        var differs = candidate.IsSelected && ObjectComparison.Differs(past, live);
        var otherVolume = VolumeBindingRule.Mismatch(past, live);
        return differs && overwrites ? Step(ObjectRestoreAction.Overwrite, otherVolume)
            : isUnlinked ? Step(ObjectRestoreAction.Link, "it exists, but lacks its owners or field managers")
            : otherVolume is not null ? Step(ObjectRestoreAction.Keep, otherVolume)
            : differs ? Step(ObjectRestoreAction.Keep, "it differs from the backup; --overwrite replaces it")
            : Step(candidate.IsSelected ? ObjectRestoreAction.Same : ObjectRestoreAction.None);

        ObjectRestoreStep Step(ObjectRestoreAction action, string? note = null) => new(action, past, live, note);
    }

    private static string? CreationNote(ApiObject past) =>
        past.Kind.Id switch
        {
            _ when RestoreExclusions.HasFinished(past) => "it had finished, and RUNS AGAIN",
            "jobs.batch" => "it starts from the beginning",
            "statefulsets.apps" when past.Text("status", "currentRevision") != past.Text("status", "updateRevision") =>
                "its rollout was not complete; every pod gets the newest template, also below a partition",
            ObjectKind.Claims when ObjectGraph.VolumeOf(past) is null => "it gets a new volume",
            ObjectKind.Services when ServiceAddressEditor.OfLoadBalancer(past.Json) is { } address =>
                $"its load balancer may not get {address} again",
            _ => past.IsAccountToken ? "it gets a new token" : null,
        };
}

/// <summary>An object of the backup, and its state in the running cluster.</summary>
/// <param name="Past">The object from the backup, with the namespace that it is restored into.</param>
/// <param name="IsSelected">False for an object that is only needed by a selected one; it is never overwritten.</param>
/// <param name="LeftBecause">Why the object is never restored; see <see cref="RestoreExclusions"/>.</param>
internal sealed record RestoreCandidate(ApiObject Past, bool IsSelected, string? LeftBecause = null)
{
    /// <summary>Whether the user selected the object by its name.</summary>
    public bool IsNamed { get; init; }

    /// <summary>Whether the object is not selected, but deleting a selected object would cascade to it.</summary>
    public bool IsDependent { get; init; }

    /// <summary>The other candidates that the object refers to, without which it may not work.</summary>
    public IReadOnlyList<ObjectName> Needs { get; init; } = [];

    /// <summary>Whether the live object must be linked to an owner again.</summary>
    public bool LacksOwner { get; init; }

    /// <summary>The object in the running cluster; null if it does not exist there.</summary>
    public ApiObject? Live { get; init; }

    /// <summary>Why the object's state in the cluster is unknown; null if it is known.</summary>
    public string? Problem { get; init; }
}

/// <param name="Live">The object in the running cluster when the plan was made.</param>
/// <param name="Note">The reason for the action, or a consequence that the user should know.</param>
internal sealed record ObjectRestoreStep(ObjectRestoreAction Action, ApiObject Past, ApiObject? Live, string? Note)
{
    /// <summary>The step's wave: a batch of steps that may run concurrently. Waves run in ascending order.</summary>
    public int Wave { get; init; }

    /// <summary>The objects of earlier waves without which this one must not be created.</summary>
    public IReadOnlyList<ObjectName> Needs { get; init; } = [];

    public bool Writes =>
        Action is ObjectRestoreAction.Create or ObjectRestoreAction.Overwrite or ObjectRestoreAction.Bind or ObjectRestoreAction.Link;

    public ObjectRestoreStep WithNote(string note) => this with { Note = Note is null ? note : $"{Note}; {note}" };

    public ObjectRestoreStep Refused(string why) => this with { Action = ObjectRestoreAction.Refuse, Note = why };

    /// <summary>Returns this step, or a Refuse step if its object depends on one of the objects that could not be restored.</summary>
    public ObjectRestoreStep Unless(IReadOnlySet<ObjectName> refused) =>
        Action == ObjectRestoreAction.Create && Needs.Any(refused.Contains) ? Refused($"it needs {Needs.First(refused.Contains)}") : this;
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
