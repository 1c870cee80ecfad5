namespace Cpctl.Pki.Signers;

/// <summary>What <c>AuthorityFolder</c> found.</summary>
/// <param name="Authorities">The usable CAs.</param>
/// <param name="Problems">One sentence per problem, with the file's name. The import must not proceed unless this is empty.</param>
public sealed record AuthorityImport(IReadOnlyDictionary<AuthorityKind, Authority> Authorities, IReadOnlyList<string> Problems)
{
    /// <summary>No CAs were supplied.</summary>
    public static AuthorityImport None { get; } = new(new Dictionary<AuthorityKind, Authority>(), []);
}
