using System.Security.Cryptography.X509Certificates;

namespace Cpctl.Pki.Leaves;

/// <summary>
/// Embeds the uid of a worker's ControlPlaneNode in its certificate as an extra group, which API servers record in each signing request.
/// This binds the identity to that one object, so it is not valid for a later node of the same name.
/// </summary>
internal static class NodeUidGroup
{
    private const string Prefix = "cpctl:node:";
    private const string OrganizationOid = "2.5.4.10";

    internal static string GroupOf(string uid) => Prefix + uid;

    /// <summary>Returns the ControlPlaneNode uid in a requester's groups; null if its certificate predates such uids.</summary>
    internal static string? Of(IEnumerable<string>? groups) =>
        groups?.FirstOrDefault(group => group.StartsWith(Prefix, StringComparison.Ordinal)) is { } found ? found[Prefix.Length..] : null;

    /// <summary>Returns the group (organization) in a certificate's subject that holds the node's uid; null if there is none.</summary>
    internal static string? GroupIn(X509Certificate2 certificate) =>
        certificate
            .SubjectName.EnumerateRelativeDistinguishedNames()
            .Where(part => !part.HasMultipleElements && part.GetSingleElementType().Value == OrganizationOid)
            .Select(part => part.GetSingleElementValue())
            .FirstOrDefault(value => value?.StartsWith(Prefix, StringComparison.Ordinal) == true);
}
