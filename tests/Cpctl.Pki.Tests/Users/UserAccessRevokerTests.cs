using Cpctl.Api.Contract;
using Cpctl.Api.Contract.Resources;
using Cpctl.KubeClient.Access;
using Cpctl.Pki.Users;

namespace Cpctl.Pki.Tests.Users;

[Trait("Category", "Unit")]
public sealed class UserAccessRevokerTests : IDisposable
{
    private readonly SigningCluster _cluster = new();
    private readonly ImpatientTime _time = new(SigningCluster.Now);

    public void Dispose() => _cluster.Dispose();

    [Theory]
    [InlineData(false)]
    [InlineData(true)]
    public async Task Revoke_OwnBindingAndOthers_RemovesItsOwnAndTellsTheOthersAndTheEnd(bool dryRun)
    {
        await IssueAsync("jane", "developers");
        await IssueAsync("joe", "testers");
        _cluster.Bind("shop", "team", "edit", ("Group", "developers"));
        _cluster.Bind(null, "testers", "edit", ("Group", "testers"));
        _cluster.Api.Writes.Clear();

        var revoked = await RevokeAsync("jane", dryRun);

        Assert.Equal(["ClusterRole view"], revoked.Removed.Select(binding => binding.Role));
        Assert.Equal(["team"], revoked.Others.Select(binding => binding.Name));
        Assert.Equal([SigningCluster.Now.AddHours(8)], revoked.Certificates.Select(issued => issued.ExpiresAt));
        Assert.Equal(dryRun ? 0 : 1, _cluster.Api.Writes.Count);
        Assert.Equal(!dryRun, (await RevokeAsync("jane", dryRun: true)).Removed.Count == 0);
        Assert.Single((await RevokeAsync("joe", dryRun: true)).Removed);
    }

    [Fact]
    public async Task Revoke_BindingThatOthersWereAddedTo_StaysAndIsTold()
    {
        await IssueAsync("jane", "developers");
        var name = (await RevokeAsync("jane", dryRun: true)).Removed[0].Name;
        var binding = _cluster.Api.Get(ResourceTypes.ClusterRoleBindings, null, name);
        binding.Subjects = [.. binding.Subjects!, new RoleSubject { Kind = "User", Name = "joe" }];
        _cluster.Api.Put(ResourceTypes.ClusterRoleBindings, binding);

        var revoked = await RevokeAsync("jane", dryRun: false);

        Assert.Empty(revoked.Removed);
        Assert.Equal([name], revoked.Others.Select(other => other.Name));
    }

    [Fact]
    public async Task Revoke_UnknownUser_IsBadInput() =>
        Assert.Equal(ExitCode.BadInput, (await Assert.ThrowsAsync<CpctlException>(() => RevokeAsync("jane", dryRun: false))).Code);

    [Fact]
    public async Task List_Expired_IsGoneAndForgottenWithTheNext()
    {
        await IssueAsync("jane", "developers");
        var later = new ImpatientTime(SigningCluster.Now.AddHours(9));

        Assert.Empty(await new IssuedKubeconfigStore(_cluster.Api, later).ListAsync(TestContext.Current.CancellationToken));
        var next = new IssuedKubeconfig
        {
            User = "joe",
            Groups = [],
            IssuedAt = later.GetUtcNow(),
            ExpiresAt = later.GetUtcNow().AddHours(1),
        };
        await new IssuedKubeconfigStore(_cluster.Api, later).AddAsync("ab", next, TestContext.Current.CancellationToken);

        Assert.Equal(["ab"], _cluster.Api.Get(ResourceTypes.ConfigMaps, "cpctl-system", "issued-kubeconfigs").Data!.Keys);
    }

    private Task<UserRevocationResult> RevokeAsync(string user, bool dryRun) =>
        new UserAccessRevoker(_cluster.Api, _time).RevokeAsync(user, dryRun, TestContext.Current.CancellationToken);

    private Task<UserKubeconfig> IssueAsync(string user, string group) =>
        new UserKubeconfigIssuer(_cluster.Api, _time).IssueAsync(
            new UserKubeconfigRequest(user, [group], TimeSpan.FromHours(8)) { ClusterRole = "view" },
            new ClusterConnectionConfig { Endpoints = [new Uri("https://api.example.org:6443")], AuthorityPem = _cluster.AuthorityPem },
            server: null,
            TestContext.Current.CancellationToken
        );
}
