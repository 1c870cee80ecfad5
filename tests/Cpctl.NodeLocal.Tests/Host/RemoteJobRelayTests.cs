using Cpctl.Api.Contract;
using Cpctl.NodeLocal.Host;
using Cpctl.NodeLocal.Jobs;

namespace Cpctl.NodeLocal.Tests.Host;

[Trait("Category", "Unit")]
public sealed class RemoteJobRelayTests
{
    [Fact]
    public async Task Start_TheCopyOfCpctlCantBeExecuted_NamesNoexecAndRemovesIt()
    {
        using var node = new TemporaryNode();
        var (host, run) = (new FakeHost { Errors = { ["test"] = "exit code 1" } }, new RemoteJobPaths(node.Paths, "0123456789abcdef"));
        var image = new Dictionary<string, string>(StringComparer.Ordinal) { ["cpctl"] = TemporaryNode.Write(node.Paths.At("cpctl")) };
        var relay = new RemoteJobRelay(new NodeServices(TimeProvider.System, host, node.Paths), run);

        var error = await Assert.ThrowsAsync<CpctlException>(() => relay.StartUnitAsync(image, TestContext.Current.CancellationToken));

        Assert.Contains("noexec", error.Why, StringComparison.Ordinal);
        Assert.False(Directory.Exists(run.Work));
    }
}
