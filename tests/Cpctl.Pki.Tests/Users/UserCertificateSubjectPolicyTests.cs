using Cpctl.Api.Contract;
using Cpctl.Pki.Users;

namespace Cpctl.Pki.Tests.Users;

[Trait("Category", "Unit")]
public sealed class UserCertificateSubjectPolicyTests
{
    [Theory]
    [InlineData("jane", "developers")]
    [InlineData("jane.doe@example.org", "org:team/a")]
    [InlineData("J+2", "systems")]
    public void Objection_OrdinaryUser_HasNone(string user, string group) => Assert.Null(Objection(user, [group], TimeSpan.FromHours(1)));

    [Theory]
    [InlineData("system:masters", "break-glass")]
    [InlineData("cpctl:cluster-admins", "--cluster-role cluster-admin")]
    [InlineData("kubeadm:cluster-admins", "--cluster-role cluster-admin")]
    [InlineData("system:nodes", "cpctl join")]
    [InlineData("system:authenticated", "group of your own")]
    [InlineData("cpctl:operators", "group of your own")]
    public void Objection_GroupOfTheCluster_IsRefusedWithAnotherWay(string group, string remedy)
    {
        var objection = Objection("jane", ["developers", group], TimeSpan.FromHours(1));

        Assert.Equal(ExitCode.Refused, objection?.Code);
        Assert.Contains(group, objection!.What, StringComparison.Ordinal);
        Assert.Contains(remedy, objection.Remedy, StringComparison.Ordinal);
    }

    [Theory]
    [InlineData("", "a", 60)]
    [InlineData("system:kube-scheduler", "a", 60)]
    [InlineData("jane doe", "a", 60)]
    [InlineData("jane/", "a", 60)]
    [InlineData("jane\n", "a", 60)]
    [InlineData("-jane", "a", 60)]
    [InlineData("jane", "", 60)]
    [InlineData("jane", "a,b", 60)]
    [InlineData("jane", "a", 9)]
    [InlineData("jane", "a", 60 * 24 * 365 * 70)]
    public void Objection_Malformed_IsBadInput(string user, string group, int minutes) =>
        Assert.Equal(ExitCode.BadInput, Objection(user, [group], TimeSpan.FromMinutes(minutes))?.Code);

    private static CpctlException? Objection(string user, string[] groups, TimeSpan life) =>
        UserCertificateSubjectPolicy.Objection(new UserKubeconfigRequest(user, groups, life));
}
