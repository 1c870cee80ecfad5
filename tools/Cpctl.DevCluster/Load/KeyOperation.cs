namespace Cpctl.DevCluster.Load;

/// <summary>One request for one key of etcd, as its client saw it.</summary>
/// <param name="Started">When the client sent the request, relative to the start of the load.</param>
/// <param name="Ended">When the client got the answer, or gave up.</param>
/// <param name="Value">The value that was written, which no other write has, or that was read; null for a missing key.</param>
/// <param name="Revision">
/// The revision of the write, the revision at which the value read was written (0 for a missing key), or the store's revision when the
/// comparison failed.
/// </param>
/// <param name="Expected">For a compare-and-swap, the revision at which the key must have been written last.</param>
public sealed record KeyOperation(
    KeyOutcome Outcome,
    string Key,
    TimeSpan Started,
    TimeSpan Ended,
    string? Value,
    long Revision,
    long? Expected = null
)
{
    public override string ToString() =>
        $"{Outcome} {Key}={Value} at revision {Revision}{(Expected is null ? "" : $", expecting {Expected}")} "
        + $"({Started.TotalSeconds:0.000} s to {Ended.TotalSeconds:0.000} s)";
}
