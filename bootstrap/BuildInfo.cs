using System.Globalization;
using System.Reflection;

namespace Cpctl.Bootstrap;

/// <summary>The version, commit and build date of this cpctl.</summary>
public static class BuildInfo
{
    /// <summary>The product's version without build metadata, like 0.1.0.</summary>
    public static string Version { get; } = FullVersion().Split('+')[0];

    /// <summary>The build date in UTC, to the day. A machine whose clock shows an earlier date has the wrong time.</summary>
    public static DateTimeOffset BuiltAt { get; } =
        Read("BuiltAt") is { } text
            ? DateTimeOffset.Parse(text, CultureInfo.InvariantCulture, DateTimeStyles.AssumeUniversal)
            : DateTimeOffset.UnixEpoch;

    /// <summary>The Git commit that this cpctl was built from; null when it was built outside a checkout.</summary>
    public static string? Commit { get; } = FullVersion().Split('+') is [_, var commit, ..] ? commit : null;

    /// <summary>The default image of the agent and the operator, without a tag; null in a build that is not a release.</summary>
    public static string? ImageRepository { get; } = Read("ImageRepository") is { Length: > 0 } repository ? repository : null;

    private static string FullVersion() =>
        typeof(BuildInfo).Assembly.GetCustomAttribute<AssemblyInformationalVersionAttribute>()?.InformationalVersion ?? "0.0.0";

    private static string? Read(string key) =>
        typeof(BuildInfo)
            .Assembly.GetCustomAttributes<AssemblyMetadataAttribute>()
            .FirstOrDefault(attribute => attribute.Key == key)
            ?.Value;
}
