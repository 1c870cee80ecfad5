using Cpctl.Api.Contract;
using Cpctl.Api.Contract.Resources;
using Cpctl.KubeClient;
using Cpctl.Pki.Tests;
using Cpctl.Workstation.OnNode;

namespace Cpctl.Workstation.Tests.OnNode;

[Trait("Category", "Unit")]
public sealed class NodeReadyWaiterTests
{
    private readonly FakeKubernetes _api = new();

    [Theory]
    [InlineData("cp1", null)]
    [InlineData("w1 cp1 absent", "not ready: w1, absent")]
    [InlineData("a b c d e f g h i cp1 j k", "not ready: a, b, c, d, e, f, g, h, i, j")]
    public async Task Wait_ReadsOnlyTheNamedNodes_ABatchAtATime(string nodes, string? missing)
    {
        PutNode("cp1", ConditionStatus.True);
        PutNode("w1", ConditionStatus.False);
        var wait = new NodeReadyWaiter(_api, new ImpatientTime(DateTimeOffset.UnixEpoch), TextWriter.Null);

        var error = await Record.ExceptionAsync(() => wait.RunAsync(nodes.Split(' '), TestContext.Current.CancellationToken));

        Assert.Equal(missing, error is null ? null : Assert.IsType<CpctlException>(error).Why);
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
