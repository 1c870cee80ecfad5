namespace Cpctl.Pki.Signers;

/// <summary>
/// A user-supplied CA with its key, as the JSON that is encrypted for each node. Not a record, whose ToString would print the key.
/// </summary>
internal sealed class UserSuppliedCaDocument
{
    /// <summary>The id of the only rotation request for which this CA may be used.</summary>
    public required string Request { get; init; }

    public required AuthorityDocument Authority { get; init; }
}
