using Cpctl.DevCluster.Nodes;

namespace Cpctl.DevCluster.Installation;

/// <summary>Checks the state of installed nodes from outside.</summary>
public static class InstalledNodes
{
    /// <summary>Whether the node was bootstrapped or joined, in which case it has a node.json.</summary>
    public static Task<bool> IsInstalledAsync(Node node, CancellationToken cancellationToken = default) =>
        node.SucceedsAsync(["test", "-s", "/var/lib/cpctl/node.json"], cancellationToken);

    /// <summary>Waits until the API lists <paramref name="count"/> nodes, all Ready.</summary>
    public static async Task WaitReadyAsync(Node first, int count, TimeSpan timeout, CancellationToken cancellationToken = default)
    {
        const string script = """
            end=$((SECONDS + $2))
            while [ "$SECONDS" -lt "$end" ]; do
              ready=$(kubectl get nodes --no-headers 2>/dev/null | awk '$2 ~ /^Ready/' | wc -l)
              [ "$ready" -lt "$1" ] || exit 0
              sleep 0.5
            done
            kubectl get nodes >&2
            exit 1
            """;
        await first.OutputAsync(
            ["env", "KUBECONFIG=/etc/kubernetes/admin.conf", "bash", "-c", script, "wait", $"{count}", $"{timeout.TotalSeconds:0}"],
            cancellationToken
        );
    }
}
