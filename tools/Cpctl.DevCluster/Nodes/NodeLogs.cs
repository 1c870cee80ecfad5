using Cpctl.DevCluster.Processes;

namespace Cpctl.DevCluster.Nodes;

/// <summary>
/// Logs of a node's components, read on the node itself: works whatever state the cluster is in, as long as the node runs.
/// </summary>
public static class NodeLogs
{
    // Pod logs are /var/log/pods/NAMESPACE_POD-NODE_UID/CONTAINER/N.log; each line starts with time, stream and a flag.
    private const string PodsScript = """
        component=$1
        shopt -s nullglob
        files=(/var/log/pods/*_"$component"*/*/*.log)
        if [ ${#files[@]} -eq 0 ]; then
          echo "no log of '$component'; there are: ${*:2} $(ls /var/log/pods 2>/dev/null | sed 's/^[^_]*_//; s/_[^_]*$//' | sort -u | tr '\n' ' ')" >&2
          exit 1
        fi
        ls -1tr "${files[@]}" | while read -r file; do
          echo "==> ${file#/var/log/pods/}"
          sed -E 's/^[^ ]+ (stdout|stderr) [FP] //' "$file"
        done
        """;

    /// <param name="component">A service of the machine (<see cref="NodeServices.Logged"/>), or the beginning of a pod's name.</param>
    /// <returns>The log; or exit code 1 and the available names if the component has none.</returns>
    public static async Task<CommandResult> ReadAsync(Node node, string component, CancellationToken cancellationToken = default) =>
        NodeServices.Logged.Contains(component)
            ? new CommandResult("journal", 0, await node.Services.JournalAsync(component, cancellationToken), "")
            : await node.ExecAsync(
                ["bash", "-c", PodsScript, "logs", component, .. NodeServices.Logged],
                cancellationToken: cancellationToken
            );
}
