using System.Text.Json.Nodes;
using Cpctl.Api.Contract.Resources;
using Cpctl.Api.Contract.Text;
using Cpctl.Cluster.Manifests;
using Cpctl.KubeClient;
using Cpctl.StaticPods.Rendering;
using Cpctl.StaticPods.Reservations;

namespace Cpctl.Cluster.Dns;

/// <summary>
/// Checks that new CoreDNS pods fit beside the old ones, each on a different node; otherwise the scheduler would preempt users' pods.
/// preemptionPolicy: Never can't prevent that, because the API rejects it for pods of a system priority class.
/// </summary>
internal static class DnsCapacityCheck
{
    /// <summary>
    /// After finding this many nodes without capacity for a CoreDNS pod, the check stops searching, because each node costs two API
    /// requests.
    /// </summary>
    private const int MostFullNodes = 50;

    /// <summary>Returns why the CoreDNS pods must not be replaced yet for lack of node capacity; null if they may.</summary>
    public static async Task<string?> ObstacleAsync(
        IKubernetesClient client,
        JsonObject live,
        JsonObject wanted,
        IReadOnlyList<KubeNode> nodes,
        CancellationToken cancellationToken
    )
    {
        // Don't wait for capacity if DNS would be down meanwhile: no pod is available, or the old pods lose API access in a CA rotation.
        if (WorkloadPodCounts.Of(live)!.Available == 0 || (Authorities(live) is { } trusted && trusted != Authorities(wanted)))
            return null;

        var candidates = nodes
            .Where(node => node.IsReady() && node.Spec?.Unschedulable != true && DnsManifests.CanRunPod(node))
            .OrderByDescending(node => node.Metadata.Labels?.ContainsKey(NodeLabels.ControlPlane) == true)
            .Select(node => node.Metadata.Name!)
            .ToArray();
        var (pod, unplaced) = (
            ResourceAmounts.OfPod(wanted["spec"]!["template"]),
            Math.Min((int)wanted["spec"]!["replicas"]!, candidates.Length)
        );
        List<string> full = [];
        try
        {
            foreach (var name in candidates.TakeWhile(_ => unplaced > 0 && full.Count < MostFullNodes))
            {
                if (
                    await NodeCapacity.ReadAsync(client, name, _ => false, cancellationToken) is { } room
                    && pod.Beyond(room.Free) is { } lack
                )
                {
                    full.Add($"{name} lacks {lack}");
                }
                else
                {
                    unplaced--;
                }
            }
        }
        catch (KubernetesApiException e)
        {
            return $"it is unknown whether the nodes have room for new pods: {ApiRejectionClassifier.Explain(e)}";
        }

        return unplaced == 0 ? null : $"a new pod would evict another pod: {NameList.Of(full)} (move pods away, or lower their requests)";
    }

    private static string? Authorities(JsonObject deployment) =>
        (string?)deployment["spec"]!["template"]!["metadata"]?["annotations"]?["cpctl.dev/ca.crt"];
}
