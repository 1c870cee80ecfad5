using Cpctl.Api.Contract.Resources;

namespace Cpctl.Etcd.Versions;

/// <summary>
/// The health paths and known faults of each etcd release. Flags are in <see cref="EtcdFlags"/>. Sources: etcd's change logs 3.4 to 3.7,
/// its upgrade guides, and its issues 13766, 14733, 19557, 20387, 20793, 20967.
/// </summary>
public static class EtcdVersionTable
{
    private const string Newest = "99.0.0";

    private static readonly (VersionRange Range, EtcdHealthPaths Paths)[] Health =
    [
        // Before 3.4.29 and 3.5.3, probe liveness with /metrics: /health fails without a quorum or on any alarm, which no restart fixes.
        (VersionRange.Of("3.4.0", "3.4.29"), new("/metrics", "/health?exclude=NOSPACE")),
        (VersionRange.Of("3.4.29", "3.5.0"), new("/livez", "/readyz")),
        (VersionRange.Of("3.5.0", "3.5.3"), new("/metrics", "/health?exclude=NOSPACE")),
        (VersionRange.Of("3.5.3", "3.5.11"), new("/health?serializable=true&exclude=NOSPACE", "/health?exclude=NOSPACE")),
        (VersionRange.Of("3.5.11", Newest), new("/livez", "/readyz")),
    ];

    private static readonly (VersionRange Range, EtcdKnownIssue Problem)[] Problems =
    [
        (VersionRange.Of("0.0.0", "3.4.0"), new(true, $"etcd before 3.4 has no learners; cpctl runs {SupportedReleases.EtcdRange}")),
        (
            VersionRange.Of("3.4.0", "3.4.8"),
            new(true, "etcd 3.4.0 to 3.4.7 can corrupt data after a crash or a defragmentation; use 3.4.44 or later")
        ),
        (
            VersionRange.Of("3.4.8", "3.4.38"),
            new(false, "etcd before 3.4.38 can corrupt a member that defragments while it receives a snapshot; use 3.4.44 or later")
        ),
        (
            VersionRange.Of("3.5.0", "3.5.3"),
            new(true, "etcd 3.5.0 to 3.5.2 can lose acknowledged writes when it is killed; use 3.5.33 or later")
        ),
        (
            VersionRange.Of("3.5.3", "3.5.6"),
            new(false, "etcd 3.5.3 to 3.5.5 can differ between members when it is killed while defragmenting; use 3.5.33 or later")
        ),
        (
            VersionRange.Of("3.5.1", "3.5.20"),
            new(false, "etcd 3.5.1 to 3.5.19 does not store learner promotions everywhere: run 3.5.32 or later before an upgrade to 3.6")
        ),
        (
            VersionRange.Of("3.5.6", "3.5.23"),
            new(false, "etcd before 3.5.23 can corrupt a member that defragments while it receives a snapshot; use 3.5.33 or later")
        ),
        (
            VersionRange.Of("3.6.0", "3.6.4"),
            new(true, "etcd 3.6.0 to 3.6.3 can fail to start after a learner was promoted; use 3.6.14 or later")
        ),
        (
            VersionRange.Of("3.6.4", "3.6.5"),
            new(false, "etcd before 3.6.5 can corrupt a member that defragments while it receives a snapshot; use 3.6.14 or later")
        ),
        (
            VersionRange.Of($"3.{SupportedReleases.NewestEtcdMinor + 1}.0", Newest),
            new(
                false,
                $"this cpctl knows etcd up to 3.{SupportedReleases.NewestEtcdMinor}: "
                    + "it uses the flags of that release, and its table of known faults says nothing about newer ones"
            )
        ),
    ];

    private static readonly ReleaseVersion FirstThatRepairsPromotions = ReleaseVersion.Parse("3.5.26");
    private static readonly ReleaseVersion AdvisedBefore36 = ReleaseVersion.Parse("3.5.32");
    private static readonly ReleaseVersion RequiredBefore37 = ReleaseVersion.Parse("3.6.11");

    /// <summary>The first patch release of each etcd minor version that fixes GHSA-6vch-q96h-7gc3. 3.4 has no fix.</summary>
    private static readonly ReleaseVersion[] SecurityReleases = [new(3, 5, 33), new(3, 6, 14), new(3, 7, 1)];

    /// <exception cref="NotSupportedException">Older than 3.4.</exception>
    public static EtcdHealthPaths HealthPaths(ReleaseVersion version) =>
        Array.Find(Health, h => h.Range.Contains(version)).Paths ?? throw new NotSupportedException($"etcd {version} is older than 3.4");

    /// <summary>The known faults of a release, blocking ones first; empty when there are none.</summary>
    public static IReadOnlyList<EtcdKnownIssue> KnownProblems(ReleaseVersion version) =>
        [.. Problems.Where(p => p.Range.Contains(version)).Select(p => p.Problem).OrderByDescending(p => p.MustRefuse)];

    /// <summary>
    /// Explains why a change of etcd's minor version is unsafe from or to these particular patch releases; null if it is safe.
    /// SpecChangeRules checks separately which minor versions may follow each other.
    /// </summary>
    public static string? StepProblem(ReleaseVersion from, ReleaseVersion to)
    {
        if (from.Minor == 6 && to.Minor == 7 && from < RequiredBefore37)
            return $"etcd {from} may not work beside members of 3.7: first upgrade to {RequiredBefore37} or a later 3.6 release";

        if (from.Minor == 6 && to.Minor == 5 && to < FirstThatRepairsPromotions)
            return $"etcd {to} can't be upgraded to 3.6 again: choose {FirstThatRepairsPromotions} or a later 3.5 release";

        return from.Minor == 5 && to.Minor == 6 && from < FirstThatRepairsPromotions
            ? $"etcd {from} may contain learner promotions that 3.6 rejects: "
                + $"first upgrade to {FirstThatRepairsPromotions} or a later 3.5 release"
            : null;
    }

    /// <summary>
    /// The patch release that etcd's upgrade guide recommends installing before this minor upgrade; null if none is needed. cpctl does not
    /// enforce it. For the upgrade to 3.6 it is 3.5.32, which adds checks for v2 API data; 3.5.26 already has all required fixes.
    /// </summary>
    public static ReleaseVersion? AdvisedBefore(ReleaseVersion from, ReleaseVersion to) =>
        from.Minor == 5 && to.Minor == 6 && from < AdvisedBefore36 ? AdvisedBefore36 : null;

    /// <summary>A later patch release of the same minor version that has security fixes; null when none is known.</summary>
    public static ReleaseVersion? SecurityReleaseAfter(ReleaseVersion version) =>
        Array.Find(SecurityReleases, release => release.Minor == version.Minor && release > version);
}

/// <summary>A known fault of a range of etcd releases.</summary>
/// <param name="MustRefuse">The fault is severe, so cpctl refuses the release. Otherwise cpctl only warns.</param>
/// <param name="Text">Describes the fault and the release to use instead, for users.</param>
public sealed record EtcdKnownIssue(bool MustRefuse, string Text);

/// <summary>The liveness and readiness probe paths on etcd's plain-HTTP metrics listener.</summary>
/// <param name="Liveness">Fails only when a restart could help: a lost quorum or a full database must not restart etcd.</param>
/// <param name="Readiness">
/// Succeeds when the member serves reads through a quorum. From 3.5.19 on a learner is not ready by etcd's own rule.
/// </param>
public sealed record EtcdHealthPaths(string Liveness, string Readiness);
