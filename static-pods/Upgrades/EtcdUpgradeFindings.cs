using Cpctl.Api.Contract.Checks;
using Cpctl.Api.Contract.Configuration;
using Cpctl.Api.Contract.Resources;
using Cpctl.Etcd.Versions;

namespace Cpctl.StaticPods.Upgrades;

/// <summary>Warnings and notes about an allowed change of etcd's version.</summary>
internal static class EtcdUpgradeFindings
{
    private const int NeedsConsent = 2;

    public static IEnumerable<Finding> Of(UpgradePlanInputs facts, ControlPlaneSpec before)
    {
        var (from, to) = (ReleaseVersion.Parse(before.EtcdVersion), ReleaseVersion.Parse(facts.Wanted.EtcdVersion));
        foreach (var problem in EtcdVersionTable.KnownProblems(to))
            yield return new(Severity.Warning, ComponentNames.Etcd, problem.Text, Remedy: "");

        if (EtcdVersionTable.SecurityReleaseAfter(to) is { } safer)
        {
            yield return new(
                Severity.Notice,
                ComponentNames.Etcd,
                $"etcd {safer} has security fixes that {to} lacks",
                $"Set spec.etcd.version to the tag of {safer} or a later {to.Major}.{to.Minor} release."
            );
        }

        if (from == to)
            yield break;

        if (EtcdVersionTable.AdvisedBefore(from, to) is { } advised)
        {
            yield return new(
                Severity.Warning,
                ComponentNames.Etcd,
                $"etcd's upgrade guide asks for {advised} or later before {to.Major}.{to.Minor}; "
                    + $"{from} has the fixes that the upgrade needs, but not the newer checks for data of the v2 API",
                $"If anything has used etcd's v2 API, upgrade to {advised} or later first."
            );
        }

        if (facts.Wanted.Images.Etcd is { } image)
        {
            yield return new(
                Severity.Warning,
                ComponentNames.Etcd,
                $"spec.images.etcd sets {image}, which overrides spec.etcd.version",
                "Change both, or remove spec.images.etcd."
            );
        }

        if (from.IsNewerMinorThan(to))
        {
            yield return new(
                Severity.Warning,
                ComponentNames.Etcd,
                $"downgrade from {from} to {to}: "
                    + $"all members first prepare their data for {to.Major}.{to.Minor}, then they restart one by one",
                "Take a backup first."
            );
        }
        else if (to < from)
        {
            yield return new(
                Severity.Warning,
                ComponentNames.Etcd,
                $"downgrade from {from} to {to}: within a minor version the data stays readable, but fixed defects return",
                Remedy: ""
            );
        }

        var members = facts.Nodes.Count(node => node.IsControlPlane);
        if (to.Minor > from.Minor)
            yield return new(Severity.Notice, ComponentNames.Etcd, WayBack(from, to, members), Remedy: "");

        if (members == 1)
        {
            yield return new(
                Severity.Warning,
                ComponentNames.Etcd,
                "with one member, the API server can't serve while etcd restarts, for about a second",
                Remedy: ""
            );
        }
        else if (members == NeedsConsent && !facts.Wanted.Rollout.AllowOutage)
        {
            yield return new(
                Severity.Warning,
                ComponentNames.Etcd,
                "with two members, a restart of one stops writes, so the rollout waits",
                "Join a third node, or set spec.rollout.allowOutage."
            );
        }
    }

    private static string WayBack(ReleaseVersion from, ReleaseVersion to, int members) =>
        to.Minor >= SupportedReleases.DowngradesSinceEtcdMinor ? $"{from} can come back at any time: write it into spec.etcd.version"
        : members == 1 ? $"with one member, you can't return once {to} has started"
        : $"{from} can come back until the last member runs {to}; from then on only {to.Major}.{to.Minor} can read the data";
}
