using Cpctl.Api.Contract.Text;

namespace Cpctl.Api.Tests.Contract.Text;

[Trait("Category", "Unit")]
public sealed class Rfc3339Tests
{
    private static readonly DateTimeOffset Time = new DateTimeOffset(2026, 1, 2, 3, 4, 5, TimeSpan.FromHours(2)).AddTicks(67_890);

    [Fact]
    public void Texts_OfAnotherTimeZone_AreInUtcWithExactlyTheirDigits() =>
        Assert.Equal(
            ["2026-01-02T01:04:05Z", "2026-01-02T01:04:05.006Z", "2026-01-02T01:04:05.006789Z"],
            [Rfc3339.Seconds(Time), Rfc3339.Milliseconds(Time), Rfc3339.Microseconds(Time)]
        );
}
