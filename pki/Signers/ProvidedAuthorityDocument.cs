namespace Cpctl.Pki.Signers;

/// <summary>The sealed content. A class, not a record: a record's ToString would print the key.</summary>
internal sealed class ProvidedAuthorityDocument
{
    /// <summary>The only request for which this CA may be used.</summary>
    public required string Request { get; init; }

    public required AuthorityDocument Authority { get; init; }
}
