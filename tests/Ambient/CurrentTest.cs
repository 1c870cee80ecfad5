namespace Cpctl.Ambient;

/// <summary>The test that is running. Every test file sees these members without the class's name.</summary>
internal static class CurrentTest
{
    public static CancellationToken Cancellation => TestContext.Current.CancellationToken;
}
