using System.Text.Json.Nodes;
using Cpctl.DevCluster.Nodes;

namespace Cpctl.DevCluster.Installation;

/// <summary>Changes a control plane's settings with kubectl, as an administrator would, and follows the rollout.</summary>
/// <param name="node">A node that has kubectl and the administrator's kubeconfig.</param>
public sealed class ControlPlaneEdit(Node node)
{
    private static readonly TimeSpan Poll = TimeSpan.FromMilliseconds(500);

    /// <summary>Changes the spec.</summary>
    /// <param name="spec">A JSON merge patch that starts at the spec.</param>
    public Task PatchAsync(JsonObject spec, CancellationToken cancellationToken = default) =>
        KubectlAsync(
            ["patch", "controlplane", "cluster", "--type", "merge", "-p", new JsonObject { ["spec"] = spec.DeepClone() }.ToJsonString()],
            cancellationToken
        );

    /// <summary>Changes one setting, as in ("apiServer", "eventTTL", "2h").</summary>
    public Task SetAsync(string section, string field, JsonNode? value, CancellationToken cancellationToken = default) =>
        PatchAsync(new JsonObject { [section] = new JsonObject { [field] = value } }, cancellationToken);

    public Task<JsonNode> ReadAsync(CancellationToken cancellationToken = default) =>
        node.Api.GetAsync("controlplanes", "cluster", cancellationToken: cancellationToken);

    /// <summary>Every control-plane node's revisions, by name.</summary>
    public async Task<IReadOnlyList<NodeRevision>> RevisionsAsync(CancellationToken cancellationToken = default) =>
        [
            .. (await node.Api.ListAsync("controlplanenodes", cancellationToken: cancellationToken))
                .Where(item => (string?)item["spec"]!["role"] == "control-plane")
                .Select(item => new NodeRevision(
                    (string)item["metadata"]!["name"]!,
                    (long?)item["spec"]!["targetRevision"] ?? 0,
                    (long?)item["status"]?["currentRevision"],
                    (long?)item["status"]?["failedRevision"],
                    (string?)item["status"]?["failureReason"],
                    (string?)item["status"]?["phase"] ?? ""
                ))
                .OrderBy(revision => revision.Name, StringComparer.Ordinal),
        ];

    /// <summary>Numbers of all revisions that exist, ascending.</summary>
    public async Task<IReadOnlyList<long>> NumbersAsync(CancellationToken cancellationToken = default) =>
        [
            .. (await node.Api.ListAsync("secrets", "cpctl-system", cancellationToken: cancellationToken))
                .Where(secret => (string?)secret["type"] == "cpctl.dev/revision")
                .Select(secret => (string)secret["metadata"]!["name"]!)
                .Select(name => long.Parse(name[(name.LastIndexOf('-') + 1)..]))
                .Order(),
        ];

    /// <summary>Polls until <paramref name="isReached"/> holds, and tolerates API errors while the cluster changes.</summary>
    /// <exception cref="TimeoutException"><paramref name="limit"/> has passed. The message includes the last observed state.</exception>
    public async Task<IReadOnlyList<NodeRevision>> WaitAsync(
        string what,
        TimeSpan limit,
        Func<IReadOnlyList<NodeRevision>, bool> isReached,
        CancellationToken cancellationToken = default
    )
    {
        var started = TimeProvider.System.GetTimestamp();
        using var timer = new PeriodicTimer(Poll);
        var last = "nothing was read yet";
        do
        {
            try
            {
                var revisions = await RevisionsAsync(cancellationToken);
                if (isReached(revisions))
                    return revisions;
                last = string.Join("; ", revisions);
            }
            catch (Exception unanswered) when (unanswered is NodeApiException)
            {
                last = unanswered.Message;
            }
            await timer.WaitForNextTickAsync(cancellationToken);
        } while (TimeProvider.System.GetElapsedTime(started) < limit);
        throw new TimeoutException($"{what}: not within {limit.TotalSeconds:0} s; last: {last}");
    }

    /// <summary>Waits until every node runs a revision later than <paramref name="before"/>, the same one.</summary>
    public Task<IReadOnlyList<NodeRevision>> WaitForRolloutAsync(
        long before,
        TimeSpan limit,
        CancellationToken cancellationToken = default
    ) =>
        WaitAsync(
            $"every node runs a revision after {before}",
            limit,
            revisions =>
                revisions.All(revision => revision.Current > before && revision.Current == revision.Target && revision.Phase == "Ready")
                && revisions.DistinctBy(revision => revision.Current).Count() == 1,
            cancellationToken
        );

    private Task<string> KubectlAsync(string[] arguments, CancellationToken cancellationToken) =>
        node.OutputAsync(
            ["kubectl", "--kubeconfig", "/etc/kubernetes/admin.conf", "--request-timeout=10s", .. arguments],
            cancellationToken
        );
}
