using Cpctl.Agent.Certificates;
using Cpctl.Agent.Observing;
using Cpctl.Agent.Tests.Simulated;
using Cpctl.Pki.Leaves;
using Cpctl.TestSupport;
using Microsoft.Extensions.Logging.Abstractions;

namespace Cpctl.Agent.Tests.Certificates;

[Trait("Category", "Unit")]
public sealed class ExpiredClientCertRestarterTests : IDisposable
{
    private readonly Simulation _node = new();

    public void Dispose() => _node.Dispose();

    [Theory]
    [InlineData(LeafDefect.Expired, "controller-manager", "kube-controller-manager")]
    [InlineData(LeafDefect.Expired, "scheduler", "kube-scheduler")]
    [InlineData(LeafDefect.Expired, "apiserver", null)]
    [InlineData(LeafDefect.DueForRenewal, "scheduler", null)]
    public async Task Restart_LeafOfAClient_StopsItOnlyAfterItHadExpired(LeafDefect found, string leaf, string? stopped)
    {
        await _node.AfterFirstRevisionAsync();

        await RestartAsync(found, leaf);

        Assert.Equal(stopped is null ? [] : [stopped], _node.Node.Cri.Stopped);
        Assert.False(File.Exists(_node.Paths.KubeletRestartFile));
    }

    [Fact]
    public async Task Restart_KubeletsHadExpired_AsksItsSupervisor()
    {
        await _node.AfterFirstRevisionAsync();

        await RestartAsync(LeafDefect.Expired, "kubelet-client");

        Assert.Empty(_node.Node.Cri.Stopped);
        Assert.True(File.Exists(_node.Paths.KubeletRestartFile));
    }

    private Task RestartAsync(LeafDefect found, string leaf) =>
        new ExpiredClientCertRestarter(
            new PodObserver(_node.Node.Cri, TestSpecs.Node.Name),
            _node.Node.Cri,
            _node.Paths,
            NullLogger.Instance
        ).RestartAsync([new LeafCheckResult(leaf, $"/{leaf}.crt", found, Certificate: null)], CancellationToken.None);
}
