using Cpctl.Agent.Certificates;
using Cpctl.Api.Contract.Resources;
using Microsoft.Extensions.Time.Testing;

namespace Cpctl.Agent.Tests.Certificates;

[Trait("Category", "Unit")]
public sealed class CertificateCheckSchedulerTests
{
    private readonly FakeTimeProvider _time = new();
    private readonly CertificateCheckScheduler _sut;

    public CertificateCheckSchedulerTests() => _sut = new CertificateCheckScheduler(_time);

    [Fact]
    public void IsTime_WithoutNews_IsEachMinute()
    {
        Assert.True(TryBeginCheck());
        Assert.False(IsTimeAfter(59));
        Assert.True(IsTimeAfter(1));
        Assert.False(TryBeginCheck());
    }

    [Fact]
    public void IsTime_OneBecomesDue_IsThenAndOnce()
    {
        var due = new CertificateStatus { RenewAt = _time.GetUtcNow().AddSeconds(10) };
        Assert.True(TryBeginCheck(due));
        Assert.False(IsTimeAfter(9, due));
        Assert.True(IsTimeAfter(1, due));

        // It could not be renewed: the next attempt is a minute later, not in the next turn.
        Assert.False(IsTimeAfter(1, due));
        Assert.True(IsTimeAfter(59, due));
    }

    [Fact]
    public void IsTime_AServerShowsAnOldCertificate_IsEveryTenSeconds()
    {
        var outdated = new CertificateStatus { Served = false };
        Assert.True(TryBeginCheck(outdated));
        Assert.False(IsTimeAfter(9, outdated));
        Assert.True(IsTimeAfter(1, outdated));
    }

    [Fact]
    public void IsTime_SomebodyAsks_IsAtOnceAndOncePerRequest()
    {
        Assert.True(TryBeginCheck());
        Assert.True(_sut.TryBeginCheck([], "1"));
        Assert.False(_sut.TryBeginCheck([], "1"));
        Assert.True(_sut.TryBeginCheck([], "2"));
        Assert.False(TryBeginCheck());
    }

    private bool IsTimeAfter(int seconds, params CertificateStatus[] known)
    {
        _time.Advance(TimeSpan.FromSeconds(seconds));
        return TryBeginCheck(known);
    }

    private bool TryBeginCheck(params CertificateStatus[] known) => _sut.TryBeginCheck(known, asked: null);
}
