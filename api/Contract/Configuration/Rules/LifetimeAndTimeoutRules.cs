using Cpctl.Api.Contract.Resources;

namespace Cpctl.Api.Contract.Configuration;

/// <summary>Validates lifetimes and timeouts, so that certificates can be renewed in time and rollouts can finish.</summary>
internal static class LifetimeAndTimeoutRules
{
    private static readonly TimeSpan LongestLife = TimeSpan.FromDays(365 * 100);
    private static readonly TimeSpan ShortestInterval = TimeSpan.FromMinutes(1);

    public static IEnumerable<ConfigProblem> Check(ControlPlaneSpec spec) =>
        [.. CheckCertificates(spec.Certificates), .. CheckRollout(spec.Rollout)];

    private static List<ConfigProblem> CheckCertificates(CertificatesSpec certificates)
    {
        var authority = new DurationFieldRule("spec.certificates.authorityValidity", certificates.AuthorityValidity);
        var leaf = new DurationFieldRule("spec.certificates.leafValidity", certificates.LeafValidity);
        var renew = new DurationFieldRule("spec.certificates.renewBefore", certificates.RenewBefore ?? "");
        var problems = new List<ConfigProblem>();
        problems.AddRange(authority.MustBe(TimeSpan.FromMinutes(5), LongestLife, "a CA must outlive its own rotation"));
        problems.AddRange(leaf.MustBe(TimeSpan.FromMinutes(2), LongestLife, "a certificate must outlive its own renewal"));
        problems.AddRange(
            new DurationFieldRule("spec.certificates.tokenRetirement", certificates.TokenRetirement).MustBe(
                TimeSpan.Zero,
                LongestLife,
                "no token may be accepted forever"
            )
        );
        problems.AddRange(CheckRotations(certificates));
        problems.AddRange(renew.MustBe(TimeSpan.FromSeconds(10), LongestLife, "a renewal takes some seconds"));
        if (authority.Value is { } authorityLife && leaf.Value is { } leafLife && leafLife > authorityLife)
        {
            problems.Add(
                new ConfigProblem(
                    leaf.Path,
                    $"{leaf.Text} is longer than authorityValidity {authority.Text}",
                    "no certificate can outlive its CA",
                    "Shorten leafValidity or lengthen authorityValidity."
                )
            );
        }

        if (leaf.Value is { } life && renew.Value is { } before && before > life / 2)
        {
            problems.Add(
                new ConfigProblem(
                    renew.Path,
                    $"{renew.Text} is too early for certificates of {leaf.Text}",
                    "they would be renewed continuously",
                    $"Choose at most {GoDuration.Format(life / 2)}, half of leafValidity."
                )
            );
        }

        return problems;
    }

    /// <summary>
    /// Checks the intervals of automatic key rotation. The service-account key's interval must be at least <c>tokenRetirement</c>: tokens
    /// signed with the old key must stay valid for that long, and the next rotation drops the old key.
    /// </summary>
    private static IEnumerable<ConfigProblem> CheckRotations(CertificatesSpec certificates)
    {
        const string Path = "spec.certificates.rotateEvery";
        var every = certificates.RotateEvery ?? new RotationIntervals();
        var retirement = new DurationFieldRule("", certificates.TokenRetirement).Value ?? TimeSpan.Zero;
        return
        [
            .. Interval("cluster", every.Cluster, ShortestInterval),
            .. Interval("etcd", every.Etcd, ShortestInterval),
            .. Interval("frontProxy", every.FrontProxy, ShortestInterval),
            .. Interval("serviceAccount", every.ServiceAccount, retirement > ShortestInterval ? retirement : ShortestInterval),
            .. Interval("encryption", every.Encryption, ShortestInterval),
        ];

        static IEnumerable<ConfigProblem> Interval(string name, string? text, TimeSpan atLeast) =>
            new DurationFieldRule($"{Path}.{name}", text ?? "").MustBe(
                atLeast,
                LongestLife,
                "a rotation takes minutes, and that of tokens also their retirement"
            );
    }

    private static IEnumerable<ConfigProblem> CheckRollout(RolloutSpec rollout)
    {
        var verify = new DurationFieldRule("spec.rollout.verifyTimeout", rollout.VerifyTimeout);
        foreach (
            var problem in verify.MustBe(
                TimeSpan.FromSeconds(10),
                TimeSpan.FromHours(2),
                "an API server alone takes several seconds to start"
            )
        )
        {
            yield return problem;
        }

        if (verify.Value is { } limit && limit < TimeSpan.FromSeconds(rollout.MinReadySeconds * 2))
        {
            yield return new ConfigProblem(
                "spec.rollout.minReadySeconds",
                $"{rollout.MinReadySeconds} does not fit into verifyTimeout {verify.Text}",
                "no component could pass verification in time",
                "Choose at most half of verifyTimeout."
            );
        }
    }
}
