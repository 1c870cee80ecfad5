using System.Globalization;
using Cpctl.DevCluster.Load;

namespace Cpctl.Dev.Tests.Load;

[Trait("Category", "Unit")]
public sealed class WriteLedgerTests
{
    // Writes are acknowledged at second 1, 5 and 9; each row says when the events came, and which write waited longest.
    [Theory]
    [InlineData("1 5 9", 0, 10, "1: 0")]
    [InlineData("1 8 9", 0, 10, "5: 3")]
    [InlineData("4 5 9", 0, 10, "1: 3")]
    [InlineData("4 5 9", 4, 10, "5: 0")] // The late event precedes the window.
    [InlineData("1 -", 0, 7, "5: 2")] // One event is pending; the last write follows the window.
    [InlineData("0 4 9", 0, 10, "5: 0")] // Events arrive before the acknowledgements.
    [InlineData("1", 2, 4, null)]
    public void LongestDelay_Events_AreMeasuredFromTheAcknowledgement(string seen, int from, int to, string? expected)
    {
        var ledger = new WriteLedger();
        foreach (var second in new[] { 1, 5, 9 })
            ledger.Acknowledge($"at {second}", At(second));
        var events = seen.Split(' ')
            .Zip(new[] { 1, 5, 9 })
            .Where(pair => pair.First != "-")
            .ToDictionary(pair => $"at {pair.Second}", pair => At(int.Parse(pair.First, CultureInfo.InvariantCulture)));

        var delay = ledger.LongestDelay(events, At(from), At(to));

        Assert.Equal(expected, delay is null ? null : $"{delay.At.TotalSeconds}: {delay.Length.TotalSeconds}");
    }

    private static TimeSpan At(int second) => TimeSpan.FromSeconds(second);
}
