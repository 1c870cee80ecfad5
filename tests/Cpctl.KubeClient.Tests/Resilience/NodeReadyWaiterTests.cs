using Cpctl.Api.Contract;
using Cpctl.Api.Contract.Resources;
using Cpctl.KubeClient.Resilience;
using Cpctl.Pki.Tests;

namespace Cpctl.KubeClient.Tests.Resilience;

[Trait("Category", "Unit")]
public sealed class NodeReadyWaiterTests
{
    private readonly FakeKubernetes _api = new();

    private NodeReadyWaiter Sut => new(_api, new ImpatientTime(DateTimeOffset.UnixEpoch), _ => { });

    [Theory]
    [InlineData("cp1", null)]
    [InlineData("w1 cp1 absent", "not ready: w1, absent")]
    [InlineData("a b c d e f g h i cp1 j k", "not ready: a, b, c, d, e, f, g, h, i, j")]
    public async Task Wait_ReadsOnlyTheNamedNodes_ABatchAtATime(string nodes, string? missing)
    {
        PutNode("cp1", ConditionStatus.True);
        PutNode("w1", ConditionStatus.False);

        var error = await Record.ExceptionAsync(() => Sut.RunAsync(nodes.Split(' '), TestContext.Current.CancellationToken));

        Assert.Equal(missing, error is null ? null : Assert.IsType<CpctlException>(error).Why);
    }

    [Fact]
    public async Task Around_ChangeLeavesNodesNotReady_WaitsOnlyForThoseThatWereReady()
    {
        PutNode("w1", ConditionStatus.True);
        PutNode("broken", ConditionStatus.False);
        Task RestartAsync() => Task.Run(() => PutNode("w1", ConditionStatus.False));

        var running = Sut.AroundAsync(["w1", "broken"], RestartAsync, TestContext.Current.CancellationToken);

        Assert.Equal("not ready: w1", (await Assert.ThrowsAsync<CpctlException>(() => running)).Why);
    }

    private void PutNode(string name, string ready) =>
        _api.Put(
            ResourceTypes.Nodes,
            new KubeNode
            {
                Metadata = new() { Name = name },
                Status = new() { Conditions = [new() { Type = "Ready", Status = ready }] },
            }
        );
}
