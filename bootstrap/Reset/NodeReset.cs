using Cpctl.Api.Contract;
using Cpctl.Api.Contract.Text;
using Cpctl.KubeClient.Access;
using Cpctl.NodeLocal;
using Cpctl.NodeLocal.Host;
using Cpctl.NodeLocal.Phases;

namespace Cpctl.Bootstrap.Reset;

/// <summary><c>cpctl reset</c>: shows the plan for this machine and carries it out after confirmation.</summary>
/// <param name="options">Client options for requests to the other nodes' API servers.</param>
public sealed class NodeReset(NodeServices services, KubernetesClientOptions options, IUserDialog dialog)
{
    /// <param name="yes">The user confirmed already.</param>
    /// <param name="dryRun">Only describes the plan.</param>
    /// <param name="cancellationToken">Interrupts the reset; running it again resumes.</param>
    /// <returns>The closing message for the user.</returns>
    /// <exception cref="CpctlException">Exit code 2 for bad input, 3 for a refusal, 1 for a failed phase.</exception>
    public Task<string> RunAsync(bool yes, bool dryRun, CancellationToken cancellationToken) =>
        ResetAsync(yes, dryRun, abandons: false, cancellationToken);

    /// <summary>Resets a node whose cluster is being replaced or taken down. The node does not leave etcd, so it needs no quorum.</summary>
    public Task<string> AbandonAsync(CancellationToken cancellationToken) =>
        ResetAsync(yes: true, dryRun: false, abandons: true, cancellationToken);

    private async Task<string> ResetAsync(bool yes, bool dryRun, bool abandons, CancellationToken cancellationToken)
    {
        if (!services.Host.IsRoot)
            throw new CpctlException(ExitCode.Failed, "can't reset this node", "not running as root", "Run the same command with sudo.");
        using var only = NodeOperationLock.Take(services.Paths);
        if (abandons && NodeIdentity.TryLoad(services.Paths) is not null)
            LeftClusterMarker.Write(services.Paths);
        var sequence = new ResetSequence(services, options);
        var situation = await sequence.ObserveAsync(cancellationToken);
        var plan = ResetPlan.For(situation);
        if (plan.Kind == ResetKind.Refuse)
            throw Refused(plan);
        if (plan.Kind == ResetKind.Nothing)
            return TerminalLine.Of($"Nothing to do: {plan.Reason}.\n");
        if (dryRun)
            return Describe(plan, situation) + "\n";
        if (!yes)
            dialog.Confirm(Describe(plan, situation), situation.Identity?.Name ?? "yes");
        var holder = await sequence.HolderAsync(situation, cancellationToken);
        return await dialog.ShowAsync(
            ResetSequence.Phases(plan),
            async progress =>
            {
                var advice = await sequence.RunAsync(plan, situation, destroyKeys: holder is not null, progress, cancellationToken);
                return Result(situation, holder) + (advice is null ? "" : TerminalLine.Of($"{advice}\n"));
            },
            cancellationToken
        );
    }

    private string Result(ResetObservations situation, string? holder)
    {
        var done = TerminalLine.Of($"This machine is no longer a node. Its files are in {services.Paths.ArchiveDirectory}.\n");
        if (situation.Identity is not { Role: NodeRole.ControlPlane })
            return done;

        var archive = services.Paths.ArchiveDirectory;
        if (holder is not null && Directory.Exists(archive) && Directory.GetFiles(archive, "*-before-*.tar") is [_, ..] bundles)
            done += TerminalLine.Of($"These backups stay, and have the cluster's keys unencrypted: {string.Join(", ", bundles)}.\n");
        return done
            + (
                holder is not null
                    ? TerminalLine.Of($"Its copies of the cluster's keys were destroyed; {holder} still holds the keys.\n")
                    : "They include the cluster's private keys, because no other node is known to hold them: "
                        + "protect that directory, or destroy it.\n"
            );
    }

    private string Describe(ResetPlan plan, ResetObservations situation)
    {
        var who = situation.Identity is { } identity ? $"node {identity.Name} of cluster {identity.ClusterId}" : "this machine";
        var leave = plan.Kind == ResetKind.LeaveFirst ? "leave etcd and the API, then " : "";
        return $"reset would make {who} {leave}stop everything and move its files to {services.Paths.ArchiveDirectory}; "
            + "the cluster's keys are destroyed instead if another node holds them. "
            + $"What a NodePool has configured on the machine is undone. Reason: {plan.Reason}.";
    }

    private static CpctlException Refused(ResetPlan plan) =>
        new(
            ExitCode.Refused,
            "this node can't leave the cluster now",
            plan.Reason,
            "Start the other control-plane nodes first (`cpctl status` lists them), then run the same command again."
        );
}
