using System.Text.Json.Nodes;
using Cpctl.Api.Contract.Resources;
using Cpctl.KubeClient.Runtime;

namespace Cpctl.Cluster.OwnObjects;

/// <summary>Explains why cpctl's namespace is stuck in Terminating. Nothing can be recreated in it until it is gone.</summary>
internal static class StuckNamespaceReporter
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

    /// <returns>What the namespace controller waits for; null unless the namespace is being deleted and something blocks that.</returns>
    private static string? Problem(JsonObject? stored)
    {
        if (stored?["metadata"]?["deletionTimestamp"] is null)
            return null;

        List<string> causes =
        [
            .. from condition in stored["status"]?["conditions"]?.AsArray() ?? []
            where (string?)condition?["status"] == "True"
            select condition["message"]?.ToString(),
            .. from finalizer in stored["metadata"]!["finalizers"]?.AsArray() ?? [] select $"it has the finalizer {finalizer}",
        ];
        return causes.Count == 0
            ? null
            : $"namespace {WellKnownNames.SystemNamespace} was deleted and is still terminating: {string.Join("; ", causes)}";
    }
}
