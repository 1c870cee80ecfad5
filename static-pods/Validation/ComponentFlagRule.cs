using Cpctl.Api.Contract.Configuration;
using Cpctl.Api.Contract.Resources;
using Cpctl.StaticPods.Versions;

namespace Cpctl.StaticPods.Validation;

/// <summary>Rejects flags in extraArgs that the component's release does not have, because the component would not start.</summary>
internal static class ComponentFlagRule
{
    public static IEnumerable<ConfigProblem> Check(ControlPlaneSpec spec)
    {
        var (kubernetes, etcd) = (ReleaseVersion.TryParse(spec.Version), ReleaseVersion.TryParse(spec.EtcdVersion));
        return
        [
            .. Check("etcd", ComponentNames.Etcd, spec.Etcd.ExtraArgs, etcd),
            .. Check("apiServer", ComponentNames.ApiServer, spec.ApiServer.ExtraArgs, kubernetes),
            .. Check("controllerManager", ComponentNames.ControllerManager, spec.ControllerManager.ExtraArgs, kubernetes),
            .. Check("scheduler", ComponentNames.Scheduler, spec.Scheduler.ExtraArgs, kubernetes),
            .. Check("kubelet", ComponentNames.Kubelet, spec.Kubelet?.ExtraArgs, kubernetes),
        ];
    }

    private static IEnumerable<ConfigProblem> Check(
        string field,
        string program,
        IReadOnlyDictionary<string, string>? extraArgs,
        ReleaseVersion? version
    ) =>
        version is null
            ? []
            : from flag in extraArgs?.Keys ?? []
            let name = FlagName.Normalised(flag)
            let problem = Problem(program, name, version)
            where problem is not null
            select new ConfigProblem(
                $"spec.{field}.extraArgs.{flag}",
                $"{program} {version} has no flag --{name}",
                problem.Value.Why,
                problem.Value.Remedy
            );

    /// <summary>
    /// Explains why a release rejects a flag. Returns null if the release has the flag, or if the flag is unknown and the release is newer
    /// than the table.
    /// </summary>
    private static (string Why, string Remedy)? Problem(string program, string name, ReleaseVersion version)
    {
        var minor = version.Minor;
        return ComponentFlagTable.Find(program, name) switch
        {
            null when minor > ComponentFlagTable.LastCompleteMinor(program) => null,
            null => ("it does not start with a flag that it does not know", Advice(program, name, minor)),
            var flag when flag.IsIn(minor) => null,
            var flag when minor < flag.First => (
                $"it has this flag from {version.Major}.{flag.First} on",
                $"Remove it until the cluster runs {version.Major}.{flag.First}."
            ),
            var flag => (
                $"{version.Major}.{flag.Last + 1} removed it, and {program} does not start with a flag that it does not know",
                "Remove it, or replace it by what the changelog of that release names."
            ),
        };
    }

    private static string Advice(string program, string name, int minor) =>
        SpellingSuggestion.Closest(name, ComponentFlagTable.Names(program, minor)) is { } close ? $"Did you mean {close}?" : "Remove it.";
}
