using Microsoft.Extensions.Time.Testing;

namespace Cpctl.Agent.Tests;

internal static class FakeTimeExtensions
{
    /// <summary>Lets time pass, and others run, until the condition holds.</summary>
    public static async Task AdvanceUntilAsync(this FakeTimeProvider time, Func<bool> condition, TimeSpan step)
    {
        while (!condition())
        {
            TestContext.Current.CancellationToken.ThrowIfCancellationRequested();
            time.Advance(step);
            await Task.Yield();
        }
    }
}
