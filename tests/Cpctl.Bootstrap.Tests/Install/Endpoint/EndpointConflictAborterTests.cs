using Cpctl.Bootstrap.Install.Endpoint;
using Cpctl.Bootstrap.Reset;
using Cpctl.KubeClient.Resilience;
using Cpctl.NodeLocal;
using Cpctl.NodeLocal.Kubelets;
using Cpctl.NodeLocal.Tests;
using Cpctl.NodeLocal.Tests.Host;

namespace Cpctl.Bootstrap.Tests.Install.Endpoint;

[Trait("Category", "Unit")]
public sealed class EndpointConflictAborterTests : IDisposable
{
    private readonly TemporaryNode _node = new();
    private readonly FakeCri _cri = new();
    private readonly FakeSlots _slots = new();

    public void Dispose() => _node.Dispose();

    [Fact]
    public async Task Run_AnAgentThatPutsEverythingBack_EndsWithNothing()
    {
        foreach (var pod in new[] { "bootstrap-etcd", "kube-apiserver-r1", "cpctl-agent-r1" })
            Start(pod);
        _cri.Ending = pod =>
        {
            if (!pod.StartsWith("cpctl-agent", StringComparison.Ordinal))
                return;
            Start("kube-scheduler");
            _slots.Slot = 6445;
        };

        await CreateSut().RunAsync(_ => { }, TestContext.Current.CancellationToken);

        Assert.Empty(Directory.EnumerateFiles(_node.Paths.ManifestsDirectory));
        Assert.Empty(_cri.Pods);
        Assert.Null(_slots.Slot);
        Assert.True(LeftClusterMarker.Exists(_node.Paths));
    }

    [Fact]
    public async Task Run_NoAgentYet_EndsWhatThereIs()
    {
        Start("bootstrap-etcd");

        await CreateSut().RunAsync(_ => { }, TestContext.Current.CancellationToken);

        Assert.Empty(Directory.EnumerateFiles(_node.Paths.ManifestsDirectory));
        Assert.Empty(_cri.Pods);
    }

    private void Start(string pod)
    {
        TemporaryNode.Write(_node.Paths.Manifest(pod));
        _cri.Pods.Add($"{pod}-cp1");
    }

    private EndpointConflictAborter CreateSut() =>
        new(
            _node.Paths,
            _slots,
            new StaticPodStopper(_cri, "cp1", new Polling(TimeProvider.System)),
            new NodeFileArchiver(_node.Paths, TimeProvider.System)
        );
}
