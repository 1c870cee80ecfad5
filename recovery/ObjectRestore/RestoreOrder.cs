using Cpctl.Recovery.Objects;

namespace Cpctl.Recovery.ObjectRestore;

/// <summary>Decides the order in which objects are written, and which other objects each one requires. Pure.</summary>
internal static class RestoreOrder
{
    /// <summary>The number of waves (batches of concurrent writes) in a stage. It also bounds the sorting if owners form a cycle.</summary>
    private const int WavesPerStage = 5;

    /// <summary>Sorts the steps into concurrent batches. In a stage, owned objects go first, or a controller would recreate them.</summary>
    public static IEnumerable<ObjectRestoreStep> Of(IReadOnlyCollection<ObjectRestoreStep> steps)
    {
        var absent = steps.Where(step => step.Live is not { IsBeingDeleted: false });
        var graph = new ObjectGraph([], [.. absent.Select(step => step.Past)]);
        var waves = steps.ToDictionary(step => step.Past.Name, step => Stage(step.Past.Kind) * WavesPerStage);
        for (var round = 1; round < WavesPerStage; round++)
        {
            var owners = steps.Where(step => graph.Owned(step.Past).Any(name => waves[name] == waves[step.Past.Name])).ToList();
            owners.ForEach(step => waves[step.Past.Name]++);
        }

        // An owner requires its Secrets, ConfigMaps and PVCs. Without them, its controller would create a new password or an empty volume.
        return steps
            .Select(step =>
                step with
                {
                    Wave = waves[step.Past.Name],
                    Needs =
                    [
                        .. ObjectGraph.Foundations(step.Past),
                        .. graph.Claims(step.Past),
                        .. graph
                            .Owned(step.Past)
                            .Where(name => name.Kind is ObjectKind.Secrets or ObjectKind.Claims or "configmaps")
                            .Where(name => waves[name] < waves[step.Past.Name]),
                    ],
                }
            )
            .OrderBy(step => step.Wave)
            .ThenBy(step => step.Past.Name.ToString(), StringComparer.Ordinal);
    }

    private static int Stage(ObjectKind kind) =>
        kind switch
        {
            { Id: ObjectKind.Definitions or ObjectKind.Namespaces } => 0,

            // Webhooks and policies come last: a webhook needs its server, and either may reject objects that are older than it is.
            { Group: AdmissionRules.Group } => 7,

            // Restore quotas and LimitRanges after the objects that they could reject, but before workloads, whose pods they must limit.
            { Id: "resourcequotas" or "limitranges" } => 4,

            // Restore these kinds after the workloads that they refer to, or that serve their API or their webhooks.
            { IsCustom: true } or { Group: "autoscaling" or "policy" } => 6,
            { Id: ObjectKind.ApiServices or "ingresses.networking.k8s.io" } => 6,
            { Id: "controllerrevisions.apps" } => 2,
            { Group: "apps" or "batch" } or { Id: "replicationcontrollers" } => 5,
            { Id: "pods" } => 3,

            // Restore ServiceAccounts before Secrets: the token controller deletes a token Secret whose ServiceAccount is missing.
            { IsNamespaced: false } or { Id: "serviceaccounts" } => 1,
            _ => 2,
        };
}
