using System.CommandLine;

namespace Cpctl.Cli.Backup;

/// <summary>The argument and the options with which commands name a point in time of a backup.</summary>
internal static class PointInTimeOptions
{
    public static Argument<string?> Location() =>
        new("location")
        {
            Description = "Directory with backups, s3://BUCKET[/PREFIX], or one bundle in either. [default: spec.backup.destination]",
            Arity = ArgumentArity.ZeroOrOne,
        };

    public static Option<string?> At() =>
        new("--at")
        {
            Description = "Moment of a continuous backup: a time (14:02, 10m, a date, RFC 3339), an etcd revision, or latest.",
            HelpName = "MOMENT",
        };

    public static Option<string[]> Identity() =>
        new("--identity", "-i")
        {
            Description = "File with a key that opens the backup. Repeatable.",
            HelpName = "KEYFILE",
            DefaultValueFactory = _ => [],
        };
}
