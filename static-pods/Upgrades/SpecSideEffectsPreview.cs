using Cpctl.Api.Contract.Configuration;
using Cpctl.Api.Contract.Resources;
using Cpctl.Api.Contract.Text;
using Cpctl.StaticPods.Rendering;

namespace Cpctl.StaticPods.Upgrades;

/// <summary>The effects of a changed spec on workers, the pod network, registries, backups, archives and updates. Pure.</summary>
internal static class SpecSideEffectsPreview
{
    public static IEnumerable<PreviewedChange> Of(ControlPlaneSpec present, UpgradePlanInputs facts, ClusterRenderInputs cluster)
    {
        var wanted = facts.Wanted;
        var fields = SpecFieldDiff.Between(present, wanted).ToList();
        bool Changes(string section) => fields.Exists(line => line.StartsWith($"spec.{section}", StringComparison.Ordinal));
        IEnumerable<PreviewedChange> If(string section, IEnumerable<PreviewedChange> effects) => Changes(section) ? effects : [];
        return
        [
            .. Workers(present, facts, cluster),
            .. If("podNetwork", [PodNetwork(present.PodNetwork, wanted.PodNetwork)]),
            .. If("registries", Registries(present.Registries, wanted.Registries)),
            .. If("backup", Backups(present.Backup, wanted.Backup)),
            .. If("archives", Archives(present.Archives, wanted.Archives)),
            .. If("controlPlane.", [new(Spares(wanted.ControlPlane))]),
            .. If("updates", [new(Updates(wanted.Updates))]),
            .. If(
                "rollout.paused",
                [new(wanted.Rollout.Paused ? "rollout: no further node gets a change" : "rollout: waiting changes go on")]
            ),
        ];
    }

    private static PreviewedChange PodNetwork(PodNetworkSpec? present, PodNetworkSpec? wanted) =>
        (present, wanted) switch
        {
            (_, null) => PreviewedChange.Deletion("the pod network: every pod on it stops until another network plugin runs"),
            (null, _) => new("pod network: every node gets it"),
            _ => new("pod network: traffic between nodes is interrupted until the rollout ends"),
        };

    private static string Spares(ControlPlaneSizeSpec? nodes) =>
        nodes is null
            ? "control plane: no node changes its role by itself"
            : $"control plane: nodes are promoted or demoted until there are {nodes.Replicas}; "
                + $"every worker of NodePool {nodes.SparePool} can be given the cluster's keys";

    /// <summary>
    /// Lists the components that the new spec would restart on workers, by rendering their files before and after. A setting that a
    /// worker's pool overrides restarts nothing on that worker.
    /// </summary>
    private static IEnumerable<PreviewedChange> Workers(ControlPlaneSpec present, UpgradePlanInputs facts, ClusterRenderInputs cluster) =>
        facts
            .Nodes.Where(node => !node.IsControlPlane)
            .GroupBy(node => node.PoolSettings, StringComparer.Ordinal)
            .SelectMany(nodes =>
            {
                var pool = PoolKubelet.Read(nodes.Key);
                var before = Revision.After(null, RevisionRenderer.RenderWorker(present, cluster, pool));
                return Revision
                    .After(before, RevisionRenderer.RenderWorker(facts.Wanted, cluster, pool))
                    .Changed.Where(component => component is not (ComponentNames.Settings or ComponentNames.Keys))
                    .SelectMany(component => nodes.Select(node => (Component: component, node.Name)));
            })
            .GroupBy(restart => restart.Component, restart => restart.Name, StringComparer.Ordinal)
            .Select(restart => new PreviewedChange(
                $"workers: {restart.Key} restarts on {NameList.Of(restart.Order(StringComparer.Ordinal))}"
            ));

    private static IEnumerable<PreviewedChange> Registries(IReadOnlyList<RegistrySpec> present, IReadOnlyList<RegistrySpec> wanted) =>
        present
            .Where(registry => wanted.All(other => other.Host != registry.Host))
            .Select(registry =>
                PreviewedChange.Deletion($"the mirrors and CA of registry {registry.Host}, on nodes whose pool does not name it")
            )
            .Append(new("registries: every node gets the new settings, one node first"));

    private static IEnumerable<PreviewedChange> Backups(BackupSpec? present, BackupSpec? wanted)
    {
        yield return wanted switch
        {
            null => new("backups: none are made any more; those that exist stay"),
            { Paused: true } or { Schedule: null } => new("backups: are made on request only"),
            _ => new($"backups: are made at \"{wanted.Schedule}\" ({wanted.TimeZone})"),
        };
        if (wanted is not null && present?.Continuous != wanted.Continuous)
        {
            yield return wanted.Continuous is { } continuous
                ? new($"backups: every change is stored within {continuous.Interval}, and stays for {continuous.KeepFor}")
                : new("backups: changes between bundles are no longer stored; segments stay as long as their bundles");
        }

        if (present is null || wanted is null)
            yield break;
        if (!present.Destinations().SequenceEqual(wanted.Destinations()))
            yield return new("backups: the destination's settings change; cpctl moves no existing backup");
        if (wanted.Plaintext && !present.Plaintext)
            yield return new("backups: new ones are not encrypted");
        else if (present.Recipients.Except(wanted.Recipients, StringComparer.Ordinal).ToList() is [_, ..] gone)
            yield return new($"backups: the keys of {NameList.Of(gone)} do not open new ones");
        if (KeepsFewer(present.Retention, wanted.Retention))
            yield return PreviewedChange.Deletion("the backups that the new retention does not keep, after the next backup");
    }

    private static bool KeepsFewer(BackupRetention present, BackupRetention wanted)
    {
        static int[] Counts(BackupRetention rules) => [rules.Last, rules.Hourly, rules.Daily, rules.Weekly];
        var (before, after) = (Counts(present), Counts(wanted));

        // Retention rules that are all zero keep every backup.
        return IsLowerLimit(present.MaxTotalBytes, wanted.MaxTotalBytes)
            || (after.Sum() > 0 && (before.Sum() == 0 || before.Zip(after).Any(pair => pair.Second < pair.First)));
    }

    private static IEnumerable<PreviewedChange> Archives(ArchiveRetentionSpec present, ArchiveRetentionSpec wanted)
    {
        var keepsFewer =
            !present.Prune
            || wanted.Keep < present.Keep
            || wanted.MaxCount < present.MaxCount
            || IsShorter(present.MinAge, wanted.MinAge)
            || IsShorter(present.MaxAge, wanted.MaxAge)
            || IsLowerLimit(present.MaxTotalBytes, wanted.MaxTotalBytes);
        return wanted.Prune && keepsFewer
            ? [PreviewedChange.Deletion("the nodes' archives beyond the new limits, within ten minutes")]
            : [];
    }

    private static bool IsLowerLimit(long present, long wanted) => wanted > 0 && (present == 0 || wanted < present);

    private static bool IsShorter(string present, string wanted) =>
        GoDuration.TryParse(present, out var before) && GoDuration.TryParse(wanted, out var after) && after < before;

    private static string Updates(UpdatesSpec? wanted) =>
        wanted switch
        {
            null => "updates: the operator looks for no releases, and nodes run the versions of the spec",
            { Hold: true } or { Automatic: AutomaticUpdates.None } => "updates: the operator reports releases and installs none",
            _ => $"updates: the operator installs {(wanted.Automatic == AutomaticUpdates.Minor ? "patch and minor" : "patch")} releases "
                + $"of channel {wanted.Channel} {(wanted.Windows.Count == 0 ? "at any time" : "in the windows")}",
        };
}

/// <summary>One change that applying a YAML file would cause in the cluster, as <c>cpctl diff</c> shows it.</summary>
/// <param name="Text">A line of the form "PART OF THE CLUSTER: what changes"; for a deletion, what is deleted.</param>
public sealed record PreviewedChange(string Text, bool IsDeletion = false)
{
    public static PreviewedChange Deletion(string what) => new(what, IsDeletion: true);
}
