using Cpctl.DevCluster.Nodes;

namespace Cpctl.Dev.Benchmarks.Reconciles;

/// <summary>
/// Creates objects that accumulate in a cluster and that the operator caches or lists: ControlPlaneNodes of workers, without real machines,
/// and Events about the ControlPlane. Revisions do not accumulate: ten are kept.
/// </summary>
internal sealed class RetainedObjects(Node node)
{
    private const string Proxy = """
        export KUBECONFIG=/etc/kubernetes/admin.conf
        kubectl proxy --port=18001 >/dev/null 2>&1 & proxy=$!
        trap "kill $proxy" EXIT
        for i in $(seq 50); do curl -sf -o /dev/null http://127.0.0.1:18001/version && break; sleep 0.1; done
        api=http://127.0.0.1:18001
        export api

        """;

    private const string Fill = """
        make() {
          curl -s -o /dev/null -X POST -H 'Content-Type: application/json' $api/apis/cpctl.dev/v1alpha1/controlplanenodes -d '{
            "apiVersion": "cpctl.dev/v1alpha1", "kind": "ControlPlaneNode",
            "metadata": {"name": "bench-'$1'", "labels": {"cpctl.dev/bench": "true"}},
            "spec": {"role": "worker", "ip": "10.99.'$(($1 / 250)).$(($1 % 250 + 1))'", "targetRevision": 0}}'
          curl -s -o /dev/null -X POST -H 'Content-Type: application/json' $api/api/v1/namespaces/default/events -d '{
            "apiVersion": "v1", "kind": "Event", "metadata": {"name": "bench-'$1'", "labels": {"cpctl.dev/bench": "true"}},
            "involvedObject": {"apiVersion": "cpctl.dev/v1alpha1", "kind": "ControlPlane", "name": "cluster"},
            "reason": "Bench", "message": "event '$1'", "type": "Normal", "count": 1}'
        }
        export -f make
        seq 1 COUNT | xargs -P 4 -I{} bash -c 'make {}'
        curl -s "$api/apis/cpctl.dev/v1alpha1/controlplanenodes?labelSelector=cpctl.dev%2Fbench%3Dtrue" | grep -o '"name": *"bench-[0-9]*"' | wc -l
        """;

    private const string Clear = """
        curl -sf -o /dev/null -X DELETE "$api/apis/cpctl.dev/v1alpha1/controlplanenodes?labelSelector=cpctl.dev%2Fbench%3Dtrue"
        curl -sf -o /dev/null -X DELETE "$api/api/v1/namespaces/default/events?labelSelector=cpctl.dev%2Fbench%3Dtrue"
        """;

    /// <summary>Creates the missing objects, so that there are <paramref name="count"/> of each kind.</summary>
    public async Task FillAsync(int count, CancellationToken cancellationToken)
    {
        var there = await node.ShellAsync(Proxy + Fill.Replace("COUNT", $"{count}", StringComparison.Ordinal), cancellationToken);
        if (there.Trim() != $"{count}")
            throw new InvalidOperationException($"{there.Trim()} of {count} ControlPlaneNodes could be made.");
    }

    public Task ClearAsync(CancellationToken cancellationToken) => node.ShellAsync(Proxy + Clear, cancellationToken);
}
