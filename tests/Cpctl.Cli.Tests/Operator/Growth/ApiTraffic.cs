namespace Cpctl.Cli.Tests.Operator.Growth;

/// <summary>What was asked of the API, and what it handed out.</summary>
internal sealed class ApiTraffic
{
    public int Requests { get; set; }

    /// <summary>Of objects, in answers and watches.</summary>
    public long Bytes { get; set; }

    /// <summary>How many of these objects were none of cpctl's business.</summary>
    public int Foreign { get; set; }

    /// <summary>Each answer to a list.</summary>
    public List<(string Plural, int Objects)> Pages { get; } = [];

    /// <summary>The kind of each object that was written.</summary>
    public List<string> Writes { get; } = [];
}
