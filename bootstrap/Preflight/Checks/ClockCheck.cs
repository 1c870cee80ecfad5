using Cpctl.Api.Contract.Checks;
using Cpctl.Api.Contract.Text;

namespace Cpctl.Bootstrap.Preflight.Checks;

/// <summary>
/// Checks the clock, because certificates issued with a wrong time are rejected. A joining node compares it with the cluster's; the first
/// node can only check that it is not before cpctl's build date.
/// </summary>
internal static class ClockCheck
{
    private const string Remedy = "Set the clock, preferably with NTP (timedatectl set-ntp true).";

    /// <summary>
    /// The largest accepted clock difference: about half of the five minutes by which certificates are backdated, which leaves the rest for
    /// drift.
    /// </summary>
    internal static readonly TimeSpan Tolerance = TimeSpan.FromMinutes(2);

    public static PreflightCheck Definition { get; } =
        new("clock", Severity.Error, "the clock is right. `cpctl join` compares it with the cluster's", Run);

    private static IEnumerable<Finding> Run(PreflightInput subject, PreflightMachine machine)
    {
        var now = machine.Time.GetUtcNow();
        return now >= BuildInfo.BuiltAt
            ? []
            :
            [
                Finding.Error(
                    $"the clock of this machine shows {ReadableTime.Seconds(now)}, "
                        + $"which is before the build time of cpctl ({ReadableTime.Seconds(BuildInfo.BuiltAt)})",
                    Remedy
                ),
            ];
    }

    /// <summary>
    /// Compares this machine's clock with the time that the cluster to join reported. Passes if it reported none. The caller must have
    /// verified the cluster's identity.
    /// </summary>
    public static IReadOnlyList<Finding> Compare(DateTimeOffset now, DateTimeOffset? cluster) =>
        cluster is { } theirs && (now - theirs).Duration() > Tolerance
            ?
            [
                Finding.Error(
                    $"the clock of this machine shows {ReadableTime.Seconds(now)}, that of the cluster {ReadableTime.Seconds(theirs)}",
                    Remedy
                ),
            ]
            : [];
}
