namespace Cpctl.Recovery.Destinations.S3;

/// <summary>The store can't be used as it was meant to be.</summary>
internal sealed class S3Exception : IOException
{
    internal S3Exception(string what, string why, string remedy, Exception? inner)
        : base($"{what}: {why}", inner) => (What, Why, Remedy) = (what, why, remedy);

    public string What { get; }

    public string Why { get; }

    public string Remedy { get; }

    /// <summary>Nothing answered, as against an answer that says no.</summary>
    public bool IsUnreachable { get; internal init; }

    /// <summary>The store names Object Lock as its reason.</summary>
    internal bool IsLocked { get; init; }

    /// <summary>As the store calls it; empty when it did not say.</summary>
    internal string Code { get; init; } = "";
}
