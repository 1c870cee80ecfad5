using System.Text;
using Cpctl.Api.Contract.Resources;
using Cpctl.Pki.Rotation;
using Cpctl.Pki.Rotation.Hooks;
using Cpctl.Pki.Signers;
using Microsoft.Extensions.Logging.Abstractions;

namespace Cpctl.Pki.Tests.Rotation.Hooks;

[Trait("Category", "Unit")]
public sealed class TokenRotationHooksTests
{
    private readonly HookCase _case = new(RotationName.ServiceAccount);
    private readonly TokenRotationHooks _sut;

    public TokenRotationHooksTests() => _sut = new TokenRotationHooks(_case.Kubernetes, _case.Time, NullLogger.Instance);

    [Fact]
    public async Task Remaining_TokensMayLive_WaitsAndSaysUntilWhen()
    {
        var use = Assert.Single(await RemainingAsync());
        Assert.Equal("tokens until 2030-01-02 13:00:00Z", use.What);
        Assert.Equal((false, _case.Time.GetUtcNow().AddHours(25)), (use.CanBeReplaced, use.Until));
    }

    [Fact]
    public async Task Remaining_TheFieldIsShortened_EndsEarlier()
    {
        _case.Context.ControlPlane.Spec.Certificates.TokenRetirement = "0s";
        Assert.Empty(await RemainingAsync());
    }

    /// <summary>After an eviction: what the new key would sign is accepted by nobody.</summary>
    /// <summary>While an API server still checks by files, it needs the old key.</summary>
    [Theory]
    [InlineData(2, 0)]
    [InlineData(1, 1)]
    public async Task Remaining_ExternalSigner_LeavesTokensAsTheyAreOnceEveryNodeHasIt(int proven, int uses)
    {
        await StoreAsync("a-token", Claims("a-token"), _case.Before.ServiceAccounts.Active);
        _case.Context.ControlPlane.Spec.ApiServer.ServiceAccountSigningEndpoint = "/run/token-signer/signer.sock";
        _case.Context.ControlPlane.Metadata.Generation = 2;
        _case.Context.ControlPlane.Status = new ControlPlaneStatus { ProvenGeneration = proven };

        Assert.Equal(uses, (await RemainingAsync()).Count);
    }

    [Fact]
    public async Task Replace_TokenOfTheOldKey_IsSignedAnewWithItsOwnClaims()
    {
        await StoreAsync("a-token", Claims("a-token"), _case.Before.ServiceAccounts.Active);
        await StoreAsync("b-token", Claims("b-token"), _case.Signers.ServiceAccounts.Active);
        _case.Time.Advance(TimeSpan.FromHours(25));
        Assert.Equal("the token of a Secret", Assert.Single(await RemainingAsync()).What);
        var other = Text("b-token");

        await ReplaceAsync();

        Assert.Empty(await RemainingAsync());
        var token = LegacyServiceAccountToken.Of(_case.Kubernetes.Get(ResourceTypes.Secrets, "default", "a-token"))!;
        using var key = ServiceAccountPublicKey.FromPem(_case.Signers.ServiceAccounts.Active.PublicKeyPem());
        Assert.True(token.IsSignedBy(key));
        Assert.Equal(other, Text("b-token"));
    }

    [Fact]
    public async Task Replace_TokenThatNobodyOfUsSigned_IsLeftAlone()
    {
        // Or whoever may write Secrets could have himself made anybody.
        await StoreAsync("forged", Claims("forged"), PrivateKey.Create(KeyAlgorithm.EcdsaP256));
        await StoreAsync("moved", Claims("a-token"), _case.Before.ServiceAccounts.Active);
        _case.Time.Advance(TimeSpan.FromHours(25));
        var writes = _case.Kubernetes.Writes.Count;
        Assert.Empty(await RemainingAsync());
        await ReplaceAsync();
        Assert.Equal(writes, _case.Kubernetes.Writes.Count);
    }

    [Fact]
    public async Task Replace_KilledInTheMiddle_TheNextOneEndsIt()
    {
        await StoreAsync("a-token", Claims("a-token"), _case.Before.ServiceAccounts.Active);
        await StoreAsync("b-token", Claims("b-token"), _case.Before.ServiceAccounts.Active);
        _case.Time.Advance(TimeSpan.FromHours(25));
        (_case.Kubernetes.FailAtWrite, _case.Kubernetes.FailAfterEffect) = (_case.Kubernetes.Writes.Count + 1, true);
        await Assert.ThrowsAnyAsync<Exception>(ReplaceAsync);
        Assert.Equal("the token of a Secret", Assert.Single(await RemainingAsync()).What);
        await ReplaceAsync();
        Assert.Empty(await RemainingAsync());
    }

    private static string Claims(string secret) =>
        $$"""{"iss":"kubernetes/serviceaccount","kubernetes.io/serviceaccount/namespace":"default","kubernetes.io/serviceaccount/secret.name":"{{secret}}"}""";

    private Task<IReadOnlyList<RetiredKeyUse>> RemainingAsync() => _sut.RemainingAsync(_case.Context, Cancellation);

    private Task ReplaceAsync() => _sut.ReplaceAsync(_case.Context, _ => Task.CompletedTask, Cancellation);

    private Task<Secret> StoreAsync(string name, string claims, PrivateKey key) =>
        _case.MakeAsync(LegacyServiceAccountTokenTests.Secret(LegacyServiceAccountTokenTests.Token(claims, key), name));

    private string Text(string name) =>
        Encoding.UTF8.GetString(_case.Kubernetes.Get(ResourceTypes.Secrets, "default", name).Data![LegacyServiceAccountToken.DataKey]);
}
