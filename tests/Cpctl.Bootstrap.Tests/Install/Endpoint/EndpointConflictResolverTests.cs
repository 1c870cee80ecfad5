using Cpctl.Api.Contract.Resources;
using Cpctl.Bootstrap.Install.Endpoint;
using Cpctl.Pki.Signers;
using Microsoft.Extensions.Time.Testing;

namespace Cpctl.Bootstrap.Tests.Install.Endpoint;

[Trait("Category", "Unit")]
public sealed class EndpointConflictResolverTests
{
    [Fact]
    public void WeWin_OlderAuthority_Keeps()
    {
        var (older, younger) = (Make(0), Make(5));
        Assert.True(EndpointConflictResolver.HasPrecedence(older.Certificate, younger.Certificate));
        Assert.False(EndpointConflictResolver.HasPrecedence(younger.Certificate, older.Certificate));
    }

    [Fact]
    public void WeWin_SameSecond_ExactlyOneWins()
    {
        var (one, other) = (Make(0), Make(0));
        Assert.NotEqual(
            EndpointConflictResolver.HasPrecedence(one.Certificate, other.Certificate),
            EndpointConflictResolver.HasPrecedence(other.Certificate, one.Certificate)
        );
    }

    private static CaKeyPair Make(int second)
    {
        var time = new FakeTimeProvider(new DateTimeOffset(2030, 1, 1, 0, 0, second, TimeSpan.Zero));
        return CaKeyPair.Create(CaKind.Cluster, KeyAlgorithm.EcdsaP256, TimeSpan.FromDays(1), time);
    }
}
