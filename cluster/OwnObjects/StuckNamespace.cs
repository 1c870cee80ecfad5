using System.Text.Json.Nodes;
using Cpctl.Api.Contract.Resources;
using Cpctl.KubeClient;
using Cpctl.KubeClient.Runtime;

namespace Cpctl.Cluster.OwnObjects;

/// <summary>Explains or ends a stuck deletion of cpctl's namespace. Nothing can be recreated in it until it is gone.</summary>
internal static class StuckNamespace
{
    public const string Path = $"/api/v1/namespaces/{WellKnownNames.SystemNamespace}";

    private const string Activity = "restoring cpctl's namespace";

    private const string Remedy =
        $"Remove the finalizers of the objects that are left in it, or repair the API that fails: `kubectl describe namespace "
        + $"{WellKnownNames.SystemNamespace}` shows both. cpctl creates the namespace again once it is gone.";

    /// <summary>Reports at once in the node's status what blocks the namespace's deletion, or clears the report if nothing does.</summary>
    public static void Report(JsonObject? stored)
    {
        if (Problem(stored) is { } problem)
            FailureTracker.Current?.ReportNow(Activity, problem, Remedy);
        else
            FailureTracker.Current?.Succeeded(Activity);
    }

    /// <summary>
    /// Whether the namespace is empty, and stays only because Kubernetes can't ask some aggregated API, such as that of a metrics server
    /// that is down. Objects of that API are not orphaned if the deletion ends without it, because cpctl recreates the namespace.
    /// </summary>
    public static bool AwaitsOnlyDiscovery(JsonObject stored) =>
        stored["metadata"]?["deletionTimestamp"] is not null
        && stored["metadata"]!["finalizers"] is null
        && stored["spec"]?["finalizers"] is JsonArray and [var finalizer]
        && (string?)finalizer == "kubernetes"
        && Obstacles(stored).Select(condition => (string?)condition["type"]).ToList() is ["NamespaceDeletionDiscoveryFailure"];

    /// <summary>Ends the deletion by removing the finalizer of Kubernetes, unless the namespace has changed since it was read.</summary>
    public static async Task FinalizeAsync(IKubernetesClient admin, JsonObject stored, CancellationToken cancellationToken)
    {
        var version = (string?)stored["metadata"]!["resourceVersion"];
        var finalized = new Namespace
        {
            Metadata = new() { Name = WellKnownNames.SystemNamespace, ResourceVersion = version },
        };
        try
        {
            await admin.ReplaceSubresourceAsync(ResourceTypes.Namespaces, finalized, "finalize", cancellationToken);
        }
        catch (KubernetesApiException e) when (e.IsNotFound || e.IsConflict)
        {
            // Another operator was faster, or the next pass tries again.
        }
    }

    private static IEnumerable<JsonNode> Obstacles(JsonObject stored) =>
        (stored["status"]?["conditions"]?.AsArray() ?? []).OfType<JsonNode>().Where(condition => (string?)condition["status"] == "True");

    /// <returns>What the namespace controller waits for; null unless the namespace is being deleted and something blocks that.</returns>
    private static string? Problem(JsonObject? stored)
    {
        if (stored?["metadata"]?["deletionTimestamp"] is null)
            return null;

        List<string> causes =
        [
            .. from condition in Obstacles(stored) select condition["message"]?.ToString(),
            .. from finalizer in stored["metadata"]!["finalizers"]?.AsArray() ?? [] select $"it has the finalizer {finalizer}",
        ];
        return causes.Count == 0
            ? null
            : $"namespace {WellKnownNames.SystemNamespace} was deleted and is still terminating: {string.Join("; ", causes)}";
    }
}
