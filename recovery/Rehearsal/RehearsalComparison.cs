using System.Text.Json.Nodes;
using Cpctl.Api.Contract;
using Cpctl.Api.Contract.Resources;
using Cpctl.Api.Contract.Text;
using Cpctl.Recovery.Objects;
using Cpctl.StaticPods.Rendering;

namespace Cpctl.Recovery.Rehearsal;

/// <summary>Reports what the new release (the candidate) did on its copy and the present release (the control) did not. Pure.</summary>
internal static class RehearsalComparison
{
    /// <summary>
    /// Node labels and taints that a minor release replaces. A copy can't show these, because neither kubelets nor installers run on it.
    /// Source: KEP-2067, stage 2, which drops the old label and adds the new taint.
    /// </summary>
    private static readonly (int Minor, string Old, string New)[] ReplacedKeys =
    [
        (24, $"label {NodeLabels.Master}", $"label {NodeLabels.ControlPlane}"),
        (24, $"taint {NodeLabels.Master}", $"taint {NodeLabels.ControlPlane}"),
    ];

    private static readonly string[] NeverRehearsed =
    [
        "nodes, kubelets, kube-proxy and scheduling",
        "other operators and controllers, admission and conversion webhooks, and aggregated APIs",
        "a new version of etcd",
    ];

    /// <exception cref="CpctlException">Exit code 1: the current release's copy did not start, so there is no baseline.</exception>
    public static RehearsalReport Of(string from, string version, ClusterCopyObservation control, ClusterCopyObservation candidate)
    {
        if (control.Failure is { } own)
        {
            throw new CpctlException(
                ExitCode.Failed,
                $"{own.Component} of the present release {from} did not start on a copy, so the rehearsal says nothing about {version}",
                own.Reason,
                "Remove the cause, and rehearse again."
            );
        }

        if (candidate.Failure is { } failure)
        {
            var finding = Finding("ComponentNotStarted", harmful: true, failure.Component, failure.Reason);
            return new(from, version, [finding], ["the cluster's objects, because a component did not start", .. NeverRehearsed]);
        }

        var (old, next) = (control.Before, candidate.Before);
        List<RehearsalFinding> findings =
        [
            .. Rollouts(control, candidate),
            .. Invalid(old, next),
            .. RemovedApis(old, next),
            .. NodeKeys(ReleaseVersion.IfNewerMinor(version, from), control, candidate),
            .. Defaults(old, next),
        ];
        if (candidate.Unsettled is { } waiting)
            findings.Add(Finding("NotSettled", control.Unsettled is null, "kube-controller-manager", $"{waiting}; rollouts may be missed"));
        var (sampled, all) = (next.Samples.Keys.Count(old.Samples.ContainsKey), old.Counts.Values.Sum());
        List<string> gaps =
        [
            .. NeverRehearsed,
            $"validation and defaults beyond a sample of {sampled} of {all} objects, chosen by kind and by the fields that they set",
        ];
        if (old.Unreadable.Count > 0)
            gaps.Add($"kinds that the present release can't list on a copy either: {NameList.Of(old.Unreadable.Keys)}");
        if (control.Unsettled is { } late)
            gaps.Add($"all that the present release's controllers would do, because {late}");
        return new(from, version, [.. findings.OrderByDescending(one => one.Harmful)], gaps);
    }

    private static IEnumerable<RehearsalFinding> Rollouts(ClusterCopyObservation control, ClusterCopyObservation candidate)
    {
        var (old, next) = (control.Before.Workloads, candidate.Before.Workloads);
        var pods = next.Pods.Values.ToLookup(pod => pod.Owner, pod => pod.Name.Name);
        var rolling = next.RolledOut(candidate.After).Except(old.RolledOut(control.After)).ToList();
        var rollouts =
            from owner in rolling
            let replaces = pods[owner].Any() && !next.Workloads[owner].IsOnDelete
            let message = replaces
                ? $"it would roll out, and its pods would be replaced: {NameList.Of(pods[owner])}"
                : "it would get a new revision, but no pod would be replaced now"
            select Finding("Rollout", replaces, $"{owner}", message);

        // Owners are compared, not pods, because a controller may pick any of its pods.
        var known = old.Deleted(control.After).Select(pod => pod.Owner).Concat(rolling).ToHashSet();
        return rollouts.Concat(
            from pod in next.Deleted(candidate.After)
            where !known.Contains(pod.Owner)
            group pod.Name.Name by pod.Owner into deleted
            select Finding("PodsDeleted", harmful: true, $"{deleted.Key}", $"these pods would be deleted: {NameList.Of(deleted)}")
        );
    }

    private static IEnumerable<RehearsalFinding> Invalid(ClusterCopyContentSummary old, ClusterCopyContentSummary next)
    {
        var unreadable =
            from kind in next.Unreadable
            where old.Counts.ContainsKey(kind.Key) && !old.Unreadable.ContainsKey(kind.Key)
            select Finding("Unreadable", harmful: true, kind.Key, $"the objects can no longer be listed: {kind.Value}");
        return unreadable.Concat(
            from run in next.DryRuns
            where run.Value is not null && old.DryRuns.GetValueOrDefault(run.Key, "no verdict") is null
            group run by run.Key.Name into runs
            let verbs = string.Join(" or ", runs.Select(one => one.Key.Verb))
            select Finding("Invalid", harmful: true, $"{runs.Key}", $"a request to {verbs} it would be refused: {runs.First().Value}")
        );
    }

    private static IEnumerable<RehearsalFinding> RemovedApis(ClusterCopyContentSummary old, ClusterCopyContentSummary next) =>
        from api in old.Apis.ExceptBy(next.Apis.Select(one => (one.Id, one.Version)), one => (one.Id, one.Version))
        // Count no objects as lost if the kind has only moved to another API group.
        let lost = next.Apis.Any(one => one.Plural == api.Plural) ? 0 : old.Counts.GetValueOrDefault(api.Id)
        let written = old.Written.GetValueOrDefault((api.Id, api.ApiVersion)) ?? []
        let message = lost > 0 ? $"the kind is no longer served, and its stored objects ({lost}) would be out of reach"
        : written.Count > 0 ? $"it is no longer served, and clients wrote these objects with it: {NameList.Of(written.Select(Short))}"
        : "it is no longer served; no object shows that a client writes it"
        select Finding("ApiRemoved", lost + written.Count > 0, $"{api.ApiVersion} {api.Plural}", message);

    private static IEnumerable<RehearsalFinding> NodeKeys(
        (ReleaseVersion Newer, ReleaseVersion Older)? step,
        ClusterCopyObservation control,
        ClusterCopyObservation candidate
    )
    {
        var replaced = ReplacedKeys.Where(key => key.Minor > step?.Older.Minor && key.Minor <= step?.Newer.Minor).ToList();
        var dropped = control.After.NodeKeys.Except(candidate.After.NodeKeys, StringComparer.Ordinal).ToList();
        return from owner in candidate.Before.Workloads.NamedKeys
            from message in replaced
                .Where(key => owner.Value.Contains(key.Old) && !owner.Value.Contains(key.New))
                .Select(key => $"it names the node {key.Old}, but not the {key.New} that replaces it")
                .Concat(dropped.Where(owner.Value.Contains).Select(key => $"it names the node {key}, which the new release does not set"))
            select Finding("NodeLabel", harmful: true, $"{owner.Key}", message);
    }

    /// <summary>Finds changed defaults. Skips rewritten samples: an API server rewrites its own roles and flow schemas at start.</summary>
    private static IEnumerable<RehearsalFinding> Defaults(ClusterCopyContentSummary old, ClusterCopyContentSummary next) =>
        from sample in old.Samples.Values
        let other = next.Samples.GetValueOrDefault(sample.Name) ?? sample
        where other.Kind.Version == sample.Kind.Version
        where other.Text("metadata", "resourceVersion") == sample.Text("metadata", "resourceVersion")
        from change in ObjectComparison.Walk("", sample.Json, other.Json)
        where !(IsEmpty(change.Past) && IsEmpty(change.Live))
        let values = $"{ObjectComparison.Show(other, change.Live)} instead of {ObjectComparison.Show(sample, change.Past)}"
        group $"it reads as {values}, for example in {Short(sample.Name)}" by $"{sample.Kind.Id} {WithoutIndexes(change.Path)}" into alike
        select Finding("DefaultChanged", harmful: false, alike.Key, alike.First());

    private static bool IsEmpty(JsonNode? value) => value is null or JsonObject { Count: 0 } or JsonArray { Count: 0 };

    private static string WithoutIndexes(string path) => string.Join("[]", path.Split('[', ']').Where((_, index) => index % 2 == 0));

    private static string Short(ObjectName name) => name.Namespace is null ? name.Name : $"{name.Namespace}/{name.Name}";

    private static RehearsalFinding Finding(string kind, bool harmful, string subject, string message) =>
        new()
        {
            Kind = kind,
            Harmful = harmful,
            Object = subject,
            Message = message,
        };
}
