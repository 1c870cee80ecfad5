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
    [InlineData(LeafDefect.Expired, "controller-manager", "kube-controller-manager", false)]
    [InlineData(LeafDefect.Expired, "scheduler", "kube-scheduler", false)]
    [InlineData(LeafDefect.Expired, "kubelet-client", null, true)]
    [InlineData(LeafDefect.Expired, "apiserver", null, false)]
    [InlineData(LeafDefect.DueForRenewal, "scheduler", null, false)]
    public async Task Restart_LeafOfAClient_OnlyAfterItHadExpired(LeafDefect found, string leaf, string? stopped, bool restartsKubelet)
    {
        await _node.AfterFirstRevisionAsync();
        var cri = _node.Node.Cri;
        var sut = new ExpiredClientCertRestarter(new PodObserver(cri, TestSpecs.Node.Name), cri, _node.Paths, NullLogger.Instance);

        await sut.RestartAsync([new LeafCheckResult(leaf, $"/{leaf}.crt", found, Certificate: null)], CancellationToken.None);

        Assert.Equal(stopped is null ? [] : [stopped], cri.Stopped);
        Assert.Equal(restartsKubelet, File.Exists(_node.Paths.KubeletRestartFile));
    }
}
