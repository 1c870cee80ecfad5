using Cpctl.Workstation.Hosts;
using Cpctl.Workstation.OnNode;

namespace Cpctl.Workstation.Apply;

/// <summary>Joins, promotes, demotes and removes nodes, as <see cref="NodeMembershipPlan"/> has planned it.</summary>
internal sealed class NodeMembershipPlanApplier(ApplyAndRecoverSteps steps, KubectlHost apiHost, bool isDryRun, TimeProvider time)
{
    /// <param name="following">The nodes whose role may be changed to match the cluster file.</param>
    /// <returns>The nodes that were removed because the cluster file does not list them.</returns>
    public async Task<List<NodeInfo>> RunAsync(NodeMembershipPlan plan, List<NodeInfo> following, CancellationToken cancellationToken)
    {
        var joins = plan.Joins.Where(join => join.Host.Failure is null).ToList();
        foreach (var member in plan.RemovedFirst)
            await PruneAsync(member, cancellationToken);
        foreach (var (host, member) in joins.SelectMany(join => join.Replaces.Select(member => (join.Host, member))))
            await Fleet.EachAsync([host], _ => RemoveAsync(member, cancellationToken), cancellationToken);
        await Fleet.EachAsync(
            joins.Select(join => join.Host).Where(host => host.Failure is null),
            host => JoinAsync(host, cancellationToken),
            cancellationToken
        );

        // Demote or remove healthy nodes only if no host has failed, because a failed host may be meant to replace one of them.
        foreach (var host in NodeMembershipPlan.InOtherRole(steps.Fleet.Working))
        {
            var role = ApplyAndRecoverSteps.RoleOf(host);
            var isSafe = !host.IsControlPlane || steps.Fleet.Hosts.All(other => other.Failure is null);
            if (isSafe && following.Exists(member => member.Name == host.Name))
                await Fleet.EachAsync([host], _ => ChangeRoleAsync(host, cancellationToken), cancellationToken);
            else
                steps.Warn(host, $"the node is a {role} node, unlike in the file, and stays one: see `cpctl node promote` and `demote`");
        }

        var last = steps.Fleet.Hosts.All(host => host.Failure is null) ? plan.RemovedLast : [];
        foreach (var member in last)
        {
            await PruneAsync(member, cancellationToken);
            steps.Notes.Add($"If the machine of {member.Name} still runs, `cpctl reset` there archives its files and destroys its keys.");
        }

        return [.. plan.RemovedFirst, .. last];
    }

    private async Task ChangeRoleAsync(RemoteHost host, CancellationToken cancellationToken)
    {
        var verb = host.IsControlPlane ? "demote" : "promote";
        if (!isDryRun)
        {
            apiHost.Host = apiHost.Host == host ? steps.ControlPlaneNodes.First() : apiHost.Host;
            await apiHost.ChangeRoleAsync(host, verb, cancellationToken);
            await host.SurveyAsync(time, cancellationToken);
            host.Rest($"node {host.Name}");
        }

        host.Changes.Add(verb);
    }

    private async Task PruneAsync(NodeInfo member, CancellationToken cancellationToken)
    {
        if (steps.Drains && !isDryRun)
            await apiHost.DrainAsync(member, cancellationToken);
        await RemoveAsync(member, cancellationToken);
    }

    private async Task RemoveAsync(NodeInfo member, CancellationToken cancellationToken)
    {
        if (!isDryRun)
            await apiHost.RemoveAsync(member, cancellationToken);
        steps.Changes.Add($"node {member.Name} ({member.Ip}): removed");
        apiHost.Host.Rest($"node {apiHost.Host.Name}");
    }

    private async Task JoinAsync(RemoteHost host, CancellationToken cancellationToken)
    {
        if (!isDryRun)
        {
            await apiHost.JoinAsync(host, steps.Setup.Ignored, cancellationToken);
            await host.SurveyAsync(time, cancellationToken);
            host.Rest($"node {host.Name}");
        }

        host.Changes.Add("join");
    }
}
