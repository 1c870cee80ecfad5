using Cpctl.Api.Contract.Configuration;
using Cpctl.Api.Contract.Resources;

namespace Cpctl.StaticPods.Upgrades;

/// <summary>Computes each component's current and target versions.</summary>
internal static class UpgradeVersionChanges
{
    public static IReadOnlyList<VersionChange> Of(UpgradePlanInputs facts)
    {
        UpgradeNode[] servers = [.. facts.Nodes.Where(node => node.IsControlPlane)];
        string[] names = [.. servers.Select(node => node.Name)];
        var kubernetes = Distinct(servers.Select(node => node.Kubernetes), ReleaseVersion.TryParse);
        return
        [
            new(ComponentNames.Etcd, Distinct(servers.Select(node => node.Etcd), ReleaseVersion.TryParse), facts.Wanted.EtcdVersion, names),
            new(ComponentNames.ApiServer, kubernetes, facts.Wanted.Version, names),
            new(ComponentNames.ControllerManager, kubernetes, facts.Wanted.Version, names),
            new(ComponentNames.Scheduler, kubernetes, facts.Wanted.Version, names),
            .. facts
                .Nodes.GroupBy(node => KubeletVersionPredictor.Next(node, facts.Wanted), StringComparer.Ordinal)
                .Select(nodes => new VersionChange(
                    ComponentNames.Kubelet,
                    Distinct(nodes.Select(node => node.Kubelet), ReleaseVersion.TryParse),
                    nodes.Key,
                    [.. nodes.Select(node => node.Name)]
                )),
        ];
    }

    private static string[] Distinct<T>(IEnumerable<string?> versions, Func<string, T> order) =>
        [.. versions.OfType<string>().Distinct(StringComparer.Ordinal).OrderBy(order).ThenBy(text => text, StringComparer.Ordinal)];
}
