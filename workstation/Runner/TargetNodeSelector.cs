using Cpctl.Api.Contract;
using Cpctl.Api.Contract.Resources;

namespace Cpctl.Workstation.Runner;

/// <summary>Chooses a node from the API's objects for a command that does not name one. Pure.</summary>
internal static class TargetNodeSelector
{
    /// <summary>Whether the node's kubelet would start a pod in the host's network.</summary>
    public static bool CanRunPod(KubeNode node) => node.IsReady() || node.LacksNetworkPlugin();

    /// <param name="labelled">The Nodes with the label of the control plane.</param>
    /// <param name="members">
    /// The control-plane nodes that cpctl manages; empty in a kubeadm cluster. Otherwise the chosen node must be one of these, so that a
    /// label alone can't make a node receive backups and commands.
    /// </param>
    /// <param name="running">The nodes that have a pod of the same command. Such a node is chosen even if it is not ready.</param>
    /// <param name="preferred">The nodes that have the command's backup.</param>
    /// <param name="avoided">The nodes on which the command has failed to start.</param>
    /// <exception cref="CpctlException">No node fits (exit code 4).</exception>
    public static string Choose(
        IReadOnlyList<KubeNode> labelled,
        IReadOnlyList<string?> members,
        IReadOnlyList<string?> running,
        IReadOnlyList<string?> preferred,
        IReadOnlyList<string?>? avoided = null
    )
    {
        var nodes = labelled
            .OrderByDescending(node => preferred.Contains(node.Metadata.Name))
            .ThenBy(node => avoided?.Contains(node.Metadata.Name) == true)
            .ThenBy(IsUnfit)
            .ThenBy(node => node.Metadata.Name, StringComparer.Ordinal)
            .ToList();
        var chosen = nodes.Find(node => running.Contains(node.Metadata.Name))
            ?? nodes.Find(node => CanRunPod(node) && (members.Count == 0 || members.Contains(node.Metadata.Name)));
        return chosen?.Metadata.Name
            ?? throw new CpctlException(
                ExitCode.Unreachable,
                "no node can run the command",
                "the cluster has no control-plane node that is ready",
                PodTransport.SshRemedy
            );
    }

    /// <summary>Whether to avoid a node: a cordoned one may soon reboot or leave, and one under disk pressure refuses the pod.</summary>
    private static bool IsUnfit(KubeNode node) =>
        node.Spec?.Unschedulable == true
        || node.Status?.Conditions.Any(condition => condition is { Type: "DiskPressure", Status: ConditionStatus.True }) == true;
}
