using Cpctl.Agent.Observing;
using Cpctl.Api.Contract.Resources;
using Microsoft.Extensions.Time.Testing;

namespace Cpctl.Agent.Tests.Observing;

[Trait("Category", "Unit")]
public sealed class KmsPluginObserverTests
{
    private readonly FakeTimeProvider _time = new();
    private readonly List<string> _asked = [];
    private readonly KmsPluginObserver _sut;

    public KmsPluginObserverTests() =>
        _sut = new KmsPluginObserver(
            (endpoint, timeout, triedKey, _) =>
            {
                _asked.Add($"{endpoint} for {timeout ?? "?"}, tried {triedKey ?? "nothing"}");
                return Task.FromResult(new KmsPluginStatus { Endpoint = endpoint, KeyId = "key" });
            },
            _time
        );

    /// <summary>An old plugin that keys still need may be slower than the one that the spec names by now.</summary>
    [Fact]
    public async Task Look_EachPlugin_IsAskedAgainAfterAWhileAndOnlyThatOfTheSpecByItsTimeout()
    {
        await ObserveAsync();
        await ObserveAsync();
        Assert.Equal(["unix:///run/old/socket for ?, tried nothing", "unix:///run/kms/socket for 7s, tried nothing"], _asked);

        _time.Advance(TimeSpan.FromSeconds(10));
        await ObserveAsync();
        Assert.Equal(["unix:///run/old/socket for ?, tried key", "unix:///run/kms/socket for 7s, tried key"], _asked.Skip(2));
    }

    private Task<IReadOnlyList<KmsPluginStatus>> ObserveAsync() =>
        _sut.ObserveAsync(
            ["unix:///run/old/socket", "unix:///run/kms/socket"],
            new KmsSpec { Endpoint = "unix:///run/kms/socket", Timeout = "7s" },
            TestContext.Current.CancellationToken
        );
}
