using Cpctl.Api.Contract.Resources;
using Cpctl.NodeLocal;
using Cpctl.Pki.Joining;
using Microsoft.Extensions.Time.Testing;

namespace Cpctl.Pki.Tests.Joining;

[Trait("Category", "Unit")]
public sealed class BootstrapTokenStoreTests
{
    private readonly FakeKubernetes _api = new();
    private readonly FakeTimeProvider _time = new(JoinCase.Now);
    private readonly BootstrapTokenStore _sut;

    public BootstrapTokenStoreTests() => _sut = new BootstrapTokenStore(_api, _time);

    [Theory]
    [InlineData(NodeRole.ControlPlane, 1, true)]
    [InlineData(NodeRole.Worker, 24, false)]
    public async Task Create_ThenList_ShowsRoleExpiryAndUseButNoSecret(NodeRole role, int hours, bool singleUse)
    {
        var token = await _sut.CreateAsync(role, null, "for the lab", Cancellation);

        var listed = Assert.Single(await _sut.ListAsync(Cancellation));
        Assert.Equal(new BootstrapTokenMetadata(token.Id, role, _time.GetUtcNow().AddHours(hours), singleUse, null, "for the lab"), listed);
        Assert.DoesNotContain(token.Secret, listed.ToString());
        Assert.DoesNotContain(token.Secret, token.ToString());
    }

    [Fact]
    public async Task Delete_ByWholeTokenOrId_RemovesIt()
    {
        var token = await _sut.CreateAsync(NodeRole.Worker, null, null, Cancellation);

        Assert.True(await _sut.DeleteAsync(token.Value, Cancellation));
        Assert.False(await _sut.DeleteAsync(token.Id, Cancellation));
    }

    [Fact]
    public async Task Ensure_Repeated_LeavesTheFirst()
    {
        var token = BootstrapToken.Generate();

        Assert.True(await _sut.EnsureAsync(token, NodeRole.Worker, null, null, Cancellation));
        Assert.False(await _sut.EnsureAsync(token, NodeRole.Worker, null, null, Cancellation));
    }

    [Theory]
    [InlineData("abcdef.0123456789abcdef", true)]
    [InlineData(" abcdef.0123456789abcdef\n", true)]
    [InlineData("ABCDEF.0123456789abcdef", false)]
    [InlineData("abcdef.0123456789abcde", false)]
    [InlineData("abcdef", false)]
    [InlineData("", false)]
    public void TryParse_OfToken_TakesItsFormOnly(string text, bool expected) =>
        Assert.Equal(expected, BootstrapToken.TryParse(text) is not null);

    [Fact]
    public async Task List_AmongOtherSecrets_SkipsThem()
    {
        await _api.CreateAsync(ResourceTypes.Secrets, new Secret { Metadata = { Name = "x", Namespace = "kube-system" } }, Cancellation);

        Assert.Empty(await _sut.ListAsync(Cancellation));
    }
}
