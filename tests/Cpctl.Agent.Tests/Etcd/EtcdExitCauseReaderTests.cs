using Cpctl.Agent.Etcd;
using Cpctl.Agent.Planning;
using Cpctl.Etcd.Launch;
using Cpctl.NodeLocal;
using Cpctl.NodeLocal.Cri;
using Cpctl.NodeLocal.Tests.Host;

namespace Cpctl.Agent.Tests.Etcd;

[Trait("Category", "Unit")]
public sealed class EtcdExitCauseReaderTests
{
    [Theory]
    [InlineData(false, nameof(EtcdStartRefusal.LostData))]
    [InlineData(true, nameof(EtcdStartRefusal.None))]
    public async Task Find_TheLauncherHasRefused_CountsUnlessALaterContainerRuns(bool runs, string expected)
    {
        var (cri, at, none) = (new FakeCri(), DateTimeOffset.UnixEpoch, new Dictionary<string, string>());
        const int Lost = (int)LaunchExitCode.LostData;
        cri.Statuses["old"] = new("", "", 0, CriContainerState.Exited, at, at, at, Lost, "", "", "", "", "", none, none);
        var pod = new RuntimePod("etcd-r1", 1, runs ? at : null, runs, null, 1, new("old", at));
        var sut = new EtcdExitCauseReader(new NodePaths("/nonexistent"), cri, TimeProvider.System);

        Assert.Equal(expected, (await sut.FindAsync([pod], default, CancellationToken.None)).Refusal.ToString());
    }
}
