namespace Cpctl.Pki.Signers;

/// <summary>The user-supplied CAs that <c>CaDirectoryReader</c> read from a directory, and their problems.</summary>
/// <param name="Authorities">The usable CAs.</param>
/// <param name="Problems">One sentence per problem, with the file's name. The import must not proceed unless this is empty.</param>
public sealed record CaImportResult(IReadOnlyDictionary<CaKind, CaKeyPair> Authorities, IReadOnlyList<string> Problems)
{
    /// <summary>No CAs were supplied.</summary>
    public static CaImportResult None { get; } = new(new Dictionary<CaKind, CaKeyPair>(), []);
}
