using System.Globalization;
using Cpctl.Api.Contract.Resources;

namespace Cpctl.Etcd.Versions;

/// <summary>
/// Builds the etcd flags that depend on the cluster's spec and the etcd release, without addresses, certificates or identity.
/// </summary>
public static class EtcdFlags
{
    private const string Newest = "99.0.0";

    /// <summary>
    /// One row for each argument whose spelling depends on the release. etcd 3.6 turned experimental flags into plain ones or feature
    /// gates, and 3.7 dropped the experimental ones.
    /// </summary>
    private static readonly (VersionRange Range, string Argument)[] ByVersion =
    [
        // Give etcd 3.4 the defaults of 3.5: structured logs, and no election started by a member that returns from a partition.
        (VersionRange.Of("3.4.0", "3.5.0"), "--logger=zap"),
        (VersionRange.Of("3.4.0", "3.5.0"), "--pre-vote=true"),
        // Make etcd compare its data with its peers' before it serves.
        (VersionRange.Of("3.4.0", "3.6.0"), "--experimental-initial-corrupt-check=true"),
        // Make etcd check for corruption while serving: by compaction hashes (free) where supported, else by a periodic full hash.
        (VersionRange.Of("3.4.0", "3.5.0"), "--experimental-corrupt-check-time=4h"),
        (VersionRange.Of("3.5.0", "3.5.5"), "--experimental-corrupt-check-time=4h"),
        (VersionRange.Of("3.5.5", "3.6.0"), "--experimental-compact-hash-check-enabled=true"),
        (VersionRange.Of("3.6.0", Newest), "--feature-gates=CompactHashCheck=true,InitialCorruptCheck=true"),
        // The API server's watch cache needs progress notifications more often than etcd's default of every 10 minutes.
        (VersionRange.Of("3.4.11", "3.6.0"), "--experimental-watch-progress-notify-interval=5s"),
        (VersionRange.Of("3.6.0", Newest), "--watch-progress-notify-interval=5s"),
    ];

    /// <summary>Returns the flags for an etcd release and spec, in a fixed order so that equal settings render equal manifests.</summary>
    /// <exception cref="FormatException">A duration in the spec is invalid, which the schema prevents.</exception>
    public static IReadOnlyList<string> For(ReleaseVersion version, EtcdSpec spec)
    {
        List<string> arguments =
        [
            .. ByVersion.Where(row => row.Range.Contains(version)).Select(row => row.Argument),
            Invariant($"--quota-backend-bytes={spec.QuotaBackendBytes}"),
            Invariant($"--heartbeat-interval={Milliseconds(spec.HeartbeatInterval)}"),
            Invariant($"--election-timeout={Milliseconds(spec.ElectionTimeout)}"),
            Invariant($"--snapshot-count={spec.SnapshotCount}"),
        ];
        if (GoDuration.Parse(spec.AutoCompactionRetention) > TimeSpan.Zero)
        {
            arguments.Add("--auto-compaction-mode=periodic");
            arguments.Add($"--auto-compaction-retention={spec.AutoCompactionRetention}");
        }

        return arguments;
    }

    /// <summary>Disables the initial corruption check in a command line from <see cref="For"/>, if the command line has it.</summary>
    public static IEnumerable<string> WithoutContentCheck(IEnumerable<string> command) =>
        command.Select(argument =>
            argument.StartsWith("--experimental-initial-corrupt-check=", StringComparison.Ordinal)
                ? "--experimental-initial-corrupt-check=false"
            : argument.StartsWith("--feature-gates=", StringComparison.Ordinal)
                ? argument.Replace("InitialCorruptCheck=true", "InitialCorruptCheck=false", StringComparison.Ordinal)
            : argument
        );

    private static long Milliseconds(string duration) => (long)GoDuration.Parse(duration).TotalMilliseconds;

    private static string Invariant(FormattableString text) => text.ToString(CultureInfo.InvariantCulture);

    /// <summary>The quota in etcd's command line or manifest; 0 if it has none.</summary>
    public static long QuotaIn(string text) =>
        text.Split("--quota-backend-bytes=") is [_, .., var rest]
        && long.TryParse(string.Concat(rest.TakeWhile(char.IsAsciiDigit)), CultureInfo.InvariantCulture, out var bytes)
            ? bytes
            : 0;

    /// <summary>The flag to append to raise etcd's quota to <paramref name="bytes"/>. etcd uses a repeated flag's last value.</summary>
    internal static IReadOnlyList<string> RaisingQuota(IReadOnlyList<string> command, long? bytes) =>
        bytes > QuotaIn(string.Join(' ', command)) ? [Invariant($"--quota-backend-bytes={bytes}")] : [];
}
