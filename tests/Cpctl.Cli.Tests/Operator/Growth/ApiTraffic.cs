namespace Cpctl.Cli.Tests.Operator.Growth;

/// <summary>Counts the operator's API requests and the data returned to it.</summary>
internal sealed class ApiTraffic
{
    public int Requests { get; set; }

    /// <summary>The total size of the objects in responses and watch events.</summary>
    public long Bytes { get; set; }

    /// <summary>The number of returned objects that are irrelevant to cpctl.</summary>
    public int Foreign { get; set; }

    /// <summary>The resource and object count of each list response.</summary>
    public List<(string Plural, int Objects)> Pages { get; } = [];

    /// <summary>The kind of each object that was written.</summary>
    public List<string> Writes { get; } = [];
}
