namespace Cpctl.Cli.Terminal;

/// <summary>How a result is written to stdout.</summary>
internal enum OutputFormat
{
    /// <summary>A table, for people.</summary>
    Table,

    /// <summary>JSON, for programs.</summary>
    Json,

    /// <summary>YAML with the same content as JSON, for people who will edit or diff it.</summary>
    Yaml,
}
