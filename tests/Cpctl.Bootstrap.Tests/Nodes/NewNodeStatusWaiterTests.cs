using System.Text.Json;
using Cpctl.Api.Contract.Resources;
using Cpctl.Bootstrap.Nodes;
using Cpctl.NodeLocal.Tests.Phases;
using Microsoft.Extensions.Time.Testing;

namespace Cpctl.Bootstrap.Tests.Nodes;

[Trait("Category", "Unit")]
public sealed class NewNodeStatusWaiterTests
{
    [Theory]
    [InlineData(0, "True", "cp2 is down", "the operator has not reported this node yet")]
    [InlineData(1, "False", "cp2 is down", "not available: 0 of 1")]
    [InlineData(1, "True", "etcd on cp1: no leader", "degraded: etcd on cp1: no leader")]
    [InlineData(1, "True", "cp10 is down", null)]
    public void Missing_StoredStatus_CountsOnlyThisNodeAndAvailability(long revision, string available, string degraded, string? expected)
    {
        var json = $$"""
            {"status": {"nodes": [{"name": "cp1", "currentRevision": {{revision}} }], "conditions": [
              {"type": "Available", "status": "{{available}}", "message": "0 of 1"},
              {"type": "Degraded", "status": "True", "message": "{{degraded}}"}]} }
            """;
        var stored = JsonSerializer.Deserialize(json, ApiJson.Default.ControlPlane);

        Assert.Equal(expected, NewNodeStatusWaiter.Missing(stored, new() { Metadata = new() { Name = "cp1" } }, default));
    }

    [Theory]
    [InlineData(false, "the operator has not reported this node yet (check `cpctl status`)")]
    [InlineData(true, null)]
    public async Task Wait_NoStatusAtTheLimit_WarnsUnlessTheNodeIsDemoted(bool isDemoted, string? warning)
    {
        var (time, progress) = (new FakeTimeProvider { AutoAdvanceAmount = TimeSpan.FromMinutes(1) }, new SilentProgress());
        var cancel = TestContext.Current.CancellationToken;

        await NewNodeStatusWaiter.WaitAsync(new FakeKubernetes(), "cp1", new(time), time, progress, cancel, () => isDemoted);

        Assert.Equal(warning, progress.Warnings.SingleOrDefault());
    }
}
