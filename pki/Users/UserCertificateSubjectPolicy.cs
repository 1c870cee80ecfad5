using System.Text.RegularExpressions;
using Cpctl.Api.Contract;
using Cpctl.Api.Contract.Text;
using Cpctl.Pki.Leaves;

namespace Cpctl.Pki.Users;

/// <summary>
/// Decides which user and group names a user's certificate may contain. Component names are forbidden. So are groups whose permissions
/// could never be taken from a single user, since certificates cannot be revoked. Does no I/O.
/// </summary>
internal static partial class UserCertificateSubjectPolicy
{
    /// <summary>The shortest lifetime that the API server accepts.</summary>
    internal static readonly TimeSpan Shortest = TimeSpan.FromMinutes(10);

    private static readonly TimeSpan Longest = TimeSpan.FromSeconds(int.MaxValue);

    /// <summary>Why the request is rejected; null when it is allowed.</summary>
    internal static CpctlException? Objection(UserKubeconfigRequest request) =>
        NameObjection(request.Name)
        ?? request.Groups.Select(GroupObjection).FirstOrDefault(objection => objection is not null)
        ?? LifeObjection(request.Life);

    private static CpctlException? NameObjection(string name) =>
        UserName().IsMatch(name)
            ? null
            : new CpctlException(
                ExitCode.BadInput,
                $"\"{name}\" can't be the name of a user",
                "it must have at most 64 letters, digits and . "
                    + "_ - @ +, and begin with a letter or digit; names with a colon belong to components of the cluster",
                "Use a name such as jane or jane@example.org."
            );

    private static CpctlException? GroupObjection(string group) =>
        group switch
        {
            LeafCatalog.MastersGroup => Refused(
                group,
                "it has all permissions, whatever the roles of the cluster are; the cluster signs no certificate for it",
                "For an administrator, use --cluster-role cluster-admin. "
                    + "To repair broken roles, run `cpctl certs break-glass` on a control-plane node."
            ),
            LeafCatalog.AdministratorsGroup or "kubeadm:cluster-admins" => Refused(
                group,
                "it has all permissions, and only a rotation of the cluster CA could take them from one of its members",
                "Use --cluster-role cluster-admin: `cpctl kubeconfig revoke` takes it back."
            ),
            "system:nodes" => Refused(group, "it is the group of kubelets", "Machines get their certificates with `cpctl join`."),
            _ when group.StartsWith("system:", StringComparison.Ordinal) => Refused(
                group,
                "groups that begin with system: belong to Kubernetes, which adds users to them itself",
                "Use a group of your own and bind a role to it."
            ),
            _ when group.StartsWith("cpctl:", StringComparison.Ordinal) => Refused(
                group,
                "groups that begin with cpctl: belong to cpctl's agents and operators, which can become root on every node",
                "Use a group of your own and bind a role to it."
            ),
            _ when !GroupName().IsMatch(group) => new CpctlException(
                ExitCode.BadInput,
                $"\"{group}\" can't be the name of a group",
                "it must have at most 64 letters, digits and . _ - @ + : /, and begin with a letter or digit",
                "Use a name such as developers. Repeat --group for several groups."
            ),
            _ => null,
        };

    private static CpctlException? LifeObjection(TimeSpan life) =>
        life >= Shortest && life <= Longest
            ? null
            : new CpctlException(
                ExitCode.BadInput,
                "the certificate can't have this lifetime",
                "Kubernetes accepts 10 minutes to 68 years",
                "Use a duration such as 8h or 720h with --ttl."
            );

    private static CpctlException Refused(string group, string why, string remedy) =>
        new(ExitCode.Refused, $"group {group} can't be given to a user", why, remedy);

    [GeneratedRegex(@"^[A-Za-z0-9][A-Za-z0-9._@+-]{0,63}\z", RegexOptions.None, RegexTimeout.Milliseconds)]
    private static partial Regex UserName();

    [GeneratedRegex(@"^[A-Za-z0-9][A-Za-z0-9._@+:/-]{0,63}\z", RegexOptions.None, RegexTimeout.Milliseconds)]
    private static partial Regex GroupName();
}
