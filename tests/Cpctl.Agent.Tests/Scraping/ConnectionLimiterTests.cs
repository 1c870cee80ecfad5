using System.Net;
using Cpctl.Agent.Scraping;
using Microsoft.Extensions.Time.Testing;

namespace Cpctl.Agent.Tests.Scraping;

[Trait("Category", "Unit")]
public sealed class ConnectionLimiterTests
{
    private static readonly IPAddress Prometheus = IPAddress.Parse("10.0.0.9");
    private static readonly IPAddress Stranger = IPAddress.Parse("10.244.1.7");

    private readonly FakeTimeProvider _time = new();
    private readonly ConnectionLimiter _sut;

    public ConnectionLimiterTests() => _sut = new ConnectionLimiter(_time);

    [Fact]
    public async Task Take_AllAreTaken_GetsThatOfTheOldestWhoIsNotLetInOnceItHadItsTime()
    {
        var places = await FillAsync();
        places[0].IsAuthorized = true;

        var next = _sut.TakeAsync(Prometheus, Cancellation);
        Assert.False(next.IsCompleted);

        _time.Advance(ConnectionLimiter.Least);
        await next;
        Assert.Equal([places[1]], places.Where(place => place.Lost.IsCompleted));
    }

    /// <summary>Otherwise all who come after him wait in the kernel's queue, Prometheus too.</summary>
    [Fact]
    public async Task Take_OneAddressHasThemAll_ItIsRefusedAtOnceAndAnotherIsNot()
    {
        await FillAsync();

        Assert.Null(await _sut.TakeAsync(Stranger, Cancellation));
        _time.Advance(ConnectionLimiter.Least);
        Assert.NotNull(await _sut.TakeAsync(Prometheus, Cancellation));
    }

    [Fact]
    public async Task Take_AllAreLetIn_WaitsUntilOneIsGivenBack()
    {
        var places = await FillAsync();
        foreach (var place in places)
            place.IsAuthorized = true;
        var next = _sut.TakeAsync(Prometheus, Cancellation);
        _time.Advance(TimeSpan.FromMinutes(1));
        Assert.False(next.IsCompleted);

        _sut.GiveBack(places[7]);
        await _time.AdvanceUntilAsync(() => next.IsCompleted, ConnectionLimiter.Least);

        Assert.DoesNotContain(places, place => place.Lost.IsCompleted);
    }

    private async Task<IReadOnlyList<ConnectionPermit>> FillAsync()
    {
        var places = new List<ConnectionPermit>();
        while (places.Count < ConnectionLimiter.All)
            places.Add((await _sut.TakeAsync(Stranger, Cancellation))!);
        return places;
    }
}
