namespace Cpctl.Pki.Signers;

internal sealed class AuthorityDocument
{
    public required string Certificate { get; init; }

    /// <summary>The PEM certificates of the CA's issuers; absent for a self-signed CA.</summary>
    public string? Issuers { get; init; }
    public required string Key { get; init; }
}
