using Cpctl.Api.Contract.Resources;

namespace Cpctl.Api.Contract.Configuration;

/// <summary>
/// Validates spec.updates: the release index must be fetchable and verifiable, and each window long enough for an update.
/// </summary>
internal static class AutoUpdateRules
{
    private const string Path = "spec.updates";

    /// <summary>The minimum length of an update window. A shorter one would close before any node has verified the update.</summary>
    private static readonly TimeSpan ShortestWindow = TimeSpan.FromMinutes(1);
    private static readonly TimeSpan LongestWindow = TimeSpan.FromDays(7);
    private static readonly TimeSpan LongestSoak = TimeSpan.FromDays(365);

    public static IEnumerable<ConfigProblem> Check(ControlPlaneSpec spec) =>
        spec.Updates is { } updates
            ?
            [
                .. CheckSource(updates),
                .. updates.Windows.SelectMany((window, index) => CheckWindow($"{Path}.windows[{index}]", window, spec.Rollout)),
                .. new DurationFieldRule($"{Path}.soakDuration", updates.SoakDuration).MustBe(
                    TimeSpan.Zero,
                    LongestSoak,
                    "a release that waits longer is outdated"
                ),
            ]
            : [];

    private static IEnumerable<ConfigProblem> CheckSource(UpdatesSpec updates)
    {
        if (!Uri.TryCreate(updates.Source, UriKind.Absolute, out var source) || source.Host.Length == 0)
        {
            yield return new ConfigProblem(
                $"{Path}.source",
                $"{updates.Source} is not a valid address",
                "it has no recognisable host",
                "Use an address such as https://releases.example.org/index.json."
            );
        }
        else if (OciArtifactAddress.HasOciScheme(updates.Source) && OciArtifactAddress.TryParse(updates.Source) is null)
        {
            yield return new ConfigProblem(
                $"{Path}.source",
                $"{updates.Source} is not a valid address",
                OciArtifactAddress.Form,
                "Use an address such as oci://registry.example.org/releases:stable."
            );
        }
        else if (updates.CaBundle is { Length: > 0 } && source.Scheme == Uri.UriSchemeHttp)
        {
            yield return new ConfigProblem(
                $"{Path}.caBundle",
                "has no effect",
                "http uses no certificates",
                "Use https in source, or remove caBundle."
            );
        }
        else if (updates.CaBundle is { Length: > 0 } pem && !PemCertificates.AreIn(pem))
        {
            yield return new ConfigProblem(
                $"{Path}.caBundle",
                "contains no readable certificate",
                "it is needed to verify the server's certificate",
                "Paste the complete file, including its BEGIN and END lines."
            );
        }

        if (updates.PublicKeys.Count == 0)
        {
            yield return new ConfigProblem(
                $"{Path}.publicKeys",
                "it is empty",
                "an index without a verified signature could install anything",
                "Add the second line of the publisher's public key file."
            );
        }
    }

    public static IEnumerable<ConfigProblem> CheckWindow(string path, UpdateWindow window, RolloutSpec? rollout)
    {
        foreach (var problem in CronScheduleRules.Check($"{path}.schedule", window.Schedule, window.TimeZone))
            yield return problem;
        var duration = new DurationFieldRule($"{path}.duration", window.Duration);
        foreach (var problem in duration.MustBe(ShortestWindow, LongestWindow, "an update takes minutes"))
            yield return problem;
        if (
            rollout is not null
            && duration.Value is { } length
            && new DurationFieldRule("", rollout.VerifyTimeout).Value is { } verify
            && length < verify
        )
        {
            yield return new ConfigProblem(
                duration.Path,
                $"{window.Duration} is shorter than spec.rollout.verifyTimeout {rollout.VerifyTimeout}",
                "no update could begin: each control-plane node may take that long",
                "Choose a longer duration: verifyTimeout for each control-plane node."
            );
        }
    }
}
