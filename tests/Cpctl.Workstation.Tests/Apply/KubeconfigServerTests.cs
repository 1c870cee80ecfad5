using Cpctl.Workstation.Apply;

namespace Cpctl.Workstation.Tests.Apply;

/// <summary>Which server the workstation's kubeconfig names. No test connects to anything.</summary>
[Trait("Category", "Unit")]
public sealed class KubeconfigServerTests
{
    [Theory]
    [InlineData(null, false, "lb public", "lb")]
    [InlineData(null, false, "public private", "public kubernetes")]
    [InlineData(null, false, "", "lb")]
    [InlineData("mine", true, "lb mine", "mine")]
    [InlineData("mine", true, "lb", "lb")]
    [InlineData("mine", true, "", "mine")]
    [InlineData("earlier", false, "lb earlier", "lb")]
    [InlineData("earlier", false, "public earlier", "earlier")]
    public async Task Choose_ByWhoSetTheStoredOneAndWhatAnswers(string? stored, bool isEdited, string answering, string expected)
    {
        var (server, answers) = await KubeconfigServer.ChooseAsync(
            At("lb"),
            stored is null ? null : At(stored) with { IsEdited = isEdited },
            ["public", "private"],
            one => Task.FromResult(answering.Split(' ').Contains(new Uri(one.Url).Host))
        );

        Assert.Equal((expected, answering.Length > 0), ($"{new Uri(server.Url).Host} {server.TlsName}".Trim(), answers));
    }

    private static KubeconfigServer At(string host) => new($"https://{host}:6443");
}
