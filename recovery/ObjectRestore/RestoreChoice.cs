using Cpctl.Recovery.Objects;

namespace Cpctl.Recovery.ObjectRestore;

/// <summary>Decides which of a backup's objects to restore, from their dependencies and what the running cluster has. Pure.</summary>
internal sealed class RestoreChoice
{
    /// <summary>The reason shown for an object that is skipped although the cluster lacks it and a restored one owns or needs it.</summary>
    public const string Missing = "they are not chosen";

    /// <summary>The longest chain of controllers to follow, such as from a claim to its pod, ReplicaSet and Deployment.</summary>
    private const int MaxDepth = 4;

    private readonly Dictionary<ObjectName, RestoreCandidate> _byName;
    private readonly ILookup<string, RestoreCandidate> _byUid;
    private readonly HashSet<ObjectName> _wanted;
    private readonly HashSet<ObjectName> _chosen;

    private RestoreChoice(IReadOnlyList<RestoreCandidate> candidates, bool undeletes, bool withDependencies)
    {
        _byName = candidates.ToDictionary(one => one.Past.Name);
        _byUid = candidates.ToLookup(one => ObjectGraph.UidOf(one.Past), StringComparer.Ordinal);
        var roots = candidates.Where(one => one.IsSelected || (one.IsDependent && undeletes)).ToList();
        _wanted = Reach(roots.Concat(candidates.Where(one => one.IsDependent && IsGone(one))), followsNeeds: true);
        _chosen = withDependencies ? _wanted : Reach(roots, followsNeeds: false);
    }

    /// <returns>The candidates that the plan writes, compares or mentions.</returns>
    public static IReadOnlyList<RestoreCandidate> Of(IReadOnlyList<RestoreCandidate> candidates, bool undeletes, bool withDependencies)
    {
        var choice = new RestoreChoice(candidates, undeletes, withDependencies);
        return [.. candidates.Select(choice.Decide).OfType<RestoreCandidate>()];
    }

    private static bool IsGone(RestoreCandidate one) => one is { Live: null, Past.IsBeingDeleted: false };

    /// <summary>Whether the cluster still has the very object of the backup, and not another of the same name.</summary>
    private static bool HasSurvived(RestoreCandidate one) => one.Live is { } live && ObjectGraph.UidOf(live) == ObjectGraph.UidOf(one.Past);

    private static IEnumerable<string> Controllers(ApiObject obj) =>
        obj.Owners.Where(owner => (bool?)owner["controller"] == true).Select(owner => $"{owner["kind"]} {owner["name"]}");

    private static string? Revision(RestoreCandidate? one) =>
        one?.Past.Text("metadata", "annotations", "deployment.kubernetes.io/revision");

    private RestoreCandidate? Decide(RestoreCandidate one)
    {
        one = one with
        {
            LacksOwner = (one.IsSelected || one.IsDependent) && LacksOwner(one),
            LeftBecause = one.LeftBecause
                ?? (
                    one is { IsDependent: true, Past.IsBeingDeleted: true } ? "they were deleted earlier"
                    : IsRemade(one, MaxDepth) ? RestoreExclusions.OfControllers
                    : null
                ),
        };
        if (_chosen.Contains(one.Past.Name))
            return one with { IsSelected = one.IsSelected || (one.IsDependent && !HasSurvived(one)) };
        if (one.LeftBecause is not null || one.Problem is not null)
            return null;
        if (_wanted.Contains(one.Past.Name) && IsGone(one) && one.Past.Kind.Id != ObjectKind.Volumes)
            return one with { IsSelected = true, LeftBecause = Missing };
        return one is { IsDependent: true, LacksOwner: true } ? one : null;
    }

    /// <summary>Returns the objects with their namespaces, CRDs and volumes and, optionally, their other missing dependencies.</summary>
    private HashSet<ObjectName> Reach(IEnumerable<RestoreCandidate> roots, bool followsNeeds)
    {
        var (reached, open) = (new HashSet<ObjectName>(), new Stack<RestoreCandidate>(roots));
        while (open.TryPop(out var one))
        {
            if (!reached.Add(one.Past.Name) || one.LeftBecause is not null)
                continue;
            foreach (var next in Known(ObjectGraph.Foundations(one.Past)).Concat(Known(one.Needs).Where(n => followsNeeds && IsGone(n))))
                open.Push(next);
        }

        return reached;
    }

    private IEnumerable<RestoreCandidate> Known(IEnumerable<ObjectName> names) =>
        names.Where(_byName.ContainsKey).Select(name => _byName[name]);

    /// <summary>
    /// Whether the live object lacks a reference to an owner that exists or is being restored. False if neither object was deleted, because
    /// somebody then removed the reference on purpose. Also false if another controller has adopted the object.
    /// </summary>
    private bool LacksOwner(RestoreCandidate one) =>
        one.Live is { IsBeingDeleted: false } live
        && !Controllers(live).Except(Controllers(one.Past), StringComparer.Ordinal).Any()
        && ObjectGraph
            .OwnerUids(one.Past)
            .SelectMany(uid => _byUid[uid])
            .Any(owner =>
                owner.Live is { } now
                    ? !now.IsBeingDeleted
                        && !(HasSurvived(one) && HasSurvived(owner))
                        && !ObjectGraph.OwnerUids(live).Contains(ObjectGraph.UidOf(now), StringComparer.Ordinal)
                    : owner.LeftBecause is null && _chosen.Contains(owner.Past.Name)
            );

    /// <summary>Whether a controller will recreate the object, because its owner exists or is being restored.</summary>
    private bool IsRemade(RestoreCandidate one, int depth) =>
        depth > 0
        && one.Past.Owners.Any(reference =>
        {
            var owner = _byUid[(string?)reference["uid"] ?? ""].FirstOrDefault();
            var isLeft = owner is not { LeftBecause: null, Problem: null } || IsRemade(owner, depth - 1);
            var stays = isLeft || owner!.Live is not null;
            var returns = stays || _chosen.Contains(owner!.Past.Name);
            return (one.Past.Kind.Id, (string?)reference["kind"]) switch
            {
                // Objects that a pod owns are skipped along with the pod: a leader lock restored without its pod would never be released.
                (ObjectKind.Claims or "resourceclaims.resource.k8s.io", "Pod") => returns,
                (_, "Pod") => isLeft || (returns && one.Past.Kind.IsCustom),
                _ when (bool?)reference["controller"] != true => false,
                ("pods", "ReplicaSet" or "StatefulSet" or "DaemonSet" or "Job" or "ReplicationController") => returns,
                ("endpointslices.discovery.k8s.io", "Service" or "Endpoints") => returns,

                // cert-manager makes these when it needs a certificate. Restored ones would be issued again, in the restoring user's name.
                ("certificaterequests.cert-manager.io" or "orders.acme.cert-manager.io" or "challenges.acme.cert-manager.io", _) => returns,

                // A paused Deployment creates no ReplicaSet, and no Deployment creates those of its earlier revisions.
                ("replicasets.apps", "Deployment")
                    when one.Past.Text("spec", "replicas") != "0"
                        && owner?.Past.Text("spec", "paused") != "true"
                        && Revision(owner) == Revision(one) => returns,

                // Restore old revisions and an operator's pods only with their owner. An owner that still exists replaced them on purpose.
                ("pods" or "replicasets.apps" or "controllerrevisions.apps", _) => stays && !one.IsNamed,
                _ => false,
            };
        });
}
